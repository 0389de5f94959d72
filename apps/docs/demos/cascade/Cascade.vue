<script setup lang="ts">
/** The page of the cascading failure demo. */
import { nextTick, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import { number } from '../kit/format.ts';
import GoalList from '../kit/GoalList.vue';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import './cascade.css';
import { codeFor } from './code.ts';
import { cascadeDemo, rules } from './demo.ts';
import Loads from './Loads.vue';
import RingPicture from './RingPicture.vue';
import { CAPACITIES, overloadedIn, POINTS, type Settings } from './state.ts';

const run = useRun(shallowRef(cascadeDemo));
const play = usePlay(run, rules);
const { state, before } = run;

/** Crashes a node, and plays the cascade if one follows. */
async function crash(node: string): Promise<void> {
  run.act({ type: 'crash', node });
  await nextTick();
  if (overloadedIn(state.value) !== null && !play.isPlaying.value) play.toggle();
}

function reset(changes: Partial<Settings> = {}): void {
  const { pointsPerNode, capacity } = state.value;
  run.act({ type: 'reset', pointsPerNode, capacity, ...changes });
}
</script>

<template>
  <DemoFrame :demo="cascadeDemo" :run="run" :play="play" :code="codeFor(state)">
    <div class="kit-two cascade-parts">
      <RingPicture :state="state" :before="before" />
      <div>
        <Loads :state="state" @crash="crash" />
        <div class="cascade-settings">
          <fieldset class="kit-choices">
            <legend>Virtual nodes per node</legend>
            <label v-for="pointsPerNode in POINTS" :key="pointsPerNode"
              ><input
                type="radio"
                name="cascade-points"
                :checked="pointsPerNode === state.pointsPerNode"
                @change="reset({ pointsPerNode })"
              />{{ pointsPerNode }}</label
            >
          </fieldset>
          <fieldset class="kit-choices">
            <legend>Capacity</legend>
            <label v-for="capacity in CAPACITIES" :key="capacity"
              ><input
                type="radio"
                name="cascade-capacity"
                :checked="capacity === state.capacity"
                @change="reset({ capacity })"
              />{{ number(capacity) }}</label
            >
          </fieldset>
          <button type="button" class="kit-button" @click="reset()">Restart all</button>
        </div>
      </div>
    </div>
    <GoalList :goals="cascadeDemo.goals" :run="run" />
  </DemoFrame>
</template>
