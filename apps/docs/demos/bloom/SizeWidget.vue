<script setup lang="ts">
/** The size of a filter for the reader's keys, and its rate if there are more keys than expected. */
import { planBloomFilter } from '@dsys/bloom';
import { computed, ref } from 'vue';
import { bytes, number, percent } from '../kit/format.ts';
import BarList from '../widgets/BarList.vue';
import { countOf } from '../widgets/input.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { rateWith } from './rates.ts';

/** This many keys fit into the largest filter at every rate that is offered. */
const MAX_KEYS = 200_000_000;

const text = ref('1,000,000');
const target = ref('1 %');
const view = computed(() => {
  const expected = countOf(text.value, MAX_KEYS);
  if (expected === undefined) return { bars: [], status: `Enter a number of keys from 1 to ${number(MAX_KEYS)}.` };
  const options = { expected, falsePositiveRate: Number.parseFloat(target.value) / 100 };
  const { bitCount, bitsPerItem } = planBloomFilter(options);
  const bars = [0.75, 1, 1.5, 2].map((load) => {
    const keyCount = Math.ceil(load * expected);
    const value = rateWith(options, keyCount);
    return { name: number(keyCount), value, text: percent(value), isMarked: load === 1 };
  });
  return {
    bars,
    status: `The filter takes ${bytes(bitCount / 8)}, or ${bitsPerItem.toFixed(1)} bits per key. With twice the expected keys, its rate is ${bars.at(-1)!.text}.`,
  };
});
</script>

<template>
  <WidgetFrame :status="view.status">
    <BarList label="False positive rate, by keys actually added" :bars="view.bars" />
    <template #controls>
      <TextField v-model="text" label="Expected keys" :max-length="15" numeric />
      <RadioGroup v-model="target" label="Rate" :values="['10 %', '1 %', '0.1 %']" />
    </template>
  </WidgetFrame>
</template>
