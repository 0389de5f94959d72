<script setup lang="ts">
/** One rule of Paxos, step by step. */
import ScriptPlayer from '../player/ScriptPlayer.vue';
import Acceptors from './Acceptors.vue';
import './paxos.css';
import { paxosScene } from './scene.ts';
import { SCRIPTS } from './scripts.ts';

defineProps<{ topic: string }>();
</script>

<template>
  <ScriptPlayer v-slot="{ stage }" :scene="paxosScene" :script="SCRIPTS[topic]!"
    ><Acceptors :stage="stage" /></ScriptPlayer
  >
</template>
