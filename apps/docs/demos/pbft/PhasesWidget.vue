<script setup lang="ts">
/** The messages of one request, phase by phase. */
import { computed } from 'vue';
import StepButtons from '../widgets/StepButtons.vue';
import { stepsOf, useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { pbftDemo, rules } from './demo.ts';
import Flow from './Flow.vue';
import './flow.css';
import { flowOf } from './flow.ts';

const first = {
  state: pbftDemo.start({ scene: 'none' }),
  caption: 'Ann wants to buy a house, and four companies must record it. acme is the primary.',
};
const { steps, index, last, current } = useSteps(() =>
  stepsOf(pbftDemo, first, (state, i) => (i === 0 ? rules.begin(state) : rules.next(state))),
);
const flow = computed(() => {
  const done = steps.value.slice(0, index.value).map(({ state }, i) => [state, steps.value[i + 1]!.action!] as const);
  return flowOf(done, current.value.state, null);
});
</script>

<template>
  <WidgetFrame :status="current.caption">
    <Flow :client="flow.client" :columns="flow.columns" :faulty="[]">Solid: delivered. Dashed: in flight.</Flow>
    <template #controls><StepButtons v-model="index" :last="last" /></template>
  </WidgetFrame>
</template>
