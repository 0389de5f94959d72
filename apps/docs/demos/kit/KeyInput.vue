<script setup lang="ts">
/** A field for one key. It would join the lines of a pasted list, so it passes such a list on instead. */
defineProps<{ placeholder?: string }>();
const emit = defineEmits<{ list: [text: string] }>();
const text = defineModel<string>({ required: true });

function onPaste(event: ClipboardEvent): void {
  const pasted = event.clipboardData?.getData('text') ?? '';
  if (!/[\r\n]/.test(pasted.trim())) return;
  event.preventDefault();
  emit('list', pasted);
}
</script>

<template>
  <input
    v-model="text"
    type="text"
    :placeholder="placeholder"
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    @paste="onPaste"
  />
</template>
