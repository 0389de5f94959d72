<script setup lang="ts">
import type { CasTypes } from '@dsys/paxos';
import NextGoal from '../kit/NextGoal.vue';
import { askedCount } from '../player/clients.ts';
import type { Stage } from '../player/scene.ts';
import WorldPlayer from '../player/WorldPlayer.vue';
import { casPaxosScene } from './scene.ts';

const sumsReceived = ({ world }: Stage<CasTypes>): string[] =>
  world.history().flatMap(({ type, value }) => (type === 'ok' ? [String(value)] : []));
</script>

<template>
  <WorldPlayer :scene="casPaxosScene">
    <template #state="{ stage }">
      <p class="cas-sums">
        Additions: <b>{{ askedCount(stage, 'add') }}</b>. Sums returned to clients:
        <b>{{ sumsReceived(stage).join(', ') || 'none' }}</b>.
      </p>
    </template>
    <template #picture="{ run, goals }">
      <NextGoal :goals="goals" :run="run"
        >Now crash a second node: a single node is not a majority, so it cannot respond.</NextGoal
      >
    </template>
  </WorldPlayer>
</template>
