<script setup lang="ts">
/** The page of the generals: wires the pure parts to the kit's frame. */
import { computed, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import Controls from './Controls.vue';
import { codeFor } from './code.ts';
import { generalsDemo, rules } from './demo.ts';
import './generals.css';
import { executionOf } from './execution.ts';
import Picture from './Picture.vue';
import ReceivedOrders from './ReceivedOrders.vue';
import { roundsOf } from './state.ts';

const run = useRun(shallowRef(generalsDemo));
const play = usePlay(run, rules);
const execution = computed(() => executionOf(run.state.value));
const coming = computed(() => {
  const next = run.state.value.round + 1;
  return play.coming.value?.type === 'round' && next <= roundsOf(run.state.value) ? next : null;
});
</script>

<template>
  <DemoFrame :demo="generalsDemo" :run="run" :play="play" :code="codeFor(run.state.value)">
    <div class="kit-two">
      <Picture
        :state="run.state.value"
        :execution="execution"
        :coming="coming"
        @turn="run.act({ type: 'turn', general: $event })"
      />
      <Controls :run="run" />
    </div>
    <ReceivedOrders :state="run.state.value" :execution="execution" />
    <GoalList :goals="generalsDemo.goals" :run="run" />
  </DemoFrame>
</template>
