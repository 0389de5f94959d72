<script setup lang="ts">
/** The messages of the last event as text, one line per round. It also replaces the animation for reduced motion. */
import './replicas.css';
import type { Round } from './rounds.ts';

defineProps<{ rounds: readonly Round<unknown>[] }>();
</script>

<template>
  <ol v-if="rounds.length > 0" class="replicas-rounds">
    <li v-for="({ flights }, i) in rounds" :key="i">
      <!-- biome-ignore format: wrapping would change the rendered spaces -->
      <span v-for="({ from, to, label, isLost }, k) in flights" :key="k" :class="{ broken: isLost }">
        {{ from }} <span aria-hidden="true">→</span><span class="visually-hidden">to</span> {{ to }} <b>{{ label }}</b>{{ isLost ? ' (lost)' : '' }}
      </span>
    </li>
  </ol>
  <p v-else class="kit-quiet">None.</p>
</template>
