<script setup lang="ts">
/** A write and a read on opposite sides of a partition, for any R and W. */
import { computed, ref } from 'vue';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import './cap.css';
import Lane from './Lane.vue';
import { type Action, isStale, stepsOf, unansweredIn } from './state.ts';
import { traceQuorum } from './trace.ts';
import { stillViewOf } from './view.ts';

const ACTIONS = [
  { type: 'write', node: 'n1' },
  { type: 'cut', node: 'n3' },
  { type: 'write', node: 'n1' },
  { type: 'read', node: 'n3' },
] satisfies Action[];

const r = ref(1);
const w = ref(1);
const trace = computed(() => traceQuorum({ r: r.value, w: w.value }, ACTIONS.flatMap(stepsOf)));
const status = computed(() => {
  const { trial } = trace.value;
  const [write, read] = [trial.requests.at(-2)!, trial.requests.at(-1)!];
  return [
    `Writing ${write.value} at n1 ${write.outcome === 'answered' ? 'succeeds' : 'times out'}.`,
    `Reading at n3 ${read.outcome === 'answered' ? `returns ${read.value}` : 'times out'}.`,
    ...(isStale(trial, read) ? ['That is stale, so the store is not consistent.'] : []),
    ...(unansweredIn(trial) > 0 ? ['The store is not available.'] : []),
  ].join(' ');
});
</script>

<template>
  <WidgetFrame :status="status">
    <Lane title="Replicas during the partition" :view="stillViewOf(trace)" cut="n3" :speed="1" />
    <template #controls>
      <RadioGroup v-model="w" label="Write quorum W" :values="[1, 2, 3]" />
      <RadioGroup v-model="r" label="Read quorum R" :values="[1, 2, 3]" />
    </template>
  </WidgetFrame>
</template>
