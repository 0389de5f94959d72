<script setup lang="ts" generic="T extends string | number">
/** A choice among a few values, on one line with its label. */
import { useId } from 'vue';
import { number } from '../kit/format.ts';

defineProps<{ label: string; values: readonly T[] }>();
const chosen = defineModel<T>({ required: true });
const name = useId();
</script>

<template>
  <div class="kit-choices widget-choices" role="radiogroup" :aria-label="label">
    <span aria-hidden="true">{{ label }}</span>
    <!-- biome-ignore format: wrapping would change the rendered spaces -->
    <label v-for="value in values" :key="value"><input v-model="chosen" type="radio" :name="name" :value="value" />{{ typeof value === 'number' ? number(value) : value }}</label>
  </div>
</template>
