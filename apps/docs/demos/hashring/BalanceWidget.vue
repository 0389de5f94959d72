<script setup lang="ts">
/** Each node's share of the ring, by the number of virtual nodes. */
import { computed, ref } from 'vue';
import { counted, percent } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { arcsOf } from './picture.ts';
import SmallRing from './SmallRing.vue';
import { nameOf, smallRing } from './small-ring.ts';

const NODE_COUNT = 4;
const points = ref(1);
const arcs = computed(() => arcsOf(smallRing(NODE_COUNT, points.value)));
const shares = computed(() => {
  const sums = new Array<number>(NODE_COUNT).fill(0);
  for (const { start, end, slot } of arcs.value) sums[slot]! += end - start;
  return sums;
});
</script>

<template>
  <WidgetFrame
    :status="`With ${counted(points, 'virtual node')} per node, the most loaded node holds ${(Math.max(...shares) * NODE_COUNT).toFixed(2)} times its fair share.`"
  >
    <div class="widget-pair">
      <SmallRing :arcs="arcs" :label="`A ring of ${NODE_COUNT} nodes`"
        ><text>{{ counted(NODE_COUNT * points, 'virtual node') }}</text></SmallRing
      >
      <ul class="small-ring-shares">
        <li v-for="(share, slot) in shares" :key="slot">
          <b>{{ nameOf(slot) }}</b> <i :style="{ width: `${100 * share}%`, background: `var(--node-${slot})` }" />
          {{ percent(share) }}
        </li>
      </ul>
    </div>
    <template #controls><RadioGroup v-model="points" label="Virtual nodes" :values="[1, 8, 64, 512]" /></template>
  </WidgetFrame>
</template>
