<script setup lang="ts">
/** A sample, a file, or hexadecimal. Nothing leaves the page. */
import { ref } from 'vue';
import { readBytes } from '../kit/file-text.ts';
import type { ExplainRun } from './demo.ts';
import { blobIn, bytesOfHex } from './explain.ts';
import { SAMPLES } from './samples.ts';
import { dropOf } from './state.ts';

const props = defineProps<{ run: ExplainRun; isRefused: boolean }>();
const emit = defineEmits<{ refuse: [] }>();
const text = ref('');
const over = ref(false);

async function open(name: string, read: () => Uint8Array | Promise<Uint8Array>): Promise<void> {
  try {
    const blob = blobIn({ name, bytes: await read() });
    props.run.act(dropOf(blob.name, blob.bytes));
  } catch (error) {
    props.run.errorMessage.value = error instanceof Error ? error.message : String(error);
  }
  if (props.run.errorMessage.value !== '') emit('refuse');
}

async function openFile(file: File | undefined): Promise<void> {
  over.value = false;
  if (file) await open(file.name, () => readBytes(file));
}

function onFile(event: Event): void {
  const input = event.target as HTMLInputElement;
  void openFile(input.files?.[0]);
  input.value = '';
}
</script>

<template>
  <div
    class="explain-open"
    :class="{ over }"
    @dragover.prevent="over = true"
    @dragleave="over = false"
    @drop.prevent="openFile($event.dataTransfer?.files[0])"
  >
    <div role="group" aria-label="Samples" class="explain-samples">
      <button
        v-for="{ id, title, data } in SAMPLES"
        :key="id"
        type="button"
        class="kit-button small"
        :class="{ primary: !isRefused && run.state.value.data === data }"
        @click="run.act({ type: 'open', sample: id })"
        >{{
          title
        }}</button
      >
    </div>
    <div class="explain-own">
      <label class="kit-button small explain-file"
        ><input type="file" class="visually-hidden" @change="onFile" /><span>Choose a file</span></label
      >
      <span class="kit-quiet">or drop it here; a blob, or a whole Parquet file</span>
    </div>
    <form class="explain-hexform" @submit.prevent="open('pasted', () => bytesOfHex(text))">
      <label
        >Or hexadecimal
        <input
          v-model="text"
          type="text"
          placeholder="\x128b7f…"
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
      <button type="submit" class="kit-button" :disabled="text.trim() === ''">Read it</button>
    </form>
  </div>
</template>
