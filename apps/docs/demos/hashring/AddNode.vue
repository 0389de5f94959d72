<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import type { HashRingRun } from './demo.ts';
import { type Action, freshId, isId, MAX_ID_LENGTH, refusal } from './state.ts';

const props = defineProps<{ run: HashRingRun }>();
const state = computed(() => props.run.state.value);
const id = ref('');
const weight = ref(1);
watch(state, () => (id.value = freshId(state.value)), { immediate: true });

const action = computed<Action>(() => ({ type: 'add', id: id.value.trim(), weight: weight.value }));
const reason = computed(() =>
  isId(id.value.trim()) ? refusal(state.value, action.value) : `A node’s name has 1 to ${MAX_ID_LENGTH} characters.`,
);

function add(): void {
  if (reason.value !== undefined) return;
  props.run.act(action.value);
  weight.value = 1;
}
</script>

<template>
  <form class="ring-add" @submit.prevent="add">
    <label
      >New node
      <input v-model="id" type="text" autocomplete="off" spellcheck="false" /></label
    >
    <label
      >weight
      <select v-model.number="weight">
        <option v-for="n in 4" :key="n" :value="n">{{ n }}</option>
      </select>
    </label>
    <button type="submit" class="kit-button primary" :disabled="reason !== undefined">Add it</button>
    <p v-if="reason" class="kit-quiet">{{ reason }}</p>
  </form>
</template>
