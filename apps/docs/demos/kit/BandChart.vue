<script setup lang="ts">
/**
 * Compares measurement with prediction: a band that contains 90% of the trials, a line for their mean, and a dashed
 * line for the prediction. Drawn at its actual size so that text stays legible on a phone.
 */
import { computed, onBeforeUnmount, onMounted, ref } from 'vue';
import { type Band, ticks } from './band.ts';

const props = withDefaults(
  defineProps<{
    /** The x values, ascending. */
    x: readonly number[];
    band?: Band | undefined;
    /** One or more predicted curves. */
    expected: readonly (readonly number[])[];
    /** The y range, which always includes 0. */
    top: number;
    bottom?: number;
    logX?: boolean;
    /** Tick positions on the x axis. Default: round numbers. */
    xTicks?: readonly number[];
    xTitle: string;
    yTitle: string;
    xFormat: (value: number) => string;
    yFormat: (value: number) => string;
    /** An x value to mark with a line, and its label. */
    mark?: number;
    markTitle?: string;
    label: string;
    measured?: string;
    predicted?: string;
  }>(),
  { bottom: 0, logX: false, measured: 'measured: the mean, and where 90 % of the trials lie', predicted: 'predicted' },
);

const HEIGHT = 280;
const [LEFT, RIGHT, TOP, BOTTOM] = [54, 10, 26, 42];
const figure = ref<HTMLElement>();
const width = ref(640);
let observer: ResizeObserver | undefined;
onMounted(() => {
  observer = new ResizeObserver(([entry]) => (width.value = Math.max(260, entry!.contentRect.width)));
  observer.observe(figure.value!);
});
onBeforeUnmount(() => observer?.disconnect());

const scale = (value: number): number => (props.logX ? Math.log10(Math.max(value, 1)) : value);
const first = computed(() => scale(props.x[0] ?? 0));
const last = computed(() => scale(props.x.at(-1) ?? 1));
const px = (value: number): number =>
  LEFT + ((scale(value) - first.value) / (last.value - first.value)) * (width.value - LEFT - RIGHT);
const py = (value: number): number => {
  const share = (Math.min(Math.max(value, props.bottom), props.top) - props.bottom) / (props.top - props.bottom);
  return HEIGHT - BOTTOM - share * (HEIGHT - TOP - BOTTOM);
};
const pathOf = (values: readonly number[]): string =>
  values.map((y, i) => `${i === 0 ? 'M' : 'L'}${px(props.x[i]!).toFixed(1)} ${py(y).toFixed(1)}`).join('');
const area = computed(() => {
  if (!props.band) return '';
  const { low, high } = props.band;
  const way = [
    ...high.map((y, i) => [props.x[i]!, y] as const),
    ...low.map((y, i) => [props.x[i]!, y] as const).toReversed(),
  ];
  return `${way.map(([x, y], i) => `${i === 0 ? 'M' : 'L'}${px(x).toFixed(1)} ${py(y).toFixed(1)}`).join('')}Z`;
});
const yTicks = computed(() => {
  const up = ticks(props.top, 4);
  return props.bottom < 0
    ? [...up.slice(1).map((value) => -value), ...up].filter((value) => value >= props.bottom)
    : up;
});
const marks = computed(() => {
  if (props.xTicks) return props.xTicks.filter((_, i) => width.value > 420 || i % 2 === 0);
  if (!props.logX) return ticks(props.x.at(-1)!, width.value < 420 ? 3 : 6);
  return Array.from(
    { length: Math.floor(last.value) - Math.ceil(first.value) + 1 },
    (_, i) => 10 ** (Math.ceil(first.value) + i),
  );
});
</script>

<template>
  <div ref="figure" class="kit-chart">
    <svg :width="width" :height="HEIGHT" :viewBox="`0 0 ${width} ${HEIGHT}`" role="img" :aria-label="label">
      <g v-for="y in yTicks" :key="`y${y}`">
        <line
          :x1="LEFT"
          :x2="width - RIGHT"
          :y1="py(y)"
          :y2="py(y)"
          class="kit-chart-grid"
          :class="{ zero: y === 0 }"
        />
        <text :x="LEFT - 7" :y="py(y) + 4" text-anchor="end">{{ yFormat(y) }}</text>
      </g>
      <text
        v-for="x in marks"
        :key="`x${x}`"
        :x="px(x)"
        :y="HEIGHT - BOTTOM + 17"
        :text-anchor="px(x) > width - 30 ? 'end' : 'middle'"
        >{{
          xFormat(x)
        }}</text
      >
      <text x="0" y="13" class="kit-chart-title">{{ yTitle }}</text>
      <text :x="width - RIGHT" :y="HEIGHT - 6" text-anchor="end" class="kit-chart-title">{{ xTitle }}</text>
      <path v-if="band" :d="area" class="kit-chart-band" />
      <path v-if="band" :d="pathOf(band.mean)" class="kit-chart-mean" />
      <path v-for="(line, i) in expected" :key="i" :d="pathOf(line)" class="kit-chart-expected" />
      <g v-if="mark !== undefined">
        <line :x1="px(mark)" :x2="px(mark)" :y1="TOP" :y2="HEIGHT - BOTTOM" class="kit-chart-mark" />
        <text
          :x="px(mark) + (px(mark) > width - 60 ? -5 : 5)"
          :y="TOP + 10"
          :text-anchor="px(mark) > width - 60 ? 'end' : 'start'"
          >{{
            markTitle
          }}</text
        >
      </g>
    </svg>
    <p class="kit-chart-legend kit-quiet">
      <span
        ><svg width="26" height="12" aria-hidden="true"
          ><rect width="26" height="12" class="kit-chart-band" /><path d="M0 6H26" class="kit-chart-mean" /></svg
        > {{ measured }}</span
      >
      <span
        ><svg width="26" height="12" aria-hidden="true"><path d="M0 6H26" class="kit-chart-expected" /></svg>
        {{ predicted }}</span
      >
    </p>
  </div>
</template>
