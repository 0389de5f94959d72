<script setup lang="ts">
/** Draws the links between nodes and the messages in flight. The slot positions the nodes. */
import { computed, ref, watch } from 'vue';
import './replicas.css';
import type { Flight } from './rounds.ts';

const props = defineProps<{
  /** Centres of the nodes, in percent of the picture's width and height. */
  places: Readonly<Record<string, { readonly x: number; readonly y: number }>>;
  links: readonly (readonly [string, string])[];
  flights: readonly Flight[] | undefined;
  roundMs: number;
  /** The share of its path that a lost message travels. */
  lostAt: (flight: Flight) => number;
}>();

/** Messages start and end this far from the centres, so that they do not hide the nodes' values. */
const MARGIN = 0.25;

/** Part of each message's key, so that every round restarts the animation. */
const roundNumber = ref(0);
watch(
  () => props.flights,
  () => roundNumber.value++,
);

const moving = computed(() =>
  (props.flights ?? []).map((flight, i, all) => {
    const [from, to] = [props.places[flight.from]!, props.places[flight.to]!];
    const along = (axis: 'x' | 'y', share: number): string => `${from[axis] + share * (to[axis] - from[axis])}%`;
    const end = flight.isLost ? props.lostAt(flight) : 1 - MARGIN;
    const start = Math.min(MARGIN, end / 2);
    const row = all.slice(0, i).filter((other) => other.from === flight.from && other.to === flight.to).length;
    const style = {
      '--x': along('x', start),
      '--y': along('y', start),
      '--row': row,
      left: along('x', end),
      top: along('y', end),
    };
    return { ...flight, style, key: `${roundNumber.value} ${i}` };
  }),
);
</script>

<template>
  <div class="replicas-network" :style="{ '--round': `${roundMs}ms` }">
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <line
        v-for="[ a, b ] in links"
        :key="a + b"
        :x1="places[a]!.x"
        :y1="places[a]!.y"
        :x2="places[b]!.x"
        :y2="places[b]!.y"
      />
    </svg>
    <slot />
    <span
      v-for="{ key, label, isLost, style } in moving"
      :key="key"
      :class="['replicas-message', { lost: isLost }]"
      :style="style"
      aria-hidden="true"
      >{{ isLost ? '✗ ' : '' }}{{ label }}</span
    >
  </div>
</template>
