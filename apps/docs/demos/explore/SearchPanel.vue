<script setup lang="ts">
/** The states that can follow: counted, by depth, with the shortest way to a broken invariant. */
import type { PlainWords } from '@dsys/examples/testing/two-phase-commit/plain.js';
import { describeInvariant } from '@dsys/sim';
import { computed, onBeforeUnmount, ref, shallowRef, watch } from 'vue';
import { counted, number } from '../kit/format.ts';
import { pathTo, START } from '../kit/history.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { cutLinks } from '../player/acts.ts';
import type { SceneOptions, Stage } from '../player/scene.ts';
import type { Found, Wanted } from './search.ts';
import type { FromWorker } from './search.worker.ts';

const props = defineProps<{ run: RunInPage<SceneOptions, string, Stage<PlainWords>>; choices: number }>();

const found = shallowRef<Found | null>(null);
const failure = ref('');
/** Where the search began; null when none did. */
const searchStart = shallowRef<{
  readonly step: number;
  readonly depth: number;
  readonly variant: string;
  readonly at: number;
} | null>(null);
const isStopped = ref(false);
const perSecond = ref(0);
let worker: Worker | null = null;

const isRunning = computed(
  () => searchStart.value !== null && !isStopped.value && failure.value === '' && found.value?.isDone !== true,
);
const depth = computed(() => pathTo(props.run.history.value).length);

/** States that the reader has been in, on any branch. A search cuts no links, so those where some are cut are none of its. */
const visited = computed(() => {
  const worlds = [START, ...props.run.history.value.steps.keys()].map((step) => props.run.stateAt(step).world);
  return new Set(worlds.filter((world) => cutLinks(world).length === 0).map((world) => world.fingerprint())).size;
});

function search(step: number): void {
  const { history, options } = props.run;
  const actions = pathTo(history.value, step).map((each) => history.value.steps[each]!.action);
  found.value = null;
  failure.value = '';
  isStopped.value = false;
  searchStart.value = { step, depth: actions.length, variant: options.value.variant, at: performance.now() };
  worker ??= startWorker();
  worker.postMessage({ variant: options.value.variant, actions } satisfies Wanted);
}

function startWorker(): Worker {
  const started = new Worker(new URL('./search.worker.ts', import.meta.url), { type: 'module' });
  started.onmessage = ({ data }: MessageEvent<FromWorker>) => {
    if (!isRunning.value) return;
    if ('failure' in data) failure.value = data.failure;
    else {
      found.value = data.found;
      perSecond.value = (data.found.states / Math.max(1, performance.now() - searchStart.value!.at)) * 1_000;
    }
  };
  started.onerror = ({ message }) => {
    failure.value = message || 'the worker could not be started';
  };
  return started;
}

function stop(): void {
  worker?.postMessage(null);
  isStopped.value = true;
}

/** Plays the way that was found as a branch of the run. */
function playFoundTrace(): void {
  const path = found.value?.violation?.path ?? [];
  props.run.goTo(searchStart.value!.step);
  for (const action of path) props.run.act(action);
}

function discardSearch(): void {
  stop();
  searchStart.value = null;
  found.value = null;
  failure.value = '';
}

// Another variant is another space, and what was found is not of it.
watch(
  () => props.run.options.value.variant,
  () => {
    if (searchStart.value?.variant !== props.run.options.value.variant) discardSearch();
  },
);
// A search starts from a step of the history, which Reset discards.
watch(props.run.resetCount, discardSearch);
onBeforeUnmount(() => worker?.terminate());

const max = computed(() => Math.max(1, ...(found.value?.levels ?? [])));
const place = computed(() =>
  searchStart.value?.depth === 0 ? 'from the start' : `from event ${searchStart.value?.depth}`,
);
const here = computed(() => (searchStart.value === null ? -1 : depth.value - searchStart.value.depth));

const verdict = computed(() => {
  const now = found.value;
  if (failure.value !== '') return `The search failed: ${failure.value}`;
  if (now === null)
    return searchStart.value === null
      ? 'The model checker tries every order of events, with up to one crash, and one timeout per node.'
      : 'Searching …';
  const states = `${counted(now.states, 'state')} found`;
  if (now.violation !== null)
    return `Violated: ${describeInvariant(now.violation.invariant)}. The shortest path ${place.value} takes ${counted(now.violation.path.length, 'event')}; ${states}.`;
  if (now.isComplete)
    return `${capital(place.value)} ${counted(now.states, 'state')} can be reached, in at most ${counted(now.levels.length - 1, 'event')}. In every one of them the invariant holds.`;
  if (now.isDone) return `${states}, and there are more: too many for a page.`;
  const rest = `${number(now.waiting)} still to be looked at, ${number(Number(perSecond.value.toPrecision(2)))} a second`;
  return isStopped.value
    ? `Stopped: ${states}, ${number(now.waiting)} still to be looked at. The result is inconclusive.`
    : `${states}, ${rest}.`;
});
const capital = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);
</script>

<template>
  <section class="explore-panel" aria-label="Model checker">
    <p class="explore-buttons">
      <button type="button" class="kit-button primary" :disabled="isRunning" @click="search(START)"
        >Explore all states</button
      >
      <button
        type="button"
        class="kit-button"
        :disabled="isRunning || depth === 0"
        @click="search(run.history.value.at)"
        >From here</button
      >
      <button type="button" class="kit-button" :disabled="!isRunning" @click="stop">Stop</button>
      <button v-if="found?.violation" type="button" class="kit-button primary" @click="playFoundTrace"
        >Load the counterexample</button
      >
    </p>
    <p class="explore-verdict" :class="{ broken: found?.violation, holds: found?.isComplete }" role="status">{{
      verdict
    }}</p>
    <!-- biome-ignore format: wrapping would change the rendered spaces -->
    <p class="kit-quiet">
      In the current state, <strong>{{ counted(choices, 'event') }}</strong> can come next. You are {{ counted(depth, 'event') }} from the start, and have visited
      {{ counted(visited, 'state') }}{{ found?.isComplete && searchStart?.depth === 0 ? ` of ${number(found.states)}` : '' }}.
    </p>
    <details v-if="found">
      <summary>States by depth, and coverage</summary>
      <div class="kit-scroll" tabindex="0" role="group" aria-label="New states by depth">
        <table class="kit-table explore-levels">
          <thead
            ><tr
              ><th>Events</th><th class="figure">New states</th
              ><th><span class="visually-hidden">as a bar</span></th></tr
            ></thead
          >
          <tbody>
            <tr v-for="(count, level) in found.levels" :key="level" :class="{ shown: level === here }">
              <td>{{ level }}<span v-if="level === here"> (you)</span></td>
              <td class="figure">{{ number(count) }}</td>
              <td><div class="explore-bar" :style="{ width: `${(100 * count) / max}%` }" /></td>
            </tr>
          </tbody>
        </table>
      </div>
      <p v-if="Object.keys(found.sometimes).length > 0" class="kit-quiet">
        Coverage:
        <template v-for="(count, what, i) in found.sometimes" :key="what"
          >{{ i > 0 ? '; ' : '' }}{{ what }} in {{ counted(count, 'state') }}</template
        >.
      </p>
    </details>
  </section>
</template>
