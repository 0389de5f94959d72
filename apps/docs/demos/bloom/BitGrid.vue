<script setup lang="ts">
/** Every bit of the filter, 32 a row; a block of the split-block layout is eight rows. One bit takes the focus. */
import { computed, nextTick, ref, watch } from 'vue';
import { counted, plural, quoted } from '../kit/format.ts';
import type { BloomRun } from './demo.ts';
import { answerOf, bitsOfWord, settersOf } from './filter.ts';

const props = defineProps<{ run: BloomRun; word: string | undefined }>();
const COLUMNS = 32;
const state = computed(() => props.run.state.value);
const setters = computed(() => settersOf(state.value.shape, state.value.words));
const before = computed(() => {
  const { shape, words } = props.run.before.value;
  return shape.bitCount === state.value.shape.bitCount && shape.layout === state.value.shape.layout
    ? settersOf(shape, words)
    : undefined;
});
/** The word whose bits are highlighted: the hovered word, otherwise the last one queried or added. */
const shown = computed(
  () =>
    props.word ?? state.value.asked ?? (props.run.action.value?.type === 'add' ? state.value.words.at(-1) : undefined),
);
const lit = computed(() => new Set(shown.value === undefined ? [] : bitsOfWord(state.value.shape, shown.value)));
const rows = computed(() =>
  Array.from({ length: state.value.shape.bitCount / COLUMNS }, (_, row) =>
    Array.from({ length: COLUMNS }, (_, column) => row * COLUMNS + column),
  ),
);

const at = ref(0);
const grid = ref<HTMLElement>();
watch(
  () => state.value.shape.bitCount,
  (bits) => (at.value = Math.min(at.value, bits - 1)),
);
const pointed = ref<number>();

function enter(bit: number): void {
  at.value = bit;
  pointed.value = bit;
}

const describe = (bit: number): string => {
  const by = setters.value[bit]!;
  return by.length === 0
    ? `Bit ${bit}: unset`
    : `Bit ${bit}: set by ${quoted(
        by.map((i) => state.value.words[i]!),
        6,
      )}`;
};
const caption = computed(() => {
  if (pointed.value !== undefined) return `${describe(pointed.value)}.`;
  if (shown.value === undefined) return 'Point at a bit, or select it with the arrow keys, to see which words set it.';
  const { bits, unset } = answerOf(state.value.shape, state.value.words, shown.value);
  const ringed = `The ${counted(bits.length, 'bit')} of “${shown.value}” ${plural(bits.length, 'is', 'are')} ringed`;
  if (unset.length === 0) return `${ringed}, ${plural(bits.length, 'and it is', 'all of them')} set.`;
  return `${ringed}; ${plural(bits.length, 'it', `${unset.length} of them`)} ${plural(unset.length, 'is', 'are')} unset.`;
});

const STEPS: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -COLUMNS, ArrowDown: COLUMNS };
function onKey(event: KeyboardEvent): void {
  const size = state.value.shape.bitCount;
  const next =
    event.key === 'Home'
      ? 0
      : event.key === 'End'
        ? size - 1
        : STEPS[event.key] === undefined
          ? undefined
          : at.value + STEPS[event.key]!;
  if (next === undefined) return;
  event.preventDefault();
  if (next < 0 || next >= size) return;
  at.value = next;
  void nextTick(() => grid.value?.querySelector<HTMLElement>(`[data-bit="${next}"]`)?.focus());
}
</script>

<template>
  <figure class="bloom-figure">
    <div
      ref="grid"
      role="grid"
      class="bloom-grid"
      :class="state.shape.layout"
      aria-label="The bits of the filter"
      @keydown="onKey"
      @pointerleave="pointed = undefined"
    >
      <div v-for="(row, i) in rows" :key="i" role="row" class="bloom-row">
        <span
          v-for="bit in row"
          :key="bit"
          role="gridcell"
          :tabindex="bit === at ? 0 : -1"
          :data-bit="bit"
          :aria-label="describe(bit)"
          :class="{
            set: setters[bit]!.length > 0,
            fresh: before && setters[bit]!.length > 0 && before[bit]!.length === 0,
            lit: lit.has(bit),
          }"
          @pointerenter="pointed = bit"
          @focus="enter(bit)"
          @blur="pointed = undefined"
        />
      </div>
    </div>
    <figcaption>
      <span class="bloom-caption">{{ caption }}</span>
      <!-- biome-ignore format: wrapping would change the rendered spaces -->
      <span class="bloom-legend"><span><i class="bloom-key set" /> set</span> <span><i class="bloom-key set fresh" /> set just now</span> <span><i class="bloom-key" /> unset</span> <span><i class="bloom-key lit" /> the word’s bits</span></span>
    </figcaption>
  </figure>
</template>
