<script setup lang="ts">
import { computed } from 'vue';
import BandChart from '../kit/BandChart.vue';
import { number, percent } from '../kit/format.ts';
import { useSlices } from '../kit/use-slices.ts';
import type { HllRun } from './demo.ts';
import { ESTIMATORS } from './state.ts';
import { FACTORS, NINE_OF_TEN, pointsOf, predictedError, TRIALS, trials } from './trials.ts';

const props = defineProps<{ run: HllRun }>();
const state = computed(() => props.run.state.value);
const points = computed(() => pointsOf(state.value.precision));
const error = computed(() => predictedError(state.value.precision, state.value.estimator));
const expected = computed(() =>
  [NINE_OF_TEN, -NINE_OF_TEN].map((sigmas) => points.value.map(() => sigmas * error.value)),
);
const measured = useSlices(
  () => JSON.stringify([state.value.precision, state.value.estimator, state.value.seed]),
  () => trials(state.value.precision, state.value.estimator, state.value.seed),
);
/** A band belongs to its points: while new trials begin, the old one has gone. */
const band = computed(() =>
  measured.value?.band.mean.length === points.value.length ? measured.value.band : undefined,
);
const top = computed(() => 2.4 * error.value);
const TITLES = { improved: 'improved, from the registers', best: 'martingale, while they change' };
</script>

<template>
  <section class="kit-part" aria-labelledby="hll-trials">
    <h2 id="hll-trials" class="kit-h">{{ number(TRIALS) }} trials <small>error by number of items</small></h2>
    <div class="kit-two">
      <BandChart
        :x="points"
        :band="band"
        :expected="expected"
        :top="top"
        :bottom="-top"
        log-x
        x-title="distinct items"
        y-title="error of the estimate"
        :x-format="(value) => (value < 1000 ? number(value) : `${number(value / 1000)}k`)"
        :y-format="percent"
        :label="`Relative error over ${number(TRIALS)} trials at precision ${state.precision}; nine of ten are predicted within ${percent(NINE_OF_TEN * error)}.`"
      />
      <div class="hll-feed">
        <fieldset class="kit-choices">
          <legend>Estimator</legend>
          <label v-for="estimator in ESTIMATORS" :key="estimator"
            ><input
              type="radio"
              name="hll-estimator"
              :checked="estimator === state.estimator"
              @change="run.act({ type: 'estimator', estimator })"
            />{{ TITLES[estimator] }}</label
          >
        </fieldset>
        <p v-if="measured && band" class="hll-rmse">
          At {{ number(points.at(-1)!) }} items, the measured error is
          <strong>{{ percent(measured.rmse) }}</strong> (root mean square). For m registers, theory predicts
          {{ FACTORS[state.estimator] }} / √m = {{ percent(error) }}.
        </p>
        <p class="kit-quiet"
          >{{ number(measured?.trials ?? 0) }} of {{ number(TRIALS) }} trials, seed {{ state.seed }}. The dashed lines
          are the predicted 90 % interval. Small sets are stored as hashes and counted exactly.</p
        >
      </div>
    </div>
  </section>
</template>
