<script setup lang="ts">
/** Whether a history is linearizable, and why. */
import type { Model, Verdict } from '@dsys/check';
import { verdictSentence } from '@dsys/drawing';
import type { ProcessName } from './results.ts';

defineProps<{ verdict: Verdict; model: Model<unknown>; nameOf: ProcessName }>();
const MARKS = { ok: '✓', illegal: '✕', unknown: '?' };
const TITLES = { ok: 'Linearizable.', illegal: 'Not linearizable.', unknown: 'Undecided.' };
</script>

<template>
  <p class="check-verdict" :class="verdict.verdict" aria-live="off">
    <span aria-hidden="true">{{ MARKS[verdict.verdict] }}</span>
    <strong>{{ TITLES[verdict.verdict] }}</strong>
    {{ verdictSentence(verdict, model, nameOf) }}
  </p>
</template>
