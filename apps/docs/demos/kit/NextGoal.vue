<script setup lang="ts" generic="A, S">
/**
 * Shows the goal that the user has chosen, or else the first one that is not reached in any variant. Once all goals are
 * reached, it shows the slot.
 */
import { computed, ref, watch } from 'vue';
import { pathTo } from './history.ts';
import type { Goal } from './run.ts';
import type { RunInPage } from './use-run.ts';

const props = defineProps<{ goals: readonly Goal<A, S>[]; run: RunInPage<unknown, A, S> }>();

const done = ref<readonly string[]>([]);
watch(props.run.earlierGoals, (ids) => (done.value = [...new Set([...done.value, ...ids])]), { immediate: true });
/** A loaded solution counts once the user has stepped to its end. */
watch(
  props.run.history,
  (history) => {
    const path = pathTo(history);
    const reached = [...props.run.reached.value].filter(([, step]) => path.includes(step)).map(([{ id }]) => id);
    if (reached.some((id) => !done.value.includes(id))) done.value = [...new Set([...done.value, ...reached])];
  },
  { immediate: true },
);
const next = computed(() => props.run.chosenGoal.value ?? props.goals.find(({ id }) => !done.value.includes(id)));

function show({ solution }: Goal<A, S>): void {
  const { options, actions } = solution!();
  props.run.load(options, actions);
}
</script>

<template>
  <section class="kit-next" aria-labelledby="kit-next">
    <h2 id="kit-next" class="kit-h">{{
      next ? `Goal ${goals.indexOf(next) + 1} of ${goals.length}` : 'All goals reached'
    }}</h2>
    <template v-if="next">
      <p><b>{{ next.title }}</b> {{ next.hint }}</p>
      <button v-if="done.includes(next.id)" type="button" class="kit-button" @click="run.chosenGoal.value = null"
        >Reached. Next goal</button
      >
      <button v-else type="button" class="kit-button" @click="show(next)">Show a solution</button>
    </template>
    <p v-else><slot /></p>
  </section>
</template>
