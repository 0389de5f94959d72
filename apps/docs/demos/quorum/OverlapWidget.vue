<script setup lang="ts">
/** A write quorum and a read quorum, chosen to share as few replicas as possible. */
import { computed, ref } from 'vue';
import { counted } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';

const N = 3;
const SIZES = [1, 2, 3];
const w = ref(2);
const r = ref(2);

const status = computed(() => {
  const sum = r.value + w.value;
  return sum > N
    ? `R + W = ${sum} exceeds N = ${N}. The quorums share at least ${counted(sum - N, 'replica')}, so the read finds the new value.`
    : `R + W = ${sum} does not exceed N = ${N}. The quorums can miss each other, and then the read is stale.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div class="widget-cells" :style="{ '--count': N }">
      <span class="filled" :style="{ gridArea: `1 / 1 / 2 / span ${w}` }">write quorum</span>
      <span
        v-for="i in N"
        :key="i"
        :class="{ filled: i <= w, marked: i > N - r }"
        style="grid-row: 2; --cell-height: 4rem;"
      >
        <small>n{{ i }}</small> {{ i <= w ? 'new value' : 'old value' }}
      </span>
      <span class="marked" :style="{ gridArea: `3 / span ${r} / 4 / -1` }">read quorum</span>
    </div>
    <template #controls>
      <RadioGroup v-model="w" label="Write quorum W" :values="SIZES" />
      <RadioGroup v-model="r" label="Read quorum R" :values="SIZES" />
    </template>
  </WidgetFrame>
</template>
