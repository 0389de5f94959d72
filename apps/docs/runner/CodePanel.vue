<script setup lang="ts">
/** The editor as a component, for exercises and the playground. The slot is the highlighted original code. */
import { onBeforeUnmount, onMounted, ref, shallowRef } from 'vue';
import { type DraftHistory, Editor } from './editor.ts';

const props = defineProps<{
  id: string;
  linkFields: Record<string, string>;
  isAlwaysOpen?: boolean;
  draftHistory?: DraftHistory;
}>();
const emit = defineEmits<{ run: []; reset: []; change: [code: string] }>();
const bar = ref<HTMLElement>();
const editor = shallowRef<Editor>();
defineExpose({ editor });

function editClickedLine({ target, currentTarget, clientY }: MouseEvent): void {
  if ((target as Element).closest('a, button') || !getSelection()?.isCollapsed) return;
  const lines = [...(currentTarget as Element).querySelectorAll('.line')];
  void editor.value!.edit(Math.max(1, lines.filter((line) => line.getBoundingClientRect().top <= clientY).length));
}

onMounted(() => {
  editor.value = new Editor({
    id: props.id,
    bar: bar.value!,
    isAlwaysOpen: props.isAlwaysOpen,
    draftHistory: props.draftHistory,
    program: () => ({ blocks: [editor.value!.code], fields: props.linkFields }),
    onRun: () => emit('run'),
    onReset: () => emit('reset'),
    onChange: (code) => emit('change', code),
  });
  emit('change', editor.value.code);
});
onBeforeUnmount(() => editor.value?.dispose());
</script>

<template>
  <div class="code-panel">
    <div class="code-panel-original" @click="editClickedLine"><slot /></div>
    <div ref="bar" class="code-panel-bar">
      <slot name="buttons" />
      <button type="button" class="kit-button small" data-action="edit" @click="editor?.editOrReset()">Edit</button>
      <span class="run-status" aria-live="polite" />
    </div>
  </div>
</template>
