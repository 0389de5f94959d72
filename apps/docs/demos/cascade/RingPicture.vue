<script setup lang="ts">
/** The ring: the owner of each arc, and inside it the arcs that moved at the last failure. */
import { computed } from 'vue';
import { type Arc, arcsOf, at, bandPath, movedArcs } from '../hashring/picture.ts';
import { counted } from '../kit/format.ts';
import { NAMES, overloadedIn, type State } from './state.ts';

const props = defineProps<{ state: State; before: State }>();

const [INNER, OUTER] = [132, 180];
const arcsIn = ({ ring }: State): Arc[] => (ring === null ? [] : arcsOf(ring));
const pathOf = (arcs: readonly Arc[], inner: number, outer: number): string =>
  arcs.map(({ start, end }) => bandPath(start, end, inner, outer)).join('');

const arcs = computed(() => arcsIn(props.state));
const moved = computed(() =>
  props.state.failures.length > props.before.failures.length ? movedArcs(arcsIn(props.before), arcs.value) : [],
);
const bands = computed(() =>
  NAMES.map((_, slot) =>
    pathOf(
      arcs.value.filter((arc) => arc.slot === slot),
      INNER,
      OUTER,
    ),
  ),
);
/** The moved arcs in their previous owner's colour, which fades to reveal the new owner. */
const fading = computed(() => moved.value[0] && { d: pathOf(moved.value, INNER, OUTER), slot: moved.value[0].from });
const labels = computed(() =>
  arcs.value
    .filter(({ start, end }) => end - start > 0.022)
    .map(({ start, end, slot }) => ({ name: NAMES[slot], xy: at((start + end) / 2, (INNER + OUTER) / 2) })),
);
const status = computed(() => {
  const slot = overloadedIn(props.state);
  if (slot !== null) return `${NAMES[slot]} is overloaded`;
  return props.state.ring === null ? 'total outage' : 'all within capacity';
});
const isHealthy = computed(() => props.state.ring !== null && overloadedIn(props.state) === null);
</script>

<template>
  <svg
    class="cascade-ring"
    viewBox="-184 -184 368 368"
    role="img"
    :aria-label="`A ring of ${counted(state.ring?.size ?? 0, 'node')} with ${counted(state.pointsPerNode, 'virtual node')} each: ${status}.`"
  >
    <circle class="cascade-track" :r="(INNER + OUTER) / 2" :stroke-width="OUTER - INNER - 1" />
    <path v-for="(d, slot) in bands" :key="slot" :d="d" :style="{ fill: `var(--node-${slot})` }" />
    <path
      v-if="fading"
      :key="`fading ${state.failures.length}`"
      class="cascade-fading"
      :d="fading.d"
      :style="{ fill: `var(--node-${fading.slot})` }"
    />
    <path class="cascade-moved" :d="pathOf(moved, 118, 126)" />
    <text v-for="({ name, xy: [ x, y ] }, i) in labels" :key="i" class="cascade-label" :x="x" :y="y">{{ name }}</text>
    <text class="cascade-count" y="-14">{{ state.ring?.size ?? 0 }} of {{ NAMES.length }} up</text>
    <text :class="['cascade-status', isHealthy ? 'holds' : 'broken']" y="24">{{ status }}</text>
    <text v-if="moved.length > 0" class="cascade-legend moved" y="56">inner arc: keys that moved</text>
  </svg>
</template>
