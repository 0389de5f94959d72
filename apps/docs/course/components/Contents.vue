<script setup lang="ts">
/** The list of exercises, with the reader's progress. */
import { computed, shallowRef } from 'vue';
import { isRepeatedClick } from '../../demos/kit/click.ts';
import { data as exercises } from '../exercises.data.ts';
import { labStage, useSolved } from './progress.ts';
import './course.css';

const tasks = new Map(
  [...exercises.map(({ name }) => name), ...[1, 2, 3, 4].map(labStage)].map((name) => [name, useSolved(name)]),
);
const solved = computed(() => [...tasks.keys()].filter((name) => tasks.get(name)!.value));
const solvedExercises = computed(() => exercises.filter(({ name }) => solved.value.includes(name)).length);
const cleared = shallowRef<readonly string[]>([]);

function clearOrUndo(event: MouseEvent): void {
  if (isRepeatedClick(event)) return;
  const restored = cleared.value;
  cleared.value = restored.length > 0 ? [] : solved.value;
  for (const name of cleared.value) tasks.get(name)!.value = false;
  for (const name of restored) tasks.get(name)!.value = true;
}
</script>

<template>
  <ol class="course-contents">
    <li v-for="{ name, title, description } in exercises" :key="name">
      <a :href="`./${name}.html`">{{ title }}</a>
      <b v-if="solved.includes(name)" class="passed">✓ Solved</b>
      <div>{{ description }}</div>
    </li>
  </ol>
  <p class="course-progress">
    <span role="status">You have solved {{ solvedExercises }} of {{ exercises.length }}.</span>
    <button v-if="solved.length + cleared.length > 0" type="button" class="kit-button small" @click="clearOrUndo">{{
      cleared.length > 0 ? 'Undo' : 'Clear progress'
    }}</button>
  </p>
</template>
