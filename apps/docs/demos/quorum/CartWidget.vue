<script setup lang="ts">
/** One topic of the quorum demo, step by step. */
import StepButtons from '../widgets/StepButtons.vue';
import { stepsOf, useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { quorumDemo, SCRIPTS } from './demo.ts';
import { INTROS } from './narration.ts';
import Picture from './Picture.vue';
import './quorum.css';
import { start, type Topic } from './state.ts';

const props = defineProps<{ topic: Topic }>();

const first = { state: start(props), caption: INTROS[props.topic] };
const { index, last, current } = useSteps(() => stepsOf(quorumDemo, first, (_, i) => SCRIPTS[props.topic][i]));
</script>

<template>
  <WidgetFrame :status="current.caption">
    <Picture :state="current.state" :speed="1.3" />
    <template #controls><StepButtons v-model="index" :last="last" /></template>
  </WidgetFrame>
</template>
