<script setup lang="ts">
import { computed, ref } from 'vue';
import { number, percent } from '../kit/format.ts';
import KeyInput from '../kit/KeyInput.vue';
import { type HllRun, PART_TITLES } from './demo.ts';
import { visitorsIn } from './sketches.ts';
import { COUNTS, MAX_SEED, PARTS, PRECISIONS } from './state.ts';

const props = defineProps<{ run: HllRun }>();
const emit = defineEmits<{ list: [text: string] }>();
const state = computed(() => props.run.state.value);
const text = ref('');
const ready = computed(() => text.value.trim() !== '');
function add(): void {
  if (!ready.value) return;
  props.run.act({ type: 'word', word: text.value.trim() });
  if (props.run.errorMessage.value === '') text.value = '';
}
</script>

<template>
  <div class="hll-feed">
    <div
      v-for="part in PARTS"
      :key="part"
      class="hll-part"
      role="group"
      :aria-label="`New visitors, ${PART_TITLES[part]}`"
    >
      <span class="hll-part-name"
        >{{ PART_TITLES[part] }} <small>{{ number(visitorsIn(state, part)) }} so far</small></span
      >
      <button
        v-for="count in COUNTS"
        :key="count"
        type="button"
        class="kit-button small"
        @click="run.act({ type: 'add', part, count })"
        >+ {{ number(count) }}</button
      >
    </div>
    <form class="hll-word" @submit.prevent="add">
      <label
        >Add a visitor to day A
        <KeyInput v-model="text" placeholder="Name" @list="emit('list', $event)" /></label
      >
      <button type="submit" class="kit-button" :disabled="!ready">Add</button>
    </form>
    <slot />
    <p class="hll-more">
      <button type="button" class="kit-button small" @click="run.act({ type: 'again' })">All of them again</button>
      <button
        type="button"
        class="kit-button small"
        @click="run.act({ type: 'seed', seed: (state.seed % MAX_SEED) + 1 })"
        >Other visitors (seed {{ state.seed }})</button
      >
    </p>
    <fieldset class="kit-choices">
      <legend
        >Precision
        <span class="kit-quiet"
          >{{ number(2 ** state.precision) }} registers, standard error 1.04 / √m =
          {{ percent(1.04 / Math.sqrt(2 ** state.precision)) }}</span
        ></legend
      >
      <label v-for="precision in PRECISIONS" :key="precision"
        ><input
          type="radio"
          name="hll-precision"
          :checked="precision === state.precision"
          @change="run.act({ type: 'precision', precision })"
        />{{ precision }}</label
      >
    </fieldset>
  </div>
</template>
