<script setup lang="ts">
import { computed } from 'vue';
import { bytes, counted, number } from '../kit/format.ts';
import type { HllRun } from './demo.ts';
import RegisterField from './RegisterField.vue';
import { landingOf, sketchOf } from './sketches.ts';

const props = defineProps<{ run: HllRun }>();
const state = computed(() => props.run.state.value);
const before = computed(() => props.run.before.value);
const STORAGE = {
  exact: 'and still stores whole hashes',
  sparse: 'and still stores a list of shortened hashes',
  dense: 'at six bits per register',
};
const days = computed(() =>
  (['a', 'b'] as const).map((day) => {
    const sketch = sketchOf(state.value, day);
    const registers = sketch.registers();
    const was = sketchOf(before.value, day).registers();
    return {
      day,
      registers,
      before: was.length === registers.length ? was : undefined,
      unset: registers.filter((rank) => rank === 0).length,
      highest: Math.max(...registers),
      memory: `${bytes(sketch.memoryBytes)}, ${STORAGE[sketch.representation]}`,
    };
  }),
);
const word = computed(() => (props.run.action.value?.type === 'word' ? state.value.words.at(-1) : undefined));
const landing = computed(() => (word.value === undefined ? undefined : landingOf(word.value, state.value.precision)));
</script>

<template>
  <div class="hll-days">
    <figure v-for="{ day, registers, before: was, unset, highest, memory } in days" :key="day" class="hll-figure">
      <RegisterField
        :registers="registers"
        :before="was"
        :shown="day === 'a' ? landing?.index : undefined"
        :label="`Registers of ${day.toUpperCase()}: ${number(unset)} of ${number(registers.length)} are unset, the highest has rank ${highest}.`"
      />
      <figcaption>
        <strong>Day {{ day.toUpperCase() }}.</strong>
        {{
          highest === 0
            ? 'No visitor has come yet, so all registers are empty.'
            : `Visitors have set ${number(registers.length - unset)} of ${number(registers.length)} registers. The highest value is ${highest}, from a hash with ${counted(highest - 1, 'leading zero')}. The sketch takes ${memory}.`
        }}
      </figcaption>
    </figure>
    <p v-if="landing" class="hll-hash">
      <span class="kit-quiet">XXH64 of “{{ word }}”</span>
      <!-- biome-ignore format: wrapping would change the rendered spaces -->
      <code><mark class="index">{{ landing.bits.slice(0, state.precision) }}</mark><mark class="rank">{{ landing.bits.slice(state.precision, state.precision + landing.rank) }}</mark>{{ landing.bits.slice(state.precision + landing.rank) }}</code>
      <span
        ><mark class="index">register {{ landing.index }}</mark> <mark class="rank">rank {{ landing.rank }}</mark></span
      >
    </p>
  </div>
</template>
