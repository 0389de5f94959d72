<script setup lang="ts">
import WorldPlayer from '../player/WorldPlayer.vue';
import { pingScene } from './scene.ts';
</script>

<template>
  <WorldPlayer :scene="pingScene" />
</template>
