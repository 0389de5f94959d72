<script setup lang="ts">
/** One mechanism of Multi-Paxos, step by step. */
import ScriptPlayer from '../player/ScriptPlayer.vue';
import './multi-paxos.css';
import Slots from './Slots.vue';
import { multiPaxosScene } from './scene.ts';
import { SCRIPTS } from './scripts.ts';

defineProps<{ topic: string }>();
</script>

<template>
  <ScriptPlayer v-slot="{ stage }" :scene="multiPaxosScene" :script="SCRIPTS[topic]!"
    ><Slots :stage="stage" /></ScriptPlayer
  >
</template>
