<script setup lang="ts">
/** A Bloom filter that is small enough to give false positives after a few words. */
import { computed, ref } from 'vue';
import { counted, plural, quoted } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { answerOf, bitsOf, filterOf, firstFalsePositive } from './filter.ts';

const BIT_COUNT = 64;
const INITIAL_WORDS = ['ant', 'bee', 'cat', 'dog'];

const words = ref(INITIAL_WORDS);
const word = ref('fox');
const hashCount = ref(1);
const shape = computed(() => ({ layout: 'classic', bitCount: BIT_COUNT, hashCount: hashCount.value }) as const);
const filter = computed(() => filterOf(shape.value, words.value));
const setBits = computed(() => bitsOf(filter.value));
const answer = computed(() => answerOf(shape.value, words.value, word.value));
const status = computed(() => {
  const { has, added, unset } = answer.value;
  if (!has) return `“${word.value}” is certainly absent, because it hashes to ${counted(unset.length, 'unset bit')}.`;
  const bits = plural(hashCount.value, 'its bit', 'all its bits');
  if (added) return `“${word.value}” was added, which set ${bits}. The filter reports it as present.`;
  return `“${word.value}” was never added, but other words have set ${bits}: a false positive.`;
});

function add(): void {
  if (!answer.value.added) words.value = [word.value, ...words.value];
}
</script>

<template>
  <WidgetFrame :status="status">
    <p class="widget-line">Added: {{ quoted(words, INITIAL_WORDS.length) }}</p>
    <div
      class="widget-cells"
      style="--count: 16; --cell-height: 1.6rem;"
      role="img"
      :aria-label="`${setBits.length} of ${BIT_COUNT} bits ${plural(setBits.length, 'is', 'are')} set`"
    >
      <span
        v-for="(_, bit) in BIT_COUNT"
        :key="bit"
        :class="{ filled: setBits.includes(bit), marked: answer.bits.includes(bit) }"
        >{{
          Number(setBits.includes(bit))
        }}</span
      >
    </div>
    <p class="kit-quiet">The bits of your word are outlined.</p>
    <template #controls>
      <TextField v-model="word" label="Word" :max-length="16" @enter="add" />
      <button type="button" class="kit-button primary" @click="add">Add</button>
      <button type="button" class="kit-button" @click="word = firstFalsePositive(filter, words) ?? word"
        >Find a false positive</button
      >
      <button type="button" class="kit-button" @click="words = INITIAL_WORDS">Reset</button>
      <RadioGroup v-model="hashCount" label="Hashes" :values="[1, 3]" />
    </template>
  </WidgetFrame>
</template>
