<script setup lang="ts">
/** A history of one's own in, and this one out. Nothing leaves the page. */
import { ref } from 'vue';
import CopyButton from '../kit/CopyButton.vue';
import { readText } from '../kit/file-text.ts';
import { takeLongPaste } from '../kit/paste.ts';
import { MAX_BYTES, TOO_LARGE } from './import.ts';
import { type Drawn, ndjsonOf } from './operation.ts';
import type { Input } from './use-own-history.ts';

const props = defineProps<{
  /** Null while the board is hidden. */
  drawn: readonly Drawn[] | null;
  /** Whether the verdict is about something other than the text. */
  isUnchecked: boolean;
}>();
const emit = defineEmits<{ open: [input: Input] }>();
const text = defineModel<string>({ required: true });
const over = ref(false);

function openPasted(pasted: string): void {
  text.value = '';
  emit('open', pasted);
}

async function openFile(file: File | undefined): Promise<void> {
  over.value = false;
  if (!file) return;
  if (file.size > MAX_BYTES) return emit('open', TOO_LARGE);
  emit('open', await readText(file).catch(({ message }: Error): Input => ({ type: 'refused', reason: message })));
}

function onFile(event: Event): void {
  const input = event.target as HTMLInputElement;
  void openFile(input.files?.[0]);
  input.value = '';
}

function save(): void {
  const url = URL.createObjectURL(new Blob([ndjsonOf(props.drawn!)], { type: 'application/x-ndjson' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = 'history.ndjson';
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 1_000);
}
</script>

<template>
  <section class="kit-part" aria-labelledby="check-bring">
    <h2 id="check-bring" class="kit-h"
      >Your own history <small>NDJSON, or Jepsen’s JSON or EDN, as <code>dsys check</code> reads them</small></h2
    >
    <div
      class="check-bring"
      :class="{ over }"
      @dragover.prevent="over = true"
      @dragleave="over = false"
      @drop.prevent="openFile($event.dataTransfer?.files[0])"
    >
      <label
        >Paste it, or drop a file here
        <textarea
          v-model="text"
          rows="4"
          @paste="takeLongPaste($event, openPasted)"
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
          placeholder='{"process":1,"type":"invoke","f":"write","value":3}
{"process":1,"type":"ok","f":"write","value":3}'
        ></textarea>
      </label>
      <p class="check-buttons">
        <button type="button" class="kit-button" :disabled="text.trim() === ''" @click="emit('open', text)"
          >Check it</button
        >
        <label class="kit-button check-file"><input type="file" @change="onFile" /><span>Choose a file</span></label>
        <button v-if="drawn" type="button" class="kit-button" @click="save">Save this one as ndjson</button>
        <CopyButton v-if="drawn" :text="() => ndjsonOf(drawn!)" label="Copy this one as ndjson" />
        <span class="check-unchecked" role="status">{{
          isUnchecked ? 'The verdict above is not about this text. Press “Check it”.' : ''
        }}</span>
      </p>
    </div>
  </section>
</template>
