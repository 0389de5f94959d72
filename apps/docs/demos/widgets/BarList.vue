<script setup lang="ts">
/** Horizontal bars on a common scale. A bar's `excess` continues it with stripes. */
import { computed } from 'vue';

const props = defineProps<{
  label: string;
  bars: readonly { name: string; value: number; text: string; excess?: number; isMarked?: boolean }[];
}>();
const longest = computed(() => Math.max(...props.bars.map(({ value, excess = 0 }) => value + excess)) || 1);
const widthOf = (value = 0) => ({ width: `${(100 * value) / longest.value}%` });
</script>

<template>
  <p class="kit-quiet">{{ label }}</p>
  <div>
    <div v-for="(bar, i) in bars" :key="i" class="bar" :class="{ marked: bar.isMarked }">
      <span class="widget-line">{{ bar.name }}</span>
      <span class="track"><i :style="widthOf(bar.value)" /><i class="excess" :style="widthOf(bar.excess)" /></span>
      <span class="widget-line">{{ bar.text }}</span>
    </div>
  </div>
</template>

<style scoped>
.bar {
  display: grid;
  grid-template-columns: 5.2rem minmax(0, 1fr) 4.6rem;
  align-items: center;
  gap: 0.5rem;
  font-size: 0.9rem;
  font-variant-numeric: tabular-nums;
  line-height: 1.5rem;
  text-align: right;
}

.marked {
  background: var(--role-action-soft);
  font-weight: 700;
}

.track {
  display: flex;
  border-left: 1px solid var(--line-strong);
  height: 0.9rem;
}

i {
  background: var(--role-action);
  transition: width 0.2s;
}

.excess {
  background: repeating-linear-gradient(135deg, var(--role-moved) 0 2px, var(--role-moved-soft) 2px 5px);
}
</style>
