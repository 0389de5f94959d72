<script setup lang="ts">
/** A schedule under which Paxos never decides, although every message arrives. */
import StepButtons from '../widgets/StepButtons.vue';
import { stepsOf, useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { LIVELOCK } from './adversary.ts';
import { flpDemo } from './demo.ts';
import './flp.css';
import Picture from './Picture.vue';
import { start } from './state.ts';

const first = {
  state: start(),
  caption:
    'A wants tea and B wants coffee. A value is chosen once x and y both vote for it. The network picks the next message.',
};
const { index, last, current } = useSteps(() => stepsOf(flpDemo, first, (_, i) => LIVELOCK[i]));
</script>

<template>
  <WidgetFrame :status="current.caption">
    <Picture :state="current.state" :coming="null" inert style="height: 18rem;" />
    <template #controls><StepButtons v-model="index" :last="last" /></template>
  </WidgetFrame>
</template>
