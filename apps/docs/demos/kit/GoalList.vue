<script setup lang="ts" generic="A, S">
import { computed } from 'vue';
import CollapsibleSection from './CollapsibleSection.vue';
import { pathTo } from './history.ts';
import type { Goal } from './run.ts';
import type { RunInPage } from './use-run.ts';

/** Lists the goals and marks those reached on any branch, or in an earlier run. */
const props = defineProps<{ goals: readonly Goal<A, S>[]; run: RunInPage<unknown, A, S>; isFolded?: boolean }>();

const LOADED = 'The solution is loaded. Press Play.';

const reached = computed(() => props.run.reached.value);
const isReached = (goal: Goal<A, S>): boolean =>
  reached.value.has(goal) || props.run.earlierGoals.value.includes(goal.id);
const note = computed(() => `${props.goals.filter(isReached).length} of ${props.goals.length} reached`);
const eventOf = (goal: Goal<A, S>): number => pathTo(props.run.history.value, reached.value.get(goal)).length;
</script>

<template>
  <CollapsibleSection title="Goals" :note="note" :is-open="!isFolded">
    <ul class="kit-goals">
      <li v-for="goal in goals" :key="goal.id" :class="{ reached: isReached(goal) }" :data-goal="goal.id">
        <span class="kit-mark" aria-hidden="true">{{ isReached(goal) ? '✓' : '○' }}</span>
        <!-- biome-ignore format: wrapping would change the rendered spaces -->
        <p v-if="reached.has(goal)">{{ goal.title }} <strong>Reached by event {{ eventOf(goal) }}.</strong>{{ goal === run.loadedGoal.value ? ` ${LOADED}` : '' }}</p>
        <div v-else>
          <details>
            <summary
              >{{ goal.title }} <strong v-if="isReached(goal)">Reached earlier.</strong> <span>Hint</span></summary
            >
            {{ goal.hint }}
            <button v-if="goal.solution" type="button" class="kit-button" @click="run.choose(goal)"
              >Show a solution<span class="visually-hidden">: {{ goal.title }}</span></button
            >
          </details>
          <p v-if="goal === run.loadedGoal.value" class="kit-try">{{ LOADED }}</p>
          <p v-if="run.tries.value.has(goal)" class="kit-try">{{ run.tries.value.get(goal) }}</p>
        </div>
      </li>
    </ul>
  </CollapsibleSection>
</template>
