<script setup lang="ts">
/** Steps through a recorded run with the demos' pictures. The sandbox is not trusted, so its data is shown only as text. */
import { computed, ref, watch } from 'vue';
import ClusterPicture from '../../../demos/player/ClusterPicture.vue';
import '../../../demos/player/player.css';
import SequenceDiagram from '../../../demos/player/SequenceDiagram.vue';
import { useRounds } from '../../../demos/replicas/use-rounds.ts';
import { type Counterexample, sentAt } from '../model.ts';
import { diagramOf, type Picture, pictureAt } from './playback.ts';
import StateTable from './StateTable.vue';
import StatusFields from './StatusFields.vue';

const props = defineProps<{ counterexample: Counterexample }>();

const SPEED = 3;
const index = ref(0);
const steps = computed(() => props.counterexample.steps);
const last = computed(() => steps.value.length - 1);
const step = computed(() => steps.value[index.value]!);
const lanes = computed(() => steps.value[0]!.nodes.map(({ id }) => id));
const hasFields = computed(() => steps.value.some(({ nodes }) => nodes.some(({ fields }) => fields.length > 0)));
const diagram = computed(() => diagramOf(steps.value));
/** A lack of progress has no event that violates the property. */
const brokenAt = computed(() => (props.counterexample.hint === null ? last.value : null));

/** After a step forward, the previous picture stays until its message has arrived. */
const leaving = ref<number | null>(null);
watch(index, (now, before) => (leaving.value = now === before + 1 ? before : null), { flush: 'sync' });
const arrivals = computed((): Picture[] =>
  leaving.value !== null && step.value.received !== null ? [pictureAt(steps.value, leaving.value)] : [],
);
const { round: arrival, roundMs } = useRounds(
  () => arrivals.value,
  () => SPEED,
);
const picture = computed(() => arrival.value ?? { ...pictureAt(steps.value, index.value), coming: [] });

function go(to: number): void {
  index.value = Math.max(0, Math.min(last.value, to));
}
</script>

<template>
  <section class="kit lab-player" aria-label="Counterexample" :style="{ '--beat': `${roundMs}ms` }">
    <div class="lab-now">
      <!-- No button is ever `disabled`, because the browser would drop its focus. -->
      <div class="lab-buttons" role="group" aria-label="Steps">
        <button type="button" class="kit-button" :aria-disabled="index === 0" @click="go(0)">First</button>
        <button type="button" class="kit-button" :aria-disabled="index === 0" @click="go(index - 1)">Back</button>
        <button type="button" class="kit-button primary" :aria-disabled="index === last" @click="go(index + 1)"
          >Next</button
        >
        <button type="button" class="kit-button" :aria-disabled="index === last" @click="go(last)">Last</button>
      </div>
      <p class="lab-sentence" role="status">
        <b>Event {{ index }} of {{ last }}.</b> {{ step.text }}
        <b v-if="index === brokenAt" class="failed">This violates {{ counterexample.property }}.</b>
      </p>
    </div>

    <div class="lab-pictures">
      <ClusterPicture :scene="picture.scene" :stage="picture.stage" :actions="[]" :coming="picture.coming" is-plain />
      <StateTable :nodes="step.nodes" />
    </div>

    <StatusFields v-if="hasFields" :nodes="step.nodes" :before="steps[index - 1]?.nodes" />

    <dl class="lab-details lab-messages" aria-label="Messages and output of this event" tabindex="0">
      <template v-if="step.type === 'folded'">
        <dt>Repeated</dt>
        <dd>Step back to see the messages.</dd>
      </template>
      <template v-if="step.received">
        <dt>From {{ step.received.from }},<br />event {{ sentAt(steps, step.received) }}</dt>
        <dd>{{ step.received.body }}</dd>
      </template>
      <template v-if="step.output.length > 0">
        <dt>Output</dt>
        <dd>{{ step.output.join('\n') }}</dd>
      </template>
      <template v-if="step.saved">
        <dt>Saved</dt>
        <dd>{{ step.saved }}</dd>
      </template>
      <template v-for="{ key, to, body } in step.sent" :key="key">
        <dt>To {{ to }}</dt>
        <dd>{{ body }}</dd>
      </template>
    </dl>

    <SequenceDiagram
      :nodes="lanes"
      :colours="[...lanes.keys()]"
      :diagram="diagram"
      :at="index"
      :broken-at="brokenAt"
      @go="go"
    />
    <p class="kit-quiet"
      >The diagram shows only the messages that arrive. Click a row, or use the up and down arrow keys in it.</p
    >
  </section>
</template>
