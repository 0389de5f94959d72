<script setup lang="ts" generic="A, S">
/**
 * Shows the goal that the user has chosen, or else the first one that is not reached in any variant. Once all goals are
 * reached, it shows the slot.
 */
import { computed } from 'vue';
import type { Goal } from './run.ts';
import type { RunInPage } from './use-run.ts';

const props = defineProps<{ goals: readonly Goal<A, S>[]; run: RunInPage<unknown, A, S> }>();

const done = computed(() => [...props.run.earlierGoals.value, ...props.run.reached.value.keys().map(({ id }) => id)]);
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
