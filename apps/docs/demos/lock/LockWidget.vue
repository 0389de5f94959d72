<script setup lang="ts">
/** A lock holder that is paused for longer than its lease. `@dsys/kv` is large, so the first step loads it. */
import { computed, ref, shallowReactive, watch } from 'vue';
import RadioGroup from '../widgets/RadioGroup.vue';
import StepButtons from '../widgets/StepButtons.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import type { LockEvent } from './cluster.ts';
import Lanes from './Lanes.vue';
import { captionOf, isStale } from './story.ts';

const props = defineProps<{ topic: 'lease' | 'fencing' }>();

type Matcher = (event: LockEvent, index: number) => boolean;
const acquired: Matcher = ({ type }) => type === 'acquired';
const paused: Matcher = ({ type }) => type === 'paused';
const takenOver: Matcher = ({ type }, index) => type === 'acquired' && index > 0;
const newTokenSeen: Matcher = (event) => event.type === 'write' && event.highest > 0 && event.token > event.highest;

/** Each step ends at the first event that its matcher accepts. */
const { intro, stops } = {
  lease: { intro: 'Three processes want one lock. Time runs to the right.', stops: [acquired, paused, takenOver] },
  fencing: {
    intro: 'The lock holder writes to a resource every two seconds, and sends its token with each write.',
    stops: [paused, newTokenSeen, isStale],
  },
}[props.topic];
/** The timeline continues a little after the event, so that the span that it starts is visible. */
const AFTER_MS = 900;

const index = ref(0);
const check = ref('on');
const stories = shallowReactive(new Map<string, readonly LockEvent[]>());
const failure = ref('');

watch([index, check], async ([, setting]) => {
  try {
    const { recordStory } = await import('./recording.ts');
    if (!stories.has(setting)) stories.set(setting, await recordStory(setting === 'on'));
  } catch (error) {
    failure.value = `The cluster could not be started (${String(error)}). Reload the page to try again.`;
  }
});

const events = computed(() => {
  const story = stories.get(check.value) ?? [];
  return index.value === 0 ? [] : story.slice(0, story.findIndex(stops[index.value - 1]!) + 1);
});
const status = computed(() => {
  if (index.value === 0) return intro;
  return events.value.length > 0 ? captionOf(events.value) : failure.value || 'Starting the cluster …';
});
</script>

<template>
  <WidgetFrame :status="status" class="lock">
    <Lanes :events="events" :now-ms="(events.at(-1)?.atMs ?? 0) + AFTER_MS" />
    <template #controls>
      <StepButtons v-model="index" :last="stops.length" />
      <RadioGroup v-if="topic === 'fencing'" v-model="check" label="Token check" :values="['on', 'off']" />
    </template>
  </WidgetFrame>
</template>
