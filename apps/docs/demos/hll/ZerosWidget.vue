<script setup lang="ts">
/** The longest run of leading zeros, as a first guess at the number of distinct names. */
import { computed, ref } from 'vue';
import { counted, number } from '../kit/format.ts';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import HashBits from './HashBits.vue';
import { runsOf } from './visitors.ts';

const INITIAL_NAMES = ['kim', 'bob', 'eve'];

const name = ref('zoe');
const names = ref(INITIAL_NAMES);
const runs = computed(() => runsOf(names.value));
const status = computed(() => {
  const { zeros } = runs.value[0]!;
  return `After ${counted(names.value.length, 'visit')}, the longest run is ${counted(zeros, 'zero')}, which suggests ${counted(2 ** zeros, 'visitor')}. The true number is ${number(runs.value.length)}.`;
});

function add(added: readonly string[]): void {
  names.value = [...names.value, ...added];
}

const addOthers = (): void => add(Array.from({ length: 100 }, (_, i) => `user:${names.value.length + i}`));
</script>

<template>
  <WidgetFrame :status="status">
    <div>
      <p class="kit-quiet">The longest runs so far</p>
      <HashBits v-for="run in runs.slice(0, INITIAL_NAMES.length)" :key="run.name" :name="run.name" />
    </div>
    <div>
      <p class="kit-quiet">The hash of your name</p>
      <HashBits :name="name" />
    </div>
    <template #controls>
      <TextField v-model="name" label="Name" :max-length="40" @enter="add([name])" />
      <button type="button" class="kit-button primary" @click="add([name])">Add</button>
      <button type="button" class="kit-button" @click="addOthers">Add 100 others</button>
      <button type="button" class="kit-button" @click="names = INITIAL_NAMES">Reset</button>
    </template>
  </WidgetFrame>
</template>
