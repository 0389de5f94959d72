<script setup lang="ts">
import NextGoal from '../kit/NextGoal.vue';
import WorldPlayer from '../player/WorldPlayer.vue';
import './multi-paxos.css';
import Slots from './Slots.vue';
import { multiPaxosScene } from './scene.ts';
</script>

<template>
  <WorldPlayer :scene="multiPaxosScene">
    <template #state="{ stage }">
      <Slots :stage="stage" />
    </template>
    <template #picture="{ run, goals }">
      <NextGoal :goals="goals" :run="run"
        >Now restart the old leader and press Play: the new leader brings its slots up to date.</NextGoal
      >
    </template>
  </WorldPlayer>
</template>
