<script setup lang="ts">
/** Takes a list of keys or an access log, pasted or from a file, and describes the list in use. Nothing leaves the page. */
import { ref, useId } from 'vue';
import { readText } from './file-text.ts';
import { counted } from './format.ts';
import { type Field, type KeySet, keysOf } from './keys.ts';
import { takeLongPaste } from './paste.ts';

const props = defineProps<{
  heading: string;
  /** The list in use. */
  list: { readonly title: string; readonly keySet: KeySet } | null;
}>();
const emit = defineEmits<{
  use: [text: string, title: string];
  field: [field: Field];
}>();

/** A larger file would block the page before it could show an error. */
const MAX_FILE_BYTES = 64 * 2 ** 20;
const FIELDS: Readonly<Record<Field, string>> = { path: 'Path', client: 'Client', line: 'Whole line' };
const headingId = useId();
const text = ref('');
const errorMessage = ref('');
const over = ref(false);

function refuse(message: string): void {
  errorMessage.value = props.list === null ? message : `${message} The list above stays in use.`;
}

function use(content: string, title = 'Your list'): void {
  try {
    keysOf(content);
  } catch (error) {
    return refuse((error as Error).message);
  }
  errorMessage.value = '';
  text.value = '';
  emit('use', content, title);
}

async function read(file: File | undefined): Promise<void> {
  over.value = false;
  if (file === undefined) return;
  if (file.size > MAX_FILE_BYTES) return refuse(`${file.name} is larger than 64 MiB; take a part of it.`);
  await readText(file).then(
    (content) => use(content, file.name),
    (error: Error) => refuse(error.message),
  );
}

function onFile({ target }: Event): void {
  const input = target as HTMLInputElement;
  void read(input.files?.[0]);
  input.value = '';
}

defineExpose({ use });
</script>

<template>
  <section
    class="kit-part kit-key-list"
    :aria-labelledby="headingId"
    :class="{ over }"
    @dragover.prevent="over = true"
    @dragleave="over = false"
    @drop.prevent="read($event.dataTransfer?.files[0])"
  >
    <h2 :id="headingId" class="kit-h" tabindex="-1">{{ heading }}</h2>
    <p data-keys role="status">
      <template v-if="list">
        {{ list.title }}: {{ counted(list.keySet.lines, 'line') }},
        {{ counted(list.keySet.keys.length, 'distinct key') }}. {{ list.keySet.note }}
      </template>
    </p>
    <fieldset v-if="list && list.keySet.fields.length > 1" class="kit-choices">
      <legend>The key of a line is its</legend>
      <label v-for="field in list.keySet.fields" :key="field">
        <input
          type="radio"
          name="field"
          :value="field"
          :checked="list.keySet.field === field"
          @change="emit('field', field)"
        />
        <span>{{ FIELDS[field] }}</span>
      </label>
    </fieldset>
    <slot />
    <p>Use your own keys: one per line, or an access log. The data stays in this page.</p>
    <label
      >Paste a list <textarea v-model="text" rows="3" spellcheck="false" @paste="takeLongPaste($event, use)" /></label
    >
    <p class="kit-key-list-row">
      <button type="button" class="kit-button" :disabled="text.trim() === ''" @click="use(text)">Use this list</button>
      <label class="kit-button kit-file"
        ><input type="file" class="visually-hidden" @change="onFile" />Choose a file</label
      >
      <span class="kit-quiet">or drop one here</span>
    </p>
    <p v-if="errorMessage" class="kit-error" role="alert">{{ errorMessage }}</p>
  </section>
</template>
