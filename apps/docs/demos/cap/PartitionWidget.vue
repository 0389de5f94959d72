<script setup lang="ts">
/** The proof of the CAP theorem, run on an available and on a consistent store. */
import StepButtons from '../widgets/StepButtons.vue';
import { stepsOf, useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import './cap.css';
import Lane from './Lane.vue';
import { narrate } from './narration.ts';
import { type Action, start, step } from './state.ts';

const ACTIONS: readonly Action[] = [
  { type: 'cut', node: 'n3' },
  { type: 'write', node: 'n1' },
  { type: 'read', node: 'n3' },
  { type: 'heal' },
  { type: 'read', node: 'n3' },
];
const TITLES = { quorum: 'AP: quorum store, R = W = 1', raft: 'CP: Raft' };

const first = {
  state: step(start({ r: 1, w: 1 }), { type: 'write', node: 'n1' }),
  caption: 'Two stores each keep the number 1 on three nodes. They will get the same requests.',
};
const { index, last, current } = useSteps(() => stepsOf({ step, narrate }, first, (_, i) => ACTIONS[i]));
</script>

<template>
  <WidgetFrame :status="current.caption">
    <div class="widget-pair">
      <div v-for="(title, store) in TITLES" :key="store">
        <b>{{ title }}</b>
        <Lane :title="title" :view="current.state.views[store]" :cut="current.state.cut" :speed="1.5" />
      </div>
    </div>
    <template #controls><StepButtons v-model="index" :last="last" /></template>
  </WidgetFrame>
</template>
