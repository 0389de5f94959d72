<script setup lang="ts">
/** The slots of each node. */
import type { MultiPaxosTypes } from '@dsys/paxos';
import { computed } from 'vue';
import NodeTable from '../player/NodeTable.vue';
import { colourOf, type Stage } from '../player/scene.ts';
import { slotTable } from './slots.ts';

const props = defineProps<{ stage: Stage<MultiPaxosTypes> }>();
const table = computed(() => slotTable(props.stage));
</script>

<template>
  <NodeTable class="multi-slots" title="Logs" :columns="table.slots.length">
    <thead>
      <tr>
        <th scope="col">slot</th>
        <th v-for="slot in table.slots" :key="slot" scope="col">{{ slot }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ id, cells } in table.rows" :key="id">
        <th scope="row" :style="{ '--colour': `var(--node-${colourOf(stage, id)})` }">{{ id }}</th>
        <td v-if="cells === null" class="down" :colspan="table.slots.length"
          >{{ id }} is down. Its disk keeps its votes.</td
        >
        <td v-for="(cell, i) in cells" :key="i" :class="cell.kind">
          <template v-if="'value' in cell"
            ><b>{{ cell.value }}</b> <small>{{ cell.ballot }}</small> <span>{{ cell.kind }}</span></template
          >
          <template v-else-if="cell.kind === 'hole'">hole</template>
        </td>
      </tr>
    </tbody>
  </NodeTable>
</template>
