<script setup lang="ts">
/** Each node's role, term and log, so that equal indexes line up. */
import { computed } from 'vue';
import NodeTable from '../../../demos/player/NodeTable.vue';
import type { NodeState } from '../model.ts';

const props = defineProps<{ nodes: readonly NodeState[] }>();
const length = computed(() => Math.max(...props.nodes.map(({ log }) => log?.length ?? 0)));
</script>

<template>
  <NodeTable class="lab-states" title="Nodes" :columns="length">
    <thead>
      <tr>
        <th scope="col"><span class="visually-hidden">Node</span></th>
        <th scope="col">Status</th>
        <th v-for="index in length" :key="index" scope="col">{{ index }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="({ id, role, term, applied, log }, i) in nodes" :key="id">
        <th scope="row" :style="{ '--colour': `var(--node-${i})` }">{{ id }}</th>
        <td class="lab-status">{{ role }} <span v-if="role !== 'down'">term {{ term }}</span></td>
        <template v-for="index in length" :key="index">
          <td v-if="log?.[index - 1]" :class="index <= applied ? 'applied' : 'stored'">
            <b>{{ log[index - 1]!.command }}{{ index <= applied ? ' ✓' : '' }}</b>
            <span>term {{ log[index - 1]!.term }}</span>
          </td>
          <td v-else />
        </template>
      </tr>
    </tbody>
    <template #legend>
      <p v-if="length > 0" class="kit-quiet">The columns are log indexes. ✓ marks an applied entry.</p>
    </template>
  </NodeTable>
</template>
