<script setup lang="ts">
/** The page-views demo: choose a protocol, send views, crash members, and compare the estimates with the true counts. */
import source from '@dsys/examples/services/page-views/analytics.ts?raw';
import { computed, onBeforeUnmount, ref, shallowRef, watch } from 'vue';
import { number } from '../kit/format.js';
import { BATCH_VIEWS, Pipeline } from './pipeline.js';
import { PROTOCOLS } from './protocols.js';
import './page-views.css';

const FRAME_MS = 40;
const definition = source.slice(source.indexOf('export const')).trimEnd();

const name = ref<keyof typeof PROTOCOLS>('Raft');
const protocol = computed(() => PROTOCOLS[name.value]);
let pipeline = new Pipeline(protocol.value);
const view = shallowRef(pipeline.view());

function act(action: (current: Pipeline) => void): void {
  action(pipeline);
  view.value = pipeline.view();
}

function reset(): void {
  pipeline = new Pipeline(protocol.value);
  view.value = pipeline.view();
}

function errorOf({ estimate, exact }: { estimate: number; exact: number }): string {
  if (!view.value.isCurrent || exact === 0) return '–';
  return estimate === exact ? '0' : `${estimate > exact ? '+' : '−'}${number(Math.abs(estimate - exact))}`;
}

const timer = setInterval(async () => {
  if (pipeline.isActive) await pipeline.tick();
  // A task can also end between two ticks, for example if a protocol fails to load.
  const next = pipeline.view();
  if (JSON.stringify(next) !== JSON.stringify(view.value)) view.value = next;
}, FRAME_MS);
onBeforeUnmount(() => clearInterval(timer));
watch(name, reset);
</script>

<template>
  <section class="kit views" aria-label="Demo">
    <div class="kit-now">
      <div class="kit-status">
        <div class="kit-choices" role="radiogroup" aria-label="Protocol">
          <label v-for="(_, value) in PROTOCOLS" :key="value"><input v-model="name" type="radio" name="views-protocol" :value="value" />{{ value }}</label>
        </div>
      </div>
      <div class="kit-now-text"><p class="kit-sentence" role="status">{{ view.sentence }}</p></div>
      <div class="kit-time">
        <button type="button" class="kit-button primary" :disabled="!view.isStarted" @click="act((it) => it.send())">Send {{ number(BATCH_VIEWS) }} views</button>
        <button type="button" class="kit-button" @click="reset">Reset</button>
      </div>
    </div>
    <div class="kit-two">
      <div class="views-stages">
        <h2 class="kit-h">1. Collectors <small>A hash ring routes each view by its page.</small></h2>
        <ul class="views-nodes">
          <li v-for="{ id, waiting, merged } in view.collectors" :key="id" :class="{ holding: waiting > 0 }">
            <b>{{ id }}</b>
            <span>{{ number(waiting) }} waiting</span>
            <span>{{ number(merged) }} merged</span>
          </li>
        </ul>
        <h2 class="kit-h">2. {{ name }} members <small>Each has a copy of the merged sketches.</small></h2>
        <ul class="views-nodes">
          <li v-for="{ id, state, isLeader } in view.members" :key="id" :class="[state, { leader: isLeader }]">
            <b>{{ id }}</b>
            <span>{{ isLeader ? protocol.leaderTitle : state }}</span>
            <button type="button" class="kit-button small" :disabled="!view.isStarted" :aria-label="`${state === 'down' ? 'Restart' : 'Crash'} ${id}`" @click="act((it) => it.toggle(id))">{{ state === 'down' ? 'Restart' : 'Crash' }}</button>
          </li>
        </ul>
        <h2 class="kit-h">3. Report <small>{{ view.isCurrent ? 'It has all views.' : 'It lacks the waiting views.' }}</small></h2>
        <table class="kit-table">
          <thead>
            <tr><th scope="col">Figure</th><th v-for="title in ['Estimate', 'True', 'Error']" :key="title" scope="col" class="figure">{{ title }}</th></tr>
          </thead>
          <tbody>
            <tr v-for="row in view.rows" :key="row.label">
              <th scope="row">{{ row.label }} <span class="kit-quiet">{{ row.sketch }}</span></th>
              <td class="figure">{{ number(row.estimate) }}</td>
              <td class="figure">{{ number(row.exact) }}</td>
              <td class="figure">{{ errorOf(row) }}</td>
            </tr>
          </tbody>
        </table>
      </div>
      <div class="kit-code views-stages">
        <h2 class="kit-h">The protocol</h2>
        <pre tabindex="0"><code>{{ protocol.code }}</code></pre>
        <h2 class="kit-h">The definition <small>It is the same on all three.</small></h2>
        <pre tabindex="0" class="views-source"><code>{{ definition }}</code></pre>
      </div>
    </div>
  </section>
</template>
