<script setup lang="ts">
/** The page of FLP: wires the pure parts to the kit's frame. */
import { shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import { counted } from '../kit/format.ts';
import GoalList from '../kit/GoalList.vue';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import { codeFor } from './code.ts';
import { flpDemo, rules } from './demo.ts';
import './flp.css';
import Picture from './Picture.vue';
import { decisionIn, ESCAPES } from './system.ts';

const run = useRun(shallowRef(flpDemo));
const play = usePlay(run, rules);
</script>

<template>
  <DemoFrame :demo="flpDemo" :run="run" :play="play" :code="codeFor(run.state.value)">
    <div class="kit-two flp-parts">
      <Picture
        :state="run.state.value"
        :coming="play.coming.value"
        @deliver="(from, to) => run.act({ type: 'deliver', from, to })"
      />
      <div>
        <fieldset class="kit-choices">
          <legend>What can A and B rely on?</legend>
          <label v-for="under in ESCAPES" :key="under"
            ><input
              type="radio"
              name="flp-under"
              :checked="under === run.state.value.under"
              @change="run.act({ type: 'under', under })"
            />{{ under }}</label
          >
        </fieldset>
        <p class="flp-count"
          ><b>{{ counted(run.state.value.deliveries, 'message') }}</b> delivered,
          {{
            decisionIn(run.state.value.net) === null ? 'no decision' : `decided: ${decisionIn(run.state.value.net)}`
          }}</p
        >
        <GoalList :goals="flpDemo.goals" :run="run" />
      </div>
    </div>
  </DemoFrame>
</template>
