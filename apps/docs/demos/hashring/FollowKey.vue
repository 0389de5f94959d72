<script setup lang="ts">
/** One key: where it is, which virtual node takes it, who is next. */
import { computed } from 'vue';
import { fixed } from '../kit/format.ts';
import type { HashRingRun } from './demo.ts';
import type { Measure } from './report.ts';
import { nearestRingOf, ringOf } from './rings.ts';
import { strategyOf } from './strategies.ts';

const props = defineProps<{ run: HashRingRun; measure: Measure }>();
const key = defineModel<string>({ required: true });
const keys = computed(() => props.measure.keySet.keys);
const state = computed(() => props.run.state.value);
const explanation = computed(() =>
  state.value.strategy === 'ring' && key.value !== '' ? ringOf(state.value).explain(key.value) : undefined,
);
const degrees = (steps: number): string => `${fixed((steps / 2 ** 32) * 360, 2)}°`;
const hex = (position: number): string => position.toString(16).padStart(8, '0');
/** The key's owner under the strategy in force, now or before the last event. */
const owner = (when: 'before' | 'after'): string => {
  const { nodes, strategy, pointsPerNode } = when === 'before' ? props.run.before.value : state.value;
  return strategyOf(strategy).place(nodes, pointsPerNode).ownerMany([key.value])[0]!.id;
};
/** Where the key goes when its owner fails, by the strategies that rank nodes. */
const successors = computed(() => {
  const { nodes, strategy, pointsPerNode } = state.value;
  return strategyOf(strategy).rank?.(nodes, pointsPerNode).owners(key.value, { n: 3 }).slice(1) ?? [];
});
const nearest = computed(() => nearestRingOf(state.value).owner(key.value).id);

function next(by: number): void {
  const at = keys.value.indexOf(key.value);
  key.value = keys.value[(at + by + keys.value.length) % keys.value.length]!;
}
</script>

<template>
  <section class="kit-part" aria-labelledby="ring-follow">
    <h2 id="ring-follow" class="kit-h">Follow one key</h2>
    <div class="ring-follow">
      <label class="grow">Key <input v-model="key" type="text" autocomplete="off" spellcheck="false" /></label>
      <button type="button" class="kit-button" aria-label="The key before" @click="next(-1)">←</button>
      <button type="button" class="kit-button" aria-label="The next key" @click="next(1)">→</button>
    </div>
    <p v-if="key === ''">Give a key: any text has an owner, in the list or not.</p>
    <template v-else>
      <p v-if="explanation" data-explanation>
        It hashes to position <code>{{ hex(explanation.position) }}</code>,
        {{ degrees(explanation.position) }} clockwise from the top. The next virtual node clockwise is
        {{ degrees(explanation.distance) }} on{{ explanation.wrapped ? ', past the top' : '' }}: number
        {{ explanation.point.virtualNode }} of
        <strong>{{ explanation.owner.id }}</strong>. HAProxy would take the nearest one either way:
        {{ nearest === explanation.owner.id ? 'for this key the same node.' : `here ${nearest}.` }}
      </p>
      <p v-else data-explanation>
        {{ strategyOf(state.strategy).title }} gives it to <strong>{{ owner('after') }}</strong>.
      </p>
      <p v-if="successors.length > 0">If that node fails: {{ successors.map(({ id }) => id).join(', then ') }}.</p>
      <p v-else-if="state.nodes.length > 1">{{ strategyOf(state.strategy).title }} names no node to take over.</p>
      <p v-if="run.action.value !== undefined">
        {{
          owner('before') === owner('after')
            ? 'The last event did not move it.'
            : `The last event moved it here from ${owner('before')}.`
        }}
      </p>
    </template>
  </section>
</template>
