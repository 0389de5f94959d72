<script setup lang="ts">
/** Copies text and shows a confirmation. */
import { onBeforeUnmount, ref } from 'vue';

const props = defineProps<{ text: () => string; label: string }>();
const feedback = ref('');
let timer: ReturnType<typeof setTimeout> | undefined;

async function copy(): Promise<void> {
  try {
    await navigator.clipboard.writeText(props.text());
    feedback.value = 'Copied';
  } catch {
    // No permission, or no secure context: the reader can still select it.
    feedback.value = 'Not allowed here';
  }
  clearTimeout(timer);
  timer = setTimeout(() => (feedback.value = ''), 2000);
}

onBeforeUnmount(() => clearTimeout(timer));
</script>

<template>
  <button type="button" class="kit-button" @click="copy">
    <span aria-live="polite">{{ feedback || label }}</span>
  </button>
</template>
