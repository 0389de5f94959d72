<script setup lang="ts">
/** Two servers' sketches and their union, in which a visitor of both counts once. */
import { computed, ref } from 'vue';
import { wordsOf } from '../widgets/input.ts';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { smallSketch } from './visitors.ts';

const textA = ref('ann bob mia ada kim');
const textB = ref('ann bob mia max zoe');
const rows = computed(() => {
  const [a, b] = [smallSketch(wordsOf(textA.value)), smallSketch(wordsOf(textB.value))];
  const sketches = { 'Server A': a, 'Server B': b, Merged: a.clone().merge(b) };
  // This estimator reads only the registers, so equal rows show equal estimates.
  return Object.entries(sketches).map(([title, sketch]) => ({
    title,
    ranks: [...sketch.registers()],
    estimate: Math.round(sketch.estimate('improved')),
  }));
});
const status = computed(() => {
  const [a, b, merged] = rows.value.map(({ estimate }) => estimate);
  const { size } = new Set(wordsOf(`${textA.value} ${textB.value}`));
  return `Adding the two estimates gives ${a! + b!}. The merged sketch estimates ${merged}, and the true number is ${size}.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div v-for="{ title, ranks, estimate } in rows" :key="title">
      <p class="kit-quiet">{{ title }}: about {{ estimate }}</p>
      <div
        class="widget-cells"
        style="--count: 16; --cell-height: 1.6rem;"
        role="img"
        :aria-label="`Registers: ${ranks.join(', ')}`"
      >
        <span v-for="(rank, i) in ranks" :key="i" :class="{ filled: rank > 0 }">{{ rank }}</span>
      </div>
    </div>
    <template #controls>
      <TextField v-model="textA" label="Server A" :max-length="2_000" wide />
      <TextField v-model="textB" label="Server B" :max-length="2_000" wide />
    </template>
  </WidgetFrame>
</template>
