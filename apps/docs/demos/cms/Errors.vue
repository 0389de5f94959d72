<script setup lang="ts">
import { computed } from 'vue';
import BandChart from '../kit/BandChart.vue';
import { counted, fixed, number } from '../kit/format.ts';
import { type CmsRun, figure } from './demo.ts';
import type { Report } from './report.ts';
import { UPDATES, WIDTHS } from './state.ts';

const props = defineProps<{ run: CmsRun; report: Report }>();
const state = computed(() => props.run.state.value);
const bound = computed(() => WIDTHS.map((width) => (Math.E / width) * state.value.lines));
const charts = computed(() => UPDATES.map((update) => ({ update, band: props.report.byWidth(state.value, update) })));
const top = computed(() => Math.max(1, bound.value[0]! * 1.02));
</script>

<template>
  <section class="kit-part" aria-labelledby="cms-errors">
    <h2 id="cms-errors" class="kit-h"
      >Error by width
      <small>every key of the log, with {{ counted(state.depth, 'row') }}</small></h2
    >
    <div class="kit-two">
      <div v-for="{ update, band } in charts" :key="update">
        <h3 class="cms-chart-h">{{ update === 'plain' ? 'Plain' : 'Conservative' }}</h3>
        <BandChart
          :x="WIDTHS"
          :x-ticks="WIDTHS"
          :band="band"
          :expected="[bound]"
          :top="top"
          log-x
          :mark="state.width"
          mark-title="yours"
          measured="measured: the mean, and where 90 % of the keys lie"
          predicted="bound: ε · N = e / width · N"
          x-title="columns"
          y-title="too high by"
          :x-format="number"
          :y-format="number"
          :label="`Errors of the ${update} rule: at ${state.width} columns ${figure(report.errors(state, update).mean)} on average, at most ${report.errors(state, update).max}; ${fixed((Math.E / state.width) * state.lines, 1)} promised.`"
        />
      </div>
    </div>
  </section>
</template>
