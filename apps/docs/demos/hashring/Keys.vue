<script setup lang="ts">
/** Which keys are placed: the bundled log, or a list of the reader's own. */
import { computed } from 'vue';
import KeyList from '../kit/KeyList.vue';
import type { HashRingRun } from './demo.ts';
import type { Unit } from './report.ts';
import { KeySource } from './source.ts';

const props = defineProps<{ run: HashRingRun; source: KeySource }>();
const emit = defineEmits<{ use: [source: KeySource | undefined] }>();

const options = computed(() => props.run.options.value);
const UNITS: Readonly<Record<Unit, string>> = { keys: 'Each key once', lines: 'Every request' };
</script>

<template>
  <KeyList
    heading="Keys"
    :list="{ title: source.title, keySet: source.keySet(options.field) }"
    @use="(text, title) => emit('use', new KeySource(text, title, true))"
    @field="run.setOptions({ ...options, field: $event })"
  >
    <p v-if="source.own"
      ><button type="button" class="kit-button" @click="emit('use', undefined)">Back to the bundled log</button></p
    >
    <p v-else>It is synthetic: a seeded program generated it.</p>
    <fieldset class="kit-choices">
      <legend>Count</legend>
      <label v-for="(title, unit) in UNITS" :key="unit">
        <input
          type="radio"
          name="unit"
          :value="unit"
          :checked="options.unit === unit"
          @change="run.setOptions({ ...options, unit })"
        />
        <span>{{ title }}</span>
      </label>
    </fieldset>
  </KeyList>
</template>
