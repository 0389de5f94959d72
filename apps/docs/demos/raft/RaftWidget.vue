<script setup lang="ts">
/** One mechanism of Raft, step by step. */
import { ref } from 'vue';
import ScriptPlayer from '../player/ScriptPlayer.vue';
import RadioGroup from '../widgets/RadioGroup.vue';
import LogTable from './LogTable.vue';
import './raft.css';
import { raftScene } from './scene.ts';
import { TOPICS } from './scripts.ts';

const props = defineProps<{ topic: string }>();

const { choice, cases, showsLogs } = TOPICS[props.topic]!;
const chosen = ref(Object.keys(cases)[0]!);
</script>

<template>
  <ScriptPlayer :scene="raftScene" :script="cases[chosen]!">
    <template #default="{ stage }"><LogTable v-if="showsLogs" :stage="stage" /></template>
    <template #controls
      ><RadioGroup v-if="choice" v-model="chosen" :label="choice" :values="Object.keys(cases)" /></template
    >
  </ScriptPlayer>
</template>
