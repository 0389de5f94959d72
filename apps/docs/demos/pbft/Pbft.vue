<script setup lang="ts">
/** The page of the two traitors: wires the pure parts to the kit's frame. */
import { computed, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { pathTo } from '../kit/history.ts';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import { codeFor } from './code.ts';
import { goals, pbftDemo, rules } from './demo.ts';
import Flow from './Flow.vue';
import './flow.css';
import { flowOf } from './flow.ts';
import './pbft.css';
import Picture from './Picture.vue';
import { canWait, hasTimers, traitorsIn } from './state.ts';
import type { Scene } from './system.ts';

const run = useRun(shallowRef(pbftDemo));
const play = usePlay(run, rules);
const scene = computed(() => run.options.value.scene);
const flow = computed(() => {
  const steps = pathTo(run.history.value).map((step) => run.history.value.steps[step]!);
  return flowOf(
    steps.map(({ parent, action }) => [run.stateAt(parent), action]),
    run.state.value,
    play.coming.value,
  );
});
const TITLES: Readonly<Record<Scene, string>> = {
  none: 'nobody',
  one: 'acme',
  two: 'acme and dune',
  silent: 'none, but acme is silent',
};
</script>

<template>
  <DemoFrame
    :demo="pbftDemo"
    :run="run"
    :play="play"
    :code="codeFor(run.state.value)"
    code-title="Verify the evidence in code"
  >
    <Flow :client="flow.client" :columns="flow.columns" :faulty="traitorsIn({ scene })" />
    <div class="kit-two pbft-parts">
      <Picture :state="run.state.value" :coming="play.coming.value" @act="run.act($event)" />
      <div>
        <fieldset class="kit-choices">
          <legend>Who lies?</legend>
          <!-- biome-ignore format: wrapping would change the rendered spaces -->
          <label v-for="(title, id) in TITLES" :key="id"><input type="radio" name="pbft-scene" :checked="id === scene" @change="run.begin({ scene: id })" />{{ title }}</label>
        </fieldset>
        <p v-if="hasTimers({ scene })" class="pbft-wait">
          <button
            type="button"
            class="kit-button"
            :disabled="!canWait(run.state.value)"
            @click="run.act({ type: 'time' })"
            >Let time pass</button
          >
          <span class="kit-quiet">until a backup times out</span>
        </p>
        <GoalList :goals="goals.filter((goal) => goal.scene === scene)" :run="run" />
      </div>
    </div>
  </DemoFrame>
</template>
