<script setup lang="ts">
/** Latency against stale reads: a point for each setting that was measured, with its number in the table. */
import { computed } from 'vue';
import { ORDER, requestMs, type Setting, type State } from './state.ts';

const props = defineProps<{ state: State; shown: Setting | null }>();

const [WIDTH, HEIGHT] = [360, 250];
const BOX = { left: 40, right: 344, top: 16, bottom: 206 };
/** The slowest setting takes six to seven messages. */
const max = computed(() => 8 * props.state.delayMs);
const x = (ms: number): number => BOX.left + 12 + ((BOX.right - BOX.left - 12) * Math.min(ms, max.value)) / max.value;
const y = (share: number): number => BOX.bottom - 12 - (BOX.bottom - BOX.top - 24) * share;
const points = computed(() =>
  ORDER.flatMap((setting, i) => {
    const point = props.state.points[setting];
    return point === undefined
      ? []
      : [{ setting, number: i + 1, at: `translate(${x(requestMs(point))}px, ${y(point.old)}px)` }];
  }),
);
const ticks = computed(() => [0, 2, 4, 6, 8].map((times) => times * props.state.delayMs));
</script>

<template>
  <svg
    :viewBox="`0 0 ${WIDTH} ${HEIGHT}`"
    class="pacelc-plot"
    role="img"
    aria-label="Latency against stale reads. The table has the same figures."
  >
    <g class="pacelc-grid">
      <template v-for="share in [0, 0.5, 1]" :key="share">
        <line :x1="BOX.left" :x2="BOX.right" :y1="y(share)" :y2="y(share)" />
        <text :x="BOX.left - 6" :y="y(share)" class="pacelc-y">{{ share * 100 }} %</text>
      </template>
      <text v-for="ms in ticks" :key="ms" :x="x(ms)" :y="BOX.bottom + 12" class="pacelc-x">{{ ms }}</text>
    </g>
    <text :x="BOX.left" :y="8">stale reads</text>
    <text :x="BOX.right" :y="HEIGHT - 10" class="pacelc-end">mean latency in ms (three reads per write)</text>
    <g
      v-for="{ setting, number, at } in points"
      :key="setting"
      :style="{ transform: at }"
      :class="['pacelc-point', { shown: setting === shown }]"
    >
      <circle r="9" />
      <text>{{ number }}</text>
    </g>
  </svg>
</template>
