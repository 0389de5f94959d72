<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import { abridged } from '../kit/format.ts';
import KeyInput from '../kit/KeyInput.vue';
import type { BloomRun } from './demo.ts';
import { answerOf } from './filter.ts';

const props = defineProps<{ run: BloomRun }>();
const emit = defineEmits<{ show: [word: string | undefined]; list: [text: string] }>();
const state = computed(() => props.run.state.value);
const text = ref('');
const ready = computed(() => text.value.trim() !== '');
watch(text, () => emit('show', ready.value ? text.value.trim() : undefined));
const answer = computed(() =>
  state.value.asked === null || props.run.errorMessage.value !== ''
    ? undefined
    : answerOf(state.value.shape, state.value.words, state.value.asked),
);
const verdict = computed(() => {
  if (!answer.value) return undefined;
  if (!answer.value.has) return { kind: 'no', mark: '✕', text: 'definitely absent' };
  return answer.value.added
    ? { kind: 'holds', mark: '✓', text: 'present, and it was added' }
    : { kind: 'broken', mark: '!', text: 'false positive: never added' };
});

function act(type: 'add' | 'ask'): void {
  if (!ready.value) return;
  props.run.act({ type, word: text.value.trim() });
  if (props.run.errorMessage.value === '') text.value = '';
}
</script>

<template>
  <div>
    <form class="bloom-form" @submit.prevent="act('add')">
      <label
        >A word
        <KeyInput v-model="text" @list="emit('list', $event)" /></label
      >
      <button type="submit" class="kit-button primary" :disabled="!ready">Add it</button>
      <button type="button" class="kit-button" :disabled="!ready" @click="act('ask')">Look it up</button>
    </form>
    <slot />
    <p class="bloom-more">
      <button type="button" class="kit-button small" @click="run.act({ type: 'more', count: 10 })">Add 10 words</button>
      <button type="button" class="kit-button small" @click="run.act({ type: 'more', count: 50 })">Add 50</button>
      <button type="button" class="kit-button small" @click="run.act({ type: 'hunt' })">Find a false positive</button>
    </p>
    <p v-if="answer && verdict" class="bloom-verdict" :class="verdict.kind">
      <span aria-hidden="true">{{ verdict.mark }}</span> “{{ abridged(answer.word) }}”: {{ verdict.text }}
    </p>
    <h2 class="kit-h bloom-words-h">Added words <small>the filter does not store them</small></h2>
    <ul class="bloom-words" tabindex="0" aria-label="Words that were added">
      <li v-for="word in state.words" :key="word">
        <button
          type="button"
          class="kit-step past"
          :aria-label="`Ask for ${word}`"
          @pointerenter="emit('show', word)"
          @pointerleave="emit('show', undefined)"
          @focus="emit('show', word)"
          @blur="emit('show', undefined)"
          @click="run.act({ type: 'ask', word })"
          >{{
            word
          }}</button
        >
      </li>
    </ul>
  </div>
</template>
