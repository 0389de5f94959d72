<script setup lang="ts">
/** Each node's weight and its actual and expected share. The bars show the effect of the last event. */
import { computed, nextTick, ref } from 'vue';
import { isRepeatedClick } from '../kit/click.ts';
import { number } from '../kit/format.ts';
import type { HashRingRun } from './demo.ts';
import { percent } from './narration.ts';
import { type Measure } from './report.ts';
import { MAX_DEMO_WEIGHT, refusal } from './state.ts';

const props = defineProps<{ run: HashRingRun; measure: Measure; shown: string | null }>();
const emit = defineEmits<{ show: [id: string | null] }>();

const state = computed(() => props.run.state.value);
const unit = computed(() => state.value.unit);
const loads = computed(() => props.measure.loads(state.value, unit.value));
const movement = computed(() => props.measure.movement(props.run.before.value, state.value, unit.value));
const sum = (list: { count: number }[]): number => list.reduce((all, { count }) => all + count, 0);
const gained = (id: string): number => sum(movement.value.flows.filter(({ to }) => to === id));
const lost = (id: string): number => sum(movement.value.flows.filter(({ from }) => from === id));
/** The share of all keys or requests that the last event took from the node. */
const movedAway = (id: string): string => (lost(id) > 0 ? percent(lost(id) / movement.value.total) : '');
/** Nodes that the last event took away: they keep a row, so that one sees what they left behind. */
const gone = computed(() =>
  props.run.before.value.nodes
    .filter(({ slot }) => !state.value.nodes.some((node) => node.slot === slot))
    .map((node) => ({ ...node, count: lost(node.id) })),
);
const scale = computed(() => {
  const shares = loads.value.flatMap(({ share, expected }) => [share, expected]);
  return 1 / (Math.max(...shares, ...gone.value.map(({ count }) => count / movement.value.total)) * 1.02);
});
const width = (share: number): string => `${(share * scale.value * 100).toFixed(2)}%`;
const off = (share: number, expected: number): string => {
  // Rounding drops the floating-point error of a node that has exactly its share.
  const ratio = Number((share / expected - 1).toFixed(12));
  return `${ratio < 0 ? '−' : '+'}${percent(Math.abs(ratio))}`;
};
const why = (id: string, weight: number): string | undefined => refusal(state.value, { type: 'reweight', id, weight });
const removalError = (id: string): string | undefined => refusal(state.value, { type: 'remove', id });
const table = ref<HTMLElement>();

/** The row goes, and the button in it: the focus stays at its place in the list, so that the keyboard is not thrown back to the top. */
async function remove(id: string): Promise<void> {
  const index = loads.value.findIndex((load) => load.id === id);
  props.run.act({ type: 'remove', id });
  await nextTick();
  const names = table.value?.querySelectorAll<HTMLElement>('.ring-name') ?? [];
  const rows = table.value?.querySelectorAll<HTMLElement>('[data-node] .act button') ?? [];
  const at = Math.min(index, rows.length - 1);
  if (rows[at]?.matches(':disabled')) names[at]?.focus();
  else rows[at]?.focus();
}

/** If weights are unsupported or only one node can leave, show the reason once instead of on every button. */
const reasons = computed(
  () =>
    new Set(loads.value.flatMap(({ id }) => [removalError(id), why(id, 2)]).filter((reason) => reason !== undefined)),
);
</script>

<template>
  <div ref="table" class="ring-nodes">
    <table class="kit-table">
      <caption class="visually-hidden"
        >Nodes and their load</caption
      >
      <thead>
        <tr>
          <th scope="col">Node</th>
          <th scope="col">Weight</th>
          <th scope="col" class="load">Load <span class="kit-quiet">| = its share</span></th>
          <th scope="col" class="figure">{{ unit === 'keys' ? 'Keys' : 'Requests' }}</th>
          <th scope="col" class="figure">Off by</th>
          <th scope="col" class="figure">Moved away</th>
          <th scope="col"><span class="visually-hidden">Take away</span></th>
        </tr>
      </thead>
      <tbody>
        <tr
          v-for="{ id, slot, weight, count, share, expected } in loads"
          :key="slot"
          :class="{ shown: shown === id }"
          :data-node="id"
        >
          <th scope="row">
            <button
              type="button"
              class="ring-name"
              :aria-pressed="shown === id"
              @click="emit('show', shown === id ? null : id)"
            >
              <span class="ring-swatch" aria-hidden="true" :style="{ background: `var(--node-${slot % 10})` }">{{
                slot + 1
              }}</span>{{ id }}
              <span class="visually-hidden">: show its arcs alone</span>
            </button>
          </th>
          <td class="ring-weight">
            <button
              type="button"
              class="kit-button small"
              :disabled="weight <= 1 || why(id, 1) !== undefined"
              :aria-label="`Weight of ${id} down to ${weight - 1}`"
              @click="run.act({ type: 'reweight', id, weight: weight - 1 })"
              >−</button
            >
            <span aria-hidden="true">{{ weight }}</span><span class="visually-hidden">weight {{ weight }}</span>
            <button
              type="button"
              class="kit-button small"
              :disabled="weight >= MAX_DEMO_WEIGHT || why(id, 2) !== undefined"
              :aria-label="`Weight of ${id} up to ${weight + 1}`"
              @click="run.act({ type: 'reweight', id, weight: weight + 1 })"
              >+</button
            >
          </td>
          <td class="load">
            <div class="ring-bar">
              <span
                class="kept"
                :style="{ width: width((count - gained(id)) / movement.total), background: `var(--node-${slot % 10})` }"
              />
              <span class="gained" :style="{ width: width(gained(id) / movement.total) }" />
              <span class="expected" :style="{ left: width(expected) }" />
            </div>
          </td>
          <td class="figure"
            >{{ number(count) }}<small v-if="gained(id) > 0" class="moved"> +{{ number(gained(id)) }}</small></td
          >
          <td class="figure off">{{ off(share, expected) }}</td>
          <td class="figure away">{{ movedAway(id) }}</td>
          <td class="act">
            <button
              type="button"
              class="kit-button small"
              :disabled="removalError(id) !== undefined"
              :aria-label="`Remove ${id}`"
              @click="isRepeatedClick($event) || remove(id)"
              >Remove</button
            >
          </td>
        </tr>
        <tr v-for="{ id, slot, count } in gone" :key="`gone-${slot}`" class="gone">
          <th scope="row"
            ><span class="ring-swatch" :style="{ background: `var(--node-${slot % 10})` }">{{ slot + 1 }}</span
            ><s>{{ id }}</s></th
          >
          <td>left</td>
          <td class="load"
            ><div class="ring-bar"><span class="lost" :style="{ width: width(count / movement.total) }" /></div></td
          >
          <td class="figure moved">−{{ number(count) }}</td>
          <td class="figure off" />
          <td class="figure away">{{ movedAway(id) }}</td>
          <td />
        </tr>
      </tbody>
    </table>
    <p v-for="reason in [...reasons].slice(0, 2)" :key="reason" class="kit-quiet">{{ reason }}</p>
  </div>
</template>
