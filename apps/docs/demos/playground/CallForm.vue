<script setup lang="ts">
/** One command or query, with a field for its arguments. */
import type { Operation } from './model.ts';

defineProps<{ operation: Operation }>();
defineEmits<{ call: [] }>();
const args = defineModel<string>({ required: true });
</script>

<template>
  <form class="play-call" @submit.prevent="$emit('call')">
    <button
      class="kit-button small primary"
      :aria-label="`${operation.isQuery ? 'Query' : 'Call'} ${operation.name}`"
      >{{
        operation.isQuery ? 'Query' : 'Call'
      }}</button
    >
    <span>{{ operation.name }}(</span>
    <input
      v-if="operation.parameters || args"
      v-model="args"
      type="text"
      :placeholder="operation.parameters"
      :required="/^[^=.]+?(,|$)/.test(operation.parameters)"
      :size="Math.max(4, (args || operation.parameters).length)"
      :aria-label="`Arguments of ${operation.name}`"
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
    />
    <span>)</span>
  </form>
</template>
