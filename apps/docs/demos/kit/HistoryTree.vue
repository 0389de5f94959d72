<script setup lang="ts" generic="A, S">
/** The history as rows of events: the current branch, with the other branches below it. */
import { computed, nextTick, ref, watch } from 'vue';
import { branches, type History, pathTo, START } from './history.ts';

const props = defineProps<{ history: History<A>; label: (action: A) => string }>();
const emit = defineEmits<{ go: [step: number] }>();

const rows = computed(() => branches(props.history));
const onPath = computed(() => new Set(pathTo(props.history)));
const depth = (step: number): number => pathTo(props.history, step).length;
const text = (step: number): string => props.label(props.history.steps[step]!.action);

const box = ref<HTMLElement>();
/** Keep the current step visible without scrolling the page. */
watch(
  () => props.history.at,
  async () => {
    await nextTick();
    const step = box.value?.querySelector('[aria-current]')?.getBoundingClientRect();
    if (box.value === undefined || step === undefined) return;
    const { left, right, top, bottom } = box.value.getBoundingClientRect();
    box.value.scrollLeft += Math.min(0, step.left - left) + Math.max(0, step.right - right);
    box.value.scrollTop += Math.min(0, step.top - top) + Math.max(0, step.bottom - bottom);
  },
);
</script>

<template>
  <div ref="box" class="kit-history">
    <ol
      v-for="(row, r) in rows"
      :key="r"
      :aria-label="r === 0 ? 'This line of events' : `Branch after event ${depth(row.from)}`"
    >
      <li v-if="r === 0">
        <button
          type="button"
          class="kit-step"
          :aria-current="history.at === START ? 'step' : undefined"
          @click="emit('go', START)"
        >
          Start
        </button>
      </li>
      <li v-else class="kit-fork">
        <span aria-hidden="true">↳</span> after {{ row.from === START ? 'the start' : depth(row.from) }}
      </li>
      <li v-for="step in row.steps" :key="step">
        <button
          type="button"
          class="kit-step"
          :class="{ past: onPath.has(step) }"
          :aria-current="history.at === step ? 'step' : undefined"
          @click="emit('go', step)"
        >
          <span class="kit-step-n">{{ depth(step) }}</span> {{ text(step) }}
        </button>
      </li>
    </ol>
  </div>
</template>
