<script setup lang="ts">
/** Oral messages with one traitor, among three or four generals. */
import { ref } from 'vue';
import RadioGroup from '../widgets/RadioGroup.vue';
import StepButtons from '../widgets/StepButtons.vue';
import { stepsOf, useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { generalsDemo, rules } from './demo.ts';
import './generals.css';
import { executionOf } from './execution.ts';
import Picture from './Picture.vue';
import { start } from './state.ts';

const caption =
  'General 0 will order an attack (A). General 2 is a traitor, and will claim that the order was to retreat (R).';
const nodes = ref(4);
const { index, last, current } = useSteps(() =>
  stepsOf(generalsDemo, { state: { ...start(), nodes: nodes.value }, caption }, rules.next),
);
</script>

<template>
  <WidgetFrame :status="current.caption">
    <Picture
      :state="current.state"
      :execution="executionOf(current.state)"
      :coming="null"
      style="height: 18rem; pointer-events: none;"
    />
    <template #controls>
      <StepButtons v-model="index" :last="last" />
      <RadioGroup v-model="nodes" label="Number of generals" :values="[3, 4]" />
    </template>
  </WidgetFrame>
</template>
