<script setup lang="ts">
/** The chapters of a tour. Each button goes to the start of its chapter. */
import type { Chapter } from './tour.ts';

defineProps<{ chapters: readonly Chapter[]; current: number | null }>();
const emit = defineEmits<{ go: [chapter: number] }>();
</script>

<template>
  <ol class="player-chapters" aria-label="Guided tour">
    <li v-for="({ title }, i) in chapters" :key="title">
      <button
        type="button"
        :class="{ past: current !== null && i < current }"
        :aria-current="i === current ? 'step' : undefined"
        @click="emit('go', i)"
      >
        <small aria-hidden="true">{{ i + 1 }}</small> {{ title }}
      </button>
    </li>
  </ol>
</template>
