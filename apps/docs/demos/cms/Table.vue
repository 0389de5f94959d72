<script setup lang="ts">
import { computed } from 'vue';
import { counted, number } from '../kit/format.ts';
import CellField from './CellField.vue';
import type { CmsRun } from './demo.ts';
import type { Report } from './report.ts';

const props = defineProps<{ run: CmsRun; report: Report; shown: string }>();
const state = computed(() => props.run.state.value);
const cells = computed(() => props.report.cells(state.value));
const columns = computed(() => props.report.columns(state.value, props.shown));
const count = computed(() => props.report.sketch(state.value).count(props.shown));
const exact = computed(() => props.report.exactOf(state.value, props.shown));
const label = computed(
  () =>
    `${counted(state.value.depth, 'row')} of ${state.value.width} counters. The cells of ${props.shown}: ${columns.value.map((column, row) => cells.value[row * state.value.width + column]).join(', ')}.`,
);
</script>

<template>
  <figure class="cms-figure">
    <CellField
      :cells="cells"
      :width="state.width"
      :depth="state.depth"
      :columns="columns"
      :least="count.estimate"
      :label="label"
    />
    <figcaption>
      Each row hashes every key to one of {{ number(state.width) }} counters. The counters of
      <code>{{ shown }}</code> are marked. Other keys can only raise them, so the estimate is the lowest one:
      <strong>{{ number(count.estimate) }}</strong>. The exact count is <strong>{{ number(exact) }}</strong>.
    </figcaption>
  </figure>
</template>
