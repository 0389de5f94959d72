<script setup lang="ts">
import { computed } from 'vue';
import { counted, number, percent } from '../kit/format.ts';
import type { BloomRun } from './demo.ts';
import { bitsOf, filterOf } from './filter.ts';
import { BIT_COUNTS, HASH_COUNTS, LAYOUTS, type Shape } from './state.ts';

const props = defineProps<{ run: BloomRun }>();
const state = computed(() => props.run.state.value);
const filter = computed(() => filterOf(state.value.shape, state.value.words));
const figures = computed(() => {
  const set = bitsOf(filter.value).length;
  const estimate = filter.value.estimateCount();
  return [
    { name: 'bits set', value: `${number(set)} of ${number(state.value.shape.bitCount)}` },
    {
      name: 'words, estimated from the bits',
      value: Number.isFinite(estimate)
        ? `${estimate.toFixed(1)}; ${counted(state.value.words.length, 'was', 'were')} added`
        : 'too many items',
    },
    { name: 'false positive rate', value: percent(filter.value.estimateFalsePositiveRate()) },
  ];
});
function change(part: Partial<Shape>): void {
  const shape = { ...state.value.shape, ...part };
  props.run.act({ type: 'shape', shape: shape.layout === 'split-block' ? { ...shape, hashCount: 8 } : shape });
}
</script>

<template>
  <div class="bloom-shape">
    <dl>
      <div v-for="{ name, value } in figures" :key="name"
        ><dt>{{ name }}</dt><dd>{{ value }}</dd></div
      >
    </dl>
    <fieldset class="kit-choices">
      <legend>Layout</legend>
      <label v-for="layout in LAYOUTS" :key="layout"
        ><input
          type="radio"
          name="bloom-layout"
          :checked="layout === state.shape.layout"
          @change="change({ layout })"
        />{{ layout }}</label
      >
    </fieldset>
    <fieldset class="kit-choices">
      <legend>Total bits</legend>
      <label v-for="bitCount in BIT_COUNTS" :key="bitCount"
        ><input
          type="radio"
          name="bloom-bits"
          :checked="bitCount === state.shape.bitCount"
          @change="change({ bitCount })"
        />{{ number(bitCount) }}</label
      >
    </fieldset>
    <fieldset class="kit-choices" :disabled="state.shape.layout === 'split-block'">
      <legend
        >Bits per word
        <span v-if="state.shape.layout === 'split-block'" class="kit-quiet"
          >split-block always sets 8, in one block of 256</span
        ></legend
      >
      <label v-for="hashCount in HASH_COUNTS" :key="hashCount"
        ><input
          type="radio"
          name="bloom-hashes"
          :checked="hashCount === state.shape.hashCount"
          @change="change({ hashCount })"
        />{{ hashCount }}</label
      >
    </fieldset>
  </div>
</template>
