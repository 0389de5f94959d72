<script setup lang="ts">
/** The best number of hashes for a filter of a fixed size. */
import { computed, ref } from 'vue';
import { counted, number, percent } from '../kit/format.ts';
import BarList from '../widgets/BarList.vue';
import { countOf } from '../widgets/input.ts';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { BIT_COUNT, LOOKUPS, ratesByHashCount } from './rates.ts';

const MAX_KEYS = 20_000;
const hashes = (count: number): string => counted(count, 'hash', 'hashes');

const text = ref('1,000');
const rates = computed(() => {
  const keyCount = countOf(text.value, MAX_KEYS);
  return keyCount === undefined ? [] : ratesByHashCount(keyCount);
});
const best = computed(() => [...rates.value].sort((a, b) => a.rate - b.rate)[0]);
const bars = computed(() =>
  rates.value.map((row) => ({
    name: hashes(row.hashCount),
    value: row.rate,
    text: percent(row.rate),
    isMarked: row === best.value,
  })),
);
const status = computed(() => {
  if (best.value === undefined) return `Enter a number of keys from 1 to ${number(MAX_KEYS)}.`;
  const { hashCount, rate, fill } = best.value;
  return `The lowest rate is ${percent(rate)}, with ${hashes(hashCount)} per key. Then ${percent(fill)} of the ${number(BIT_COUNT)} bits are set.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <BarList :label="`False positives among ${number(LOOKUPS)} absent keys`" :bars="bars" />
    <template #controls>
      <TextField v-model="text" label="Keys added" :max-length="12" numeric />
    </template>
  </WidgetFrame>
</template>
