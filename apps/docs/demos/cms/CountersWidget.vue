<script setup lang="ts">
/** A small count-min sketch: one key's counters, and how other keys inflate them. */
import { computed, ref } from 'vue';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { cellsOf, columnsOf } from './cells.ts';
import { sketchOf } from './word-counts.ts';

const SHAPE = { width: 8, depth: 3 };
const INITIAL_WORDS = ['tea', 'tea', 'tea', 'jam', 'egg', 'pie', 'fig'];

const word = ref('fig');
const words = ref(INITIAL_WORDS);
const otherKeys = ref(0);
const sketch = computed(() => sketchOf(SHAPE, words.value, otherKeys.value));
const cells = computed(() => [...cellsOf(sketch.value)]);
const ownCells = computed(() => columnsOf(SHAPE, word.value).map((column, row) => row * SHAPE.width + column));
const status = computed(() => {
  const estimate = sketch.value.estimate(word.value);
  const count = words.value.filter((each) => each === word.value).length;
  const error =
    estimate === count ? 'That is exact.' : `The true count is ${count}, but other keys share each counter.`;
  return `The estimate for “${word.value}” is min(${ownCells.value.map((i) => cells.value[i]).join(', ')}) = ${estimate}. ${error}`;
});

function add(): void {
  words.value = [...words.value, word.value];
}

function reset(): void {
  words.value = INITIAL_WORDS;
  otherKeys.value = 0;
}
</script>

<template>
  <WidgetFrame :status="status">
    <div
      class="widget-cells"
      :style="{ '--count': SHAPE.width }"
      role="img"
      :aria-label="`${SHAPE.depth} rows of ${SHAPE.width} counters`"
    >
      <span v-for="(value, i) in cells" :key="i" :class="{ filled: value > 0, marked: ownCells.includes(i) }">{{
        value
      }}</span>
    </div>
    <p class="kit-quiet">The counters of your word are outlined.</p>
    <template #controls>
      <TextField v-model="word" label="Word" :max-length="16" @enter="add" />
      <button type="button" class="kit-button primary" @click="add">Add</button>
      <button type="button" class="kit-button" @click="otherKeys += 10">Add 10 others</button>
      <button type="button" class="kit-button" @click="reset">Reset</button>
    </template>
  </WidgetFrame>
</template>
