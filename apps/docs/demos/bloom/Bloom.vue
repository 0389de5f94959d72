<script setup lang="ts">
/** The page of the Bloom filter: wires the pure parts to the kit's frame. */
import { computed, ref, shallowRef, watch } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import ListPointer from '../kit/ListPointer.vue';
import OwnKeys from '../kit/OwnKeys.vue';
import { useRun } from '../kit/use-run.ts';
import BitGrid from './BitGrid.vue';
import { compareFilter } from './own-keys.ts';
import './bloom.css';
import { codeFor } from './code.ts';
import { bloomDemo } from './demo.ts';
import ShapeControl from './ShapeControl.vue';
import Sizing from './Sizing.vue';
import WordList from './WordList.vue';

const demo = shallowRef(bloomDemo);
const run = useRun(demo);
/** The word that is pointed at or being typed, until the next event has a word of its own to show. */
const word = ref<string>();
watch(run.history, () => (word.value = undefined));
const ownKeys = ref<InstanceType<typeof OwnKeys>>();
const code = computed(() => codeFor(run.state.value, run.action.value));
</script>

<template>
  <DemoFrame :demo="demo" :run="run" :code="code">
    <div class="kit-two">
      <div class="bloom-column">
        <BitGrid :run="run" :word="word" />
        <ShapeControl :run="run" class="bloom-last" />
      </div>
      <div class="bloom-column">
        <WordList :run="run" @list="ownKeys?.open($event)" @show="word = $event">
          <ListPointer :own-keys="ownKeys" sketch="filter" />
        </WordList>
        <GoalList :goals="demo.goals" :run="run" class="bloom-last" />
      </div>
    </div>
    <Sizing :run="run" />
    <OwnKeys
      ref="ownKeys"
      :compare="(keys) => compareFilter(keys, run.state.value.wish)"
      :settings="[run.state.value.wish]"
    />
  </DemoFrame>
</template>
