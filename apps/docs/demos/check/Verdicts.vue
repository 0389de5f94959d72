<script setup lang="ts">
/** The verdicts on the history, the strongest first. */
import type { Line } from './results.ts';

defineProps<{ lines: readonly Line[] }>();
const mark = ({ holds }: Line): string => (holds === null ? '–' : holds ? '✓' : '✕');
const word = ({ holds }: Line): string => (holds === null ? 'not judged' : holds ? 'holds' : 'broken');
</script>

<template>
  <dl class="check-verdicts">
    <div v-for="line in lines" :key="line.id" :data-holds="line.holds" :data-verdict="line.id">
      <dt><span aria-hidden="true">{{ mark(line) }}</span> {{ line.name }} <small>{{ word(line) }}</small></dt>
      <dd>{{ line.sentence }}</dd>
    </div>
  </dl>
</template>
