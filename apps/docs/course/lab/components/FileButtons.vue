<script setup lang="ts">
/** Saves the reader's code as a file, or replaces it with a file or with our solution to the previous stage. */
import { ref } from 'vue';
import { readText } from '../../../demos/kit/file-text.ts';
import type { Stage } from '../model.ts';

const props = defineProps<{ stage: Stage; code: string; canRestore: boolean }>();
const emit = defineEmits<{ replace: [code: string]; restore: [] }>();

const MAX_FILE_BYTES = 200_000;
const SOLUTIONS = import.meta.glob<string>('../solutions/stage-[1-3].js', { query: '?raw', import: 'default' });

const input = ref<HTMLInputElement>();
const status = ref('');

function saveFile(): void {
  const href = URL.createObjectURL(new Blob([props.code], { type: 'text/javascript' }));
  Object.assign(document.createElement('a'), { href, download: 'raft-node.js' }).click();
  URL.revokeObjectURL(href);
}

async function replaceWith(name: string, read: () => Promise<string>): Promise<void> {
  try {
    emit('replace', await read());
    status.value = `The editor now has ${name}.`;
  } catch (error) {
    status.value = `The code is unchanged. ${(error as Error).message}`;
  }
}

async function loadFile(): Promise<void> {
  const file = input.value!.files?.[0];
  if (file === undefined) return;
  await replaceWith(file.name, async () => {
    if (file.size > MAX_FILE_BYTES) throw new RangeError(`${file.name} is larger than ${MAX_FILE_BYTES / 1_000} kB.`);
    return readText(file);
  });
  // Choosing the same file again must load it again.
  input.value!.value = '';
}

function loadSolution(): void {
  const stage = props.stage - 1;
  void replaceWith(`our solution to stage ${stage}`, SOLUTIONS[`../solutions/stage-${stage}.js`]!);
}

function restore(): void {
  emit('restore');
  status.value = 'The editor has your earlier code. Press the button again for the next version.';
}
</script>

<template>
  <div class="lab-files">
    <button type="button" class="kit-button small" @click="saveFile">Save file</button>
    <button type="button" class="kit-button small" @click="input!.click()">Load file</button>
    <input ref="input" type="file" accept=".js,.mjs,.txt" hidden @change="loadFile" />
    <button v-if="stage > 1" type="button" class="kit-button small" @click="loadSolution"
      >Start from our stage {{ stage - 1 }}</button
    >
    <button v-if="canRestore" type="button" class="kit-button small" @click="restore">Restore earlier code</button>
    <span class="run-status" role="status">{{ status }}</span>
  </div>
</template>
