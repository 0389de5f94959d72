<script setup lang="ts">
/** The start of a name's hash. The bits that select a register are boxed, and the zeros after them are underlined. */
import { computed } from 'vue';
import { hashBits } from './visitors.ts';

const SHOWN_BITS = 18;
const props = defineProps<{ name: string; indexBits?: number }>();
const parts = computed(() => {
  const bits = hashBits(props.name).slice(0, SHOWN_BITS);
  const index = bits.slice(0, props.indexBits ?? 0);
  const [, zeros, rest] = /^(0*)(.*)$/.exec(bits.slice(index.length))!;
  return { index, zeros, rest };
});
</script>

<template>
  <div class="hash">
    <span class="widget-line">{{ name }}</span>
    <span class="bits"
      ><span v-if="parts.index" class="index">{{ parts.index }}</span><b>{{ parts.zeros }}</b>{{ parts.rest }}…</span
    >
  </div>
</template>

<style scoped>
.hash {
  display: grid;
  grid-template-columns: minmax(0, 8rem) auto;
  justify-content: start;
  gap: 0.5rem;
  line-height: 1.6rem;
}

.bits {
  font-family: var(--font-code);
  white-space: nowrap;
}

.index {
  margin-right: 0.2rem;
  border: 1px solid var(--line-strong);
  border-radius: 3px;
  padding-inline: 0.15rem;
}

b {
  box-shadow: inset 0 -2px var(--role-moved);
  background: var(--role-moved-soft);
}
</style>
