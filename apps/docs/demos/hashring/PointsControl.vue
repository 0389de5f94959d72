<script setup lang="ts">
import { computed } from 'vue';
import { number } from '../kit/format.ts';
import type { HashRingRun } from './demo.ts';
import { POINT_STEPS, refusal } from './state.ts';

const props = defineProps<{ run: HashRingRun }>();
const state = computed(() => props.run.state.value);
const reason = computed(() => refusal(state.value, { type: 'points', pointsPerNode: 1 }));
</script>

<template>
  <fieldset class="kit-choices" :disabled="reason !== undefined">
    <legend
      >Virtual nodes per node <span class="kit-quiet">(points on the ring; the package’s default is 512)</span></legend
    >
    <label v-for="points in POINT_STEPS" :key="points">
      <input
        type="radio"
        name="points"
        :value="points"
        :checked="state.pointsPerNode === points"
        @change="run.act({ type: 'points', pointsPerNode: points })"
      />
      <span>{{ number(points) }}</span>
    </label>
    <p v-if="reason" class="kit-quiet">{{ reason }}</p>
  </fieldset>
</template>
