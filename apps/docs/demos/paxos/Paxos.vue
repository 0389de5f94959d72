<script setup lang="ts">
import { type History, pathTo } from '../kit/history.ts';
import NextGoal from '../kit/NextGoal.vue';
import WorldPlayer from '../player/WorldPlayer.vue';
import Acceptors from './Acceptors.vue';
import Costs from './Costs.vue';
import './paxos.css';
import { paxosScene } from './scene.ts';

/** How many messages have arrived on the way to the event that is shown. */
const arrivedIn = (history: History<string>): number =>
  pathTo(history).filter((step) => /^(?:deliver|repeat) /.test(history.steps[step]!.action)).length;
</script>

<template>
  <WorldPlayer :scene="paxosScene">
    <template #state="{ stage }">
      <Acceptors :stage="stage" />
    </template>
    <template #picture="{ run, goals }">
      <NextGoal :goals="goals" :run="run">
        Two values are chosen only if an acceptor loses its state. That is why it persists a promise before it sends it.
      </NextGoal>
    </template>
    <template #default="{ run }">
      <Costs :arrived="arrivedIn(run.history.value)" />
    </template>
  </WorldPlayer>
</template>
