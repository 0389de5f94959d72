<script setup lang="ts">
/** Each acceptor's promise and vote, which together decide what can still be chosen. */
import type { PaxosTypes } from '@dsys/paxos';
import { computed } from 'vue';
import NodeTable from '../player/NodeTable.vue';
import type { Stage } from '../player/scene.ts';
import { recovered } from '../player/states.ts';
import { colourOfValue } from './colours.ts';
import { shortBallot, textOf } from './labels.ts';
import { describeBallot, stateIn } from './narration.ts';

const props = defineProps<{ stage: Stage<PaxosTypes> }>();
const rows = computed(() =>
  [...props.stage.world.nodes.values()]
    .filter(({ id }) => id.startsWith('a'))
    .map(({ id, isUp }) => {
      const node = recovered(props.stage, id);
      const { promised = null, vote = null } = node === null ? {} : stateIn(node).saved;
      return { id, isUp, promised, vote };
    }),
);
</script>

<template>
  <NodeTable class="paxos-acceptors" title="Acceptors" :columns="2">
    <thead>
      <tr>
        <th scope="col"><span class="visually-hidden">Acceptor</span></th>
        <th scope="col">Promised ballot</th>
        <th scope="col">Accepted value</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ id, isUp, promised, vote } in rows" :key="id">
        <th scope="row">{{ id }}<small v-if="!isUp"> down</small></th>
        <td>{{ promised === null ? '–' : shortBallot(promised) }}</td>
        <td v-if="vote === null">–</td>
        <td v-else class="voted" :style="{ '--colour': colourOfValue(vote.value) }"
          ><b>{{ textOf(vote.value) }}</b> in {{ describeBallot(vote.ballot) }}</td
        >
      </tr>
    </tbody>
  </NodeTable>
</template>
