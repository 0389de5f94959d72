<script setup lang="ts">
/** Marks a stage of the lab that has passed. */
import { labStage, useSolved } from './progress.ts';

const props = defineProps<{ stage: number }>();
const hasPassed = useSolved(labStage(props.stage));
</script>

<template>
  <b v-if="hasPassed" class="course-passed">✓ Passed</b>
</template>

<style scoped>
.course-passed {
  color: var(--role-holds);
}
</style>
