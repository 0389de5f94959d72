<script setup lang="ts">
import WorldPlayer from '../player/WorldPlayer.vue';
import './explore.css';
import SearchPanel from './SearchPanel.vue';
import { twoPhaseScene } from './scene.ts';
</script>

<template>
  <WorldPlayer :scene="twoPhaseScene">
    <template #top="{ run, actions }">
      <SearchPanel :run="run" :choices="actions.length" />
    </template>
  </WorldPlayer>
</template>
