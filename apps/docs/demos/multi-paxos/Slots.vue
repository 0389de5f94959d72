<script setup lang="ts">
/** The slots of each node, under the picture. */
import type { MultiPaxosWords } from '@dsys/paxos';
import { computed, ref, watch } from 'vue';
import { colourOf, type Stage } from '../player/scene.js';
import { slotTable } from './slots.js';

const props = defineProps<{ stage: Stage<MultiPaxosWords> }>();
const table = computed(() => slotTable(props.stage));

/** A new slot comes into sight. */
const box = ref<HTMLElement>();
watch(
  () => table.value.slots.length,
  () => box.value?.scrollTo({ left: box.value.scrollWidth }),
  { flush: 'post' },
);
</script>

<template>
  <div ref="box" class="multi-slots" role="region" aria-label="The slots of each node" tabindex="0">
    <table class="kit-table">
      <thead>
        <tr>
          <th scope="col">slot</th>
          <th v-for="slot in table.slots" :key="slot" scope="col">{{ slot }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ id, cells } in table.rows" :key="id">
          <th scope="row" :style="{ '--colour': `var(--node-${colourOf(stage, id)})` }">{{ id }}</th>
          <td v-if="cells === null" class="down" :colspan="table.slots.length">{{ id }} is down. Its disk keeps its votes.</td>
          <td v-for="(cell, i) in cells" :key="i" :class="cell.kind">
            <template v-if="'value' in cell"><b>{{ cell.value }}</b> <small>{{ cell.ballot }}</small> <span>{{ cell.kind }}</span></template>
            <template v-else-if="cell.kind === 'hole'">hole</template>
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>
