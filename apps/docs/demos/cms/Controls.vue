<script setup lang="ts">
import { computed, ref } from 'vue';
import { bytes, number } from '../kit/format.ts';
import KeyInput from '../kit/KeyInput.vue';
import { type CmsRun, FIELD_TITLES } from './demo.ts';
import { ALL_LINES, DEPTHS, FIELDS, UPDATES, WIDTHS } from './state.ts';

const props = defineProps<{ run: CmsRun }>();
const emit = defineEmits<{ list: [text: string] }>();
const state = computed(() => props.run.state.value);
const left = computed(() => ALL_LINES - state.value.lines);
const text = ref('');
const ready = computed(() => text.value.trim() !== '');
function ask(): void {
  if (!ready.value) return;
  props.run.act({ type: 'ask', key: text.value.trim() });
  if (props.run.errorMessage.value === '') text.value = '';
}
</script>

<template>
  <div class="cms-controls">
    <div role="group" aria-label="The log" class="cms-read">
      <span><strong>{{ number(state.lines) }}</strong> of {{ number(ALL_LINES) }} requests read</span>
      <button
        v-for="lines in [100, 1000]"
        :key="lines"
        type="button"
        class="kit-button small"
        :disabled="left < lines"
        @click="run.act({ type: 'read', lines })"
        >+ {{ number(lines) }}</button
      >
      <button
        type="button"
        class="kit-button small"
        :disabled="left === 0"
        @click="run.act({ type: 'read', lines: left })"
        >All</button
      >
    </div>
    <fieldset class="kit-choices">
      <legend>Columns <span class="kit-quiet">{{ bytes(4 * state.width * state.depth) }} in all</span></legend>
      <label v-for="width in WIDTHS" :key="width"
        ><input
          type="radio"
          name="cms-width"
          :checked="width === state.width"
          @change="run.act({ type: 'shape', width, depth: state.depth })"
        />{{ number(width) }}</label
      >
    </fieldset>
    <fieldset class="kit-choices">
      <legend>Rows</legend>
      <label v-for="depth in DEPTHS" :key="depth"
        ><input
          type="radio"
          name="cms-depth"
          :checked="depth === state.depth"
          @change="run.act({ type: 'shape', width: state.width, depth })"
        />{{ depth }}</label
      >
    </fieldset>
    <div class="cms-pair">
      <fieldset class="kit-choices">
        <legend>Update</legend>
        <label v-for="update in UPDATES" :key="update"
          ><input
            type="radio"
            name="cms-update"
            :checked="update === state.update"
            @change="run.act({ type: 'update', update })"
          />{{ update }}</label
        >
      </fieldset>
      <fieldset class="kit-choices">
        <legend>Counted field</legend>
        <label v-for="field in FIELDS" :key="field"
          ><input
            type="radio"
            name="cms-field"
            :checked="field === state.field"
            @change="run.act({ type: 'field', field })"
          />{{ FIELD_TITLES[field] }}</label
        >
      </fieldset>
    </div>
    <form class="cms-ask" @submit.prevent="ask">
      <label
        >Estimate the count of
        <KeyInput v-model="text" placeholder="/admin" @list="emit('list', $event)" /></label
      >
      <button type="submit" class="kit-button" :disabled="!ready">Ask</button>
    </form>
    <slot />
  </div>
</template>
