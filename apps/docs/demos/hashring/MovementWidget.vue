<script setup lang="ts">
/** The keys that change their owner when a cluster grows or shrinks, on a ring and with `hash % n`. */
import { xxh32 } from '@dsys/hash';
import { computed, ref } from 'vue';
import { counted } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { nameOf, smallRing } from './small-ring.ts';

const KEYS = Array.from({ length: 60 }, (_, i) => `user:${i}`);
const INITIAL_NODES = 4;

function onRing(nodeCount: number): number[] {
  const ring = smallRing(nodeCount, 512);
  return KEYS.map((key) => ring.owner(key).slot);
}
const byModulo = (nodeCount: number): number[] => KEYS.map((key) => xxh32(key) % nodeCount);

const nodeCount = ref(INITIAL_NODES);
const placements = computed(() =>
  Object.entries({ 'Hash ring': onRing, 'hash % n': byModulo }).map(([title, place]) => {
    const before = place(INITIAL_NODES);
    const keys = place(nodeCount.value).map((slot, i) => ({ slot, hasMoved: slot !== before[i] }));
    return { title, keys, moved: keys.filter(({ hasMoved }) => hasMoved).length };
  }),
);
const status = computed(() => {
  if (nodeCount.value === INITIAL_NODES)
    return 'Each square is a key, labelled with its owner. Add or remove a node to see which keys move.';
  const [ring, modulo] = placements.value.map(({ moved }) => moved);
  return `From ${INITIAL_NODES} nodes to ${nodeCount.value}, the ring moves ${ring} of ${KEYS.length} keys, and hash % n moves ${modulo}. Moved keys are outlined.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div class="widget-pair">
      <div v-for="{ title, keys, moved } in placements" :key="title">
        <p><b>{{ title }}:</b> {{ counted(moved, 'key') }} moved</p>
        <div class="widget-cells" style="--count: 12; --cell-height: 1.45rem;" aria-hidden="true">
          <span
            v-for="({ slot, hasMoved }, i) in keys"
            :key="i"
            :class="{ filled: hasMoved || moved === 0, marked: hasMoved }"
            :style="{ '--colour': `var(--node-${slot})` }"
            >{{
              nameOf(slot)
            }}</span
          >
        </div>
      </div>
    </div>
    <template #controls><RadioGroup v-model="nodeCount" label="Nodes" :values="[3, 4, 5, 6]" /></template>
  </WidgetFrame>
</template>
