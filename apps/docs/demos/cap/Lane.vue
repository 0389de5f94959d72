<script setup lang="ts">
/** One store: its three replicas with their values, the partition, and the messages in flight. */
import { computed } from 'vue';
import Network from '../replicas/Network.vue';
import type { Flight } from '../replicas/rounds.ts';
import { useRounds } from '../replicas/use-rounds.ts';
import { type End, NODES } from './state.ts';
import type { StoreView } from './view.ts';

const props = defineProps<{ title: string; view: StoreView; cut: End | null; speed: number }>();

const PLACES = { n1: { x: 13, y: 70 }, n2: { x: 50, y: 24 }, n3: { x: 87, y: 70 } };
const LINKS = [
  ['n1', 'n2'],
  ['n2', 'n3'],
  ['n1', 'n3'],
] as const;

const { round, roundMs } = useRounds(
  () => props.view.rounds,
  () => props.speed,
);
const replicas = computed(() => round.value?.nodes ?? props.view.replicas);
const cutX = computed(() => (PLACES[props.cut ?? 'n1'].x + PLACES.n2.x) / 2);
const xOf = (id: string): number => PLACES[id as End].x;
const lostAt = ({ from, to }: Flight): number => (cutX.value - xOf(from)) / (xOf(to) - xOf(from));
</script>

<template>
  <section class="cap-lane" :aria-label="title">
    <h2>{{ title }}</h2>
    <Network :places="PLACES" :links="LINKS" :flights="round?.flights" :round-ms="roundMs" :lost-at="lostAt">
      <i v-if="cut" class="cap-partition" :style="{ left: `${cutX}%` }" />
      <p
        v-for="id in NODES"
        :key="id"
        :class="['replicas-node cap-replica', { leader: replicas[id]!.isLeader }]"
        :style="{ left: `${PLACES[id].x}%`, top: `${PLACES[id].y}%` }"
      >
        <small>{{ id }}{{ replicas[id]!.isLeader ? ' leader' : '' }}</small> <b>{{ replicas[id]!.value ?? '–' }}</b>
      </p>
    </Network>
  </section>
</template>
