<script setup lang="ts">
/** How large a filter has to be, and whether filters of that kind keep their promise. */
import { planBloomFilter } from '@dsys/bloom';
import { computed, ref, watch } from 'vue';
import BandChart from '../kit/BandChart.vue';
import { bytes, number, percent } from '../kit/format.ts';
import { useSlices } from '../kit/use-slices.ts';
import type { BloomRun } from './demo.ts';
import { maxItems } from './max-items.ts';
import { LAYOUT_CHOICES, MAX_SEED, RATES, type Requirements } from './state.ts';
import { FILLS, ITEMS, planOf, predictedRate, TRIALS, trials } from './trials.ts';

const props = defineProps<{ run: BloomRun }>();
const state = computed(() => props.run.state.value);
const wish = computed(() => state.value.wish);
const plan = computed(() => planBloomFilter(wish.value));
const limit = computed(() => maxItems(wish.value));
const small = computed(() => planOf(wish.value));
const expected = computed(() => FILLS.map((fill) => predictedRate(small.value, fill * ITEMS)));
const measured = useSlices(
  () => JSON.stringify([wish.value.falsePositiveRate, wish.value.layout, state.value.seed]),
  () => trials(wish.value, state.value.seed),
);
const top = computed(() => Math.max(...expected.value, ...(measured.value?.band.high ?? [])) * 1.05);
const promised = computed(() => small.value.falsePositiveRate);
const keeps = computed(
  () =>
    measured.value !== undefined &&
    Math.abs(measured.value.rate - promised.value) <= measured.value.margin + 0.02 * promised.value,
);
const change = (part: Partial<Requirements>): void => props.run.act({ type: 'wish', wish: { ...wish.value, ...part } });

/** The number being typed. It is stored separately because running trials re-render the page. */
const items = ref(wish.value.expected);
watch(
  () => wish.value.expected,
  (expected) => (items.value = expected),
);

function onItems(): void {
  change({ expected: Number(items.value) });
  items.value = wish.value.expected;
}
</script>

<template>
  <section class="kit-part" aria-labelledby="bloom-sizing">
    <h2 id="bloom-sizing" class="kit-h">Size a filter <small>and measure its false positive rate</small></h2>
    <div class="kit-two">
      <div class="bloom-shape">
        <label class="bloom-items"
          >Items
          <input
            v-model.number="items"
            type="number"
            inputmode="numeric"
            min="1"
            :max="limit"
            @change="onItems"
          /></label
        >
        <fieldset class="kit-choices">
          <legend>False positive rate</legend>
          <label v-for="rate in RATES" :key="rate"
            ><input
              type="radio"
              name="bloom-rate"
              :checked="rate === wish.falsePositiveRate"
              @change="change({ falsePositiveRate: rate })"
            />{{ percent(rate) }}</label
          >
        </fieldset>
        <fieldset class="kit-choices">
          <legend>Layout</legend>
          <label v-for="layout in LAYOUT_CHOICES" :key="layout"
            ><input
              type="radio"
              name="bloom-wish-layout"
              :checked="layout === wish.layout"
              @change="change({ layout })"
            />{{ layout }}</label
          >
        </fieldset>
        <p class="bloom-size"
          ><strong>{{ bytes(plan.bitCount / 8) }}</strong> {{ plan.bitsPerItem.toFixed(2) }} bits per item,
          {{ plan.hashCount }} of them set, {{ plan.layout }}</p
        >
        <p class="kit-quiet"
          >At twice the capacity: {{ percent(predictedRate(plan, 2 * wish.expected)) }} false positives. A filter never
          overflows, but its rate rises.</p
        >
      </div>
      <div>
        <BandChart
          :x="FILLS"
          :band="measured?.band"
          :expected="[expected]"
          :top="top"
          :mark="1"
          mark-title="as planned"
          x-title="items added, relative to the capacity"
          y-title="false positive rate"
          :x-format="(value) => `${Math.round(value * 100)} %`"
          :y-format="percent"
          :label="`False positive rate of filters for ${number(ITEMS)} items, measured and predicted. When full: ${percent(promised)} predicted, ${measured ? percent(measured.rate) : 'not yet'} measured.`"
        />
        <p class="bloom-trials">
          <span v-if="measured" :class="keeps ? 'holds' : 'broken'"
            ><span aria-hidden="true">{{ keeps ? '✓' : '…' }}</span> {{ percent(measured.rate) }} ±
            {{ percent(measured.margin) }} measured, {{ percent(promised) }} predicted.</span
          >
          <span class="kit-quiet"
            >{{ number(measured?.trials ?? 0) }} of {{ number(TRIALS) }} trials with filters for
            {{ number(ITEMS) }} items, seed {{ state.seed }}.</span
          >
          <button
            type="button"
            class="kit-button small"
            @click="run.act({ type: 'seed', seed: (state.seed % MAX_SEED) + 1 })"
            >Another seed</button
          >
        </p>
      </div>
    </div>
  </section>
</template>
