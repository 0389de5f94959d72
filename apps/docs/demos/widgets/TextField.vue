<script setup lang="ts">
/** A labelled text input. A wide one takes a whole row. It cuts a longer text than `maxLength`, and says so. */
import { ref } from 'vue';
import { number } from '../kit/format.ts';

const props = defineProps<{ label: string; maxLength: number; wide?: boolean; numeric?: boolean }>();
defineEmits<{ enter: [] }>();
const text = defineModel<string>({ required: true });
const isCut = ref(false);

function onInput({ target }: Event): void {
  const input = target as HTMLInputElement;
  isCut.value = input.value.length > props.maxLength;
  if (isCut.value) input.value = input.value.slice(0, props.maxLength);
  text.value = input.value;
}
</script>

<template>
  <label :class="{ wide }">
    {{ label }}
    <input
      :value="text"
      type="text"
      :inputmode="numeric ? 'numeric' : 'text'"
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
      @input="onInput"
      @keydown.enter="$emit('enter')"
    />
  </label>
  <small v-if="isCut" class="cut" role="alert">Only the first {{ number(maxLength) }} characters are used.</small>
</template>

<style scoped>
.cut {
  flex: 1 0 100%;
  color: var(--role-broken);
}

.wide {
  display: flex;
  flex: 1 0 100%;
  align-items: center;
  gap: 0.25rem;
}

.wide input {
  flex: 1;
}
</style>
