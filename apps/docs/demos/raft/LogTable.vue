<script setup lang="ts">
/** All logs in one table, so that equal indexes line up. */
import type { RaftTypes } from '@dsys/raft';
import { computed } from 'vue';
import NodeTable from '../player/NodeTable.vue';
import { colourOf, type LogCell, type Stage } from '../player/scene.ts';
import { logTable } from './logs.ts';

const props = defineProps<{ stage: Stage<RaftTypes> }>();
const table = computed(() => logTable(props.stage));

/** A node that is down has no commit index, so its entries are neither committed nor uncommitted. */
function statusOf({ isCommitted, isDurable }: LogCell, isDown: boolean): string {
  if (isDown) return 'stored';
  return isCommitted ? 'committed' : isDurable ? 'uncommitted' : 'unflushed';
}
</script>

<template>
  <NodeTable class="raft-logs" title="Logs" :columns="table.indexes.length">
    <thead>
      <tr>
        <th scope="col"><span class="visually-hidden">Node</span></th>
        <th v-for="index in table.indexes" :key="index" scope="col">{{ index }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ id, isDown, cells } in table.rows" :key="id" :data-node="id">
        <th scope="row" :style="{ '--colour': `var(--node-${colourOf(stage, id)})` }"
          >{{ id }}<small v-if="isDown"> down</small></th
        >
        <template v-for="(cell, i) in cells" :key="i">
          <td v-if="cell === null" />
          <td v-else-if="cell === 'snapshot'" class="stored"><small>snapshot</small></td>
          <!-- biome-ignore format: wrapping would change the rendered spaces -->
          <td v-else :class="statusOf(cell, isDown)" :title="isDown ? undefined : cell.title">
            <b>{{ cell.text }}</b> <span>term {{ cell.head }}<i class="visually-hidden">, {{ statusOf(cell, isDown) }}</i></span>
          </td>
        </template>
      </tr>
    </tbody>
    <template #legend>
      <ul class="kit-quiet raft-legend" aria-hidden="true">
        <li><i class="committed" /> committed</li>
        <li><i class="uncommitted" /> uncommitted</li>
        <li><i class="unflushed" /> not on disk</li>
      </ul>
    </template>
  </NodeTable>
</template>
