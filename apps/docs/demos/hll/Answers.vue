<script setup lang="ts">
/** The estimates and error margins of two sketches, compared with the exact counts. */
import { computed } from 'vue';
import { number, percent } from '../kit/format.ts';
import type { HllRun } from './demo.ts';
import { type Row, rowsOf } from './sketches.ts';

const props = defineProps<{ run: HllRun }>();
const rows = computed(() => rowsOf(props.run.state.value));
const round = (value: number): string => (Number.isFinite(value) ? number(Math.round(value)).replace('-', '−') : '∞');
/** The picture of a row goes from below its band to above it. */
function bar({ lower, upper, estimate, truth }: Row): { band: string; width: string; dot: string; truth: string } {
  const top = Number.isFinite(upper) ? upper : 3 * estimate;
  const [from, to] = [Math.min(lower, truth), Math.max(top, truth)];
  const margin = Math.max((to - from) * 0.08, 0.5);
  const at = (value: number): string => `${(100 * (value - from + margin)) / (to - from + 2 * margin)}%`;
  return { band: at(lower), width: `calc(${at(top)} - ${at(lower)})`, dot: at(estimate), truth: at(truth) };
}
/** The relative error of the estimate as it is shown, which is rounded. */
function off({ estimate, truth }: Row): string {
  if (truth === 0) return '–';
  const error = Math.round(estimate) / truth - 1;
  return `${error < 0 ? '−' : '+'} ${percent(Math.abs(error))}`;
}
const holds = ({ lower, upper, truth }: Row): boolean => lower - 0.5 <= truth && truth <= upper + 0.5;
</script>

<template>
  <section class="kit-part" aria-labelledby="hll-answers">
    <h2 id="hll-answers" class="kit-h">Estimates <small>and the exact counts</small></h2>
    <div class="kit-scroll" tabindex="0" role="region" aria-label="Estimates">
      <table class="kit-table stacked">
        <thead>
          <tr
            ><th scope="col">distinct visitors</th><th scope="col" class="figure">estimate</th
            ><th scope="col" class="figure">two standard errors</th
            ><th scope="col" class="hll-bar-cell"
              ><span class="hll-dot" aria-hidden="true" /> estimate,
              <span class="hll-tick" aria-hidden="true" /> exact</th
            ><th scope="col" class="figure">exact</th><th scope="col" class="figure">error</th
            ><th scope="col">estimator</th></tr
          >
        </thead>
        <tbody>
          <tr v-for="row in rows" :key="row.name" :data-row="row.name">
            <th scope="row">{{ row.title }}</th>
            <td class="figure" data-label="estimate">{{ round(row.estimate) }}</td>
            <td class="figure" data-label="two standard errors">{{ round(row.lower) }} – {{ round(row.upper) }}</td>
            <td class="hll-bar-cell">
              <div class="hll-bar" aria-hidden="true">
                <i class="hll-band" :style="{ left: bar(row).band, width: bar(row).width }" />
                <i class="hll-dot" :style="{ left: bar(row).dot }" />
                <i class="hll-tick" :style="{ left: bar(row).truth }" />
              </div>
            </td>
            <td class="figure" data-label="exact">{{ number(row.truth) }}</td>
            <td class="figure" data-label="error" :class="holds(row) ? '' : 'broken'"
              >{{ off(row) }}{{ holds(row) ? '' : ' !' }}</td
            >
            <td data-label="estimator">{{ row.by }}</td>
          </tr>
        </tbody>
      </table>
    </div>
    <p class="kit-quiet hll-note"
      >The exact count is within two standard errors about 95 % of the time; an exclamation mark shows that it is not.
      Merging gives the same registers as one sketch of both days. The last row is computed from the first three. The
      width of its interval is the square root of the sum of their squared widths.</p
    >
  </section>
</template>
