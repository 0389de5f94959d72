<script setup lang="ts">
/** Whether a history is linearizable, and why. */
import type { Model } from '@dsys/check';
import { verdictSentence } from '@dsys/drawing';
import type { ProcessName, Verdicts } from './results.ts';

defineProps<{ verdicts: Verdicts; model: Model<unknown>; nameOf: ProcessName }>();
const MARKS = { ok: '✓', illegal: '✕', unknown: '?' };
const TITLES = { ok: 'Linearizable.', illegal: 'Not linearizable.', unknown: 'Undecided.' };
</script>

<template>
  <p class="check-verdict" :class="verdicts.linear.verdict" aria-live="off">
    <span aria-hidden="true">{{ MARKS[verdicts.linear.verdict] }}</span>
    <strong>{{ TITLES[verdicts.linear.verdict] }}</strong>
    {{ verdictSentence(verdicts.linear, { history: verdicts.history, model, nameOf }) }}
    <template v-if="verdicts.linear.verdict === 'unknown'">
      For a longer search, run <code>dsys check</code> on its file, with a higher <code>--steps</code> if necessary.
    </template>
  </p>
</template>
