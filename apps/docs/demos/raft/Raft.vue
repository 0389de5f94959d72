<script setup lang="ts">
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import WorldPlayer from '../player/WorldPlayer.vue';
import Decisions from './Decisions.vue';
import LogTable from './LogTable.vue';
import Members from './Members.vue';
import { STATEMENTS } from './properties.ts';
import Releases from './Releases.vue';
import './raft.css';
import { raftScene } from './scene.ts';
</script>

<template>
  <WorldPlayer :scene="raftScene">
    <template #state="{ stage }">
      <LogTable :stage="stage" />
    </template>
    <template #picture="{ stage }">
      <Decisions :stage="stage" />
      <Releases :stage="stage" />
    </template>
    <template #default="{ run, stage }">
      <Members :key="run.resetCount.value" :stage="stage" @act="run.act($event)" />
      <CollapsibleSection title="Safety properties" note="checked after every event">
        <ul class="raft-properties">
          <li
            v-for="[ name, statement ] in STATEMENTS"
            :key="name"
            :class="{ broken: stage.world.violation()?.invariant === name }"
          >
            <span aria-hidden="true">{{ stage.world.violation()?.invariant === name ? '✗' : '✓' }}</span>
            <span
              ><b>{{ name }}</b>{{ stage.world.violation()?.invariant === name ? ' (broken)' : '' }}:
              {{ statement }}.</span
            >
          </li>
        </ul>
      </CollapsibleSection>
    </template>
  </WorldPlayer>
</template>
