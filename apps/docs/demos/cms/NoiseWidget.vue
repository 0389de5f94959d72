<script setup lang="ts">
/** The error for the most and least frequent words of a text, at several widths. */
import { computed, ref } from 'vue';
import { counted, fixed, number } from '../kit/format.ts';
import BarList from '../widgets/BarList.vue';
import { wordsOf } from '../widgets/input.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { sampleRequests, wordCounts } from './word-counts.ts';

const SHOWN_AT_EACH_END = 3;

const text = ref('');
const width = ref(16);
const typed = computed(() => wordsOf(text.value));
const counts = computed(() =>
  wordCounts({ width: width.value, depth: 3 }, typed.value.length > 0 ? typed.value : sampleRequests()),
);
const bars = computed(() =>
  counts.value
    .filter((_, i, all) => i < SHOWN_AT_EACH_END || i >= all.length - SHOWN_AT_EACH_END)
    .map(({ word, count, estimate }) => ({
      name: word,
      value: count,
      excess: estimate - count,
      text: `${count} + ${estimate - count}`,
    })),
);
const status = computed(() => {
  const [first, last] = [counts.value[0]!, counts.value.at(-1)!].map(({ count, estimate }) =>
    number(Number(fixed(100 * (estimate / count - 1), 0))),
  );
  const source = typed.value.length > 0 ? 'Your text' : 'This sample';
  return `${source} has ${counted(counts.value.length, 'distinct key')}. The error is ${first}\u00a0% for the most frequent key, and ${last} % for the rarest.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <BarList label="True count (solid) + overestimate (striped)" :bars="bars" />
    <template #controls>
      <RadioGroup v-model="width" label="Width" :values="[16, 64, 256, 1_024]" />
      <TextField v-model="text" label="Paste your own text" :max-length="100_000" wide />
    </template>
  </WidgetFrame>
</template>
