<script setup lang="ts">
/** A count-min sketch with one row: which of the reader's words share a counter. */
import { computed, ref } from 'vue';
import { shortened, wordsOf } from '../widgets/input.ts';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { columnsOf } from './cells.ts';
import { wordCounts } from './word-counts.ts';

const SHAPE = { width: 4, depth: 1 };
const MAX_LINES = 4;

const text = ref('tea tea tea jam egg pie fig');
const counts = computed(() => wordCounts(SHAPE, wordsOf(text.value)));
const columns = computed(() =>
  Array.from({ length: SHAPE.width }, (_, column) => {
    const own = counts.value.filter(({ word }) => columnsOf(SHAPE, word)[0] === column);
    const lines = own.map(({ word, count }) => `${count} × ${word}`);
    if (lines.length > MAX_LINES) lines.splice(MAX_LINES - 1, lines.length, `${lines.length - MAX_LINES + 1} more`);
    return { value: own[0]?.estimate ?? 0, lines };
  }),
);
const status = computed(() => {
  const [worst] = [...counts.value].sort((a, b) => b.estimate - b.count - (a.estimate - a.count));
  if (worst === undefined) return 'Type some words, separated by spaces.';
  if (worst.estimate === worst.count) return 'No two words share a counter, so every count is exact. Type more words.';
  return `“${shortened(worst.word)}” shares its counter, so its estimate is ${worst.estimate}. The true count is ${worst.count}.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div class="columns">
      <div v-for="({ value, lines }, i) in columns" :key="i">
        <div class="widget-cells" style="--count: 1;"><strong :class="{ filled: value > 0 }">{{ value }}</strong></div>
        <div v-for="line in lines" :key="line" class="widget-line kit-quiet">{{ line }}</div>
      </div>
    </div>
    <template #controls>
      <TextField v-model="text" label="Words" :max-length="500" wide />
    </template>
  </WidgetFrame>
</template>

<style scoped>
.columns {
  display: grid;
  grid-auto-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  gap: 3px;
  height: 7.6rem;
  line-height: 1.4rem;
  text-align: center;
}
</style>
