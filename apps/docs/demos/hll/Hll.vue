<script setup lang="ts">
/** The page of the HyperLogLog: wires the pure parts to the kit's frame. */
import { computed, ref, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import { number } from '../kit/format.ts';
import GoalList from '../kit/GoalList.vue';
import ListPointer from '../kit/ListPointer.vue';
import OwnKeys from '../kit/OwnKeys.vue';
import { useRun } from '../kit/use-run.ts';
import Answers from './Answers.vue';
import { codeFor } from './code.ts';
import { hllDemo } from './demo.ts';
import Feed from './Feed.vue';
import { compareCount } from './own-keys.ts';
import './hll.css';
import Registers from './Registers.vue';
import { rowsOf } from './sketches.ts';
import Trials from './Trials.vue';

const demo = shallowRef(hllDemo);
const run = useRun(demo);
const ownKeys = ref<InstanceType<typeof OwnKeys>>();
const code = computed(() => codeFor(run.state.value));
const firstDay = computed(() => rowsOf(run.state.value)[0]!);
</script>

<template>
  <DemoFrame :demo="demo" :run="run" :code="code">
    <template #status>
      <p class="hll-estimate"
        >Day A: <b>estimate {{ number(Math.round(firstDay.estimate)) }}</b>, exact {{ number(firstDay.truth) }}</p
      >
    </template>
    <div class="kit-two">
      <Registers :run="run" />
      <div class="hll-side">
        <Feed :run="run" @list="ownKeys?.open($event)">
          <ListPointer :own-keys="ownKeys" sketch="sketch" />
        </Feed>
        <GoalList :goals="demo.goals" :run="run" />
      </div>
    </div>
    <Answers :run="run" />
    <OwnKeys
      ref="ownKeys"
      :compare="(keys) => compareCount(keys, run.state.value.precision)"
      :settings="[run.state.value.precision]"
    />
    <Trials :run="run" />
  </DemoFrame>
</template>
