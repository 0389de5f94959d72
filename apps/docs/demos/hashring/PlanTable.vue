<script setup lang="ts">
/** The migration plan for the last event: source, destination, amount and ranges. */
import { diff } from '@dsys/hashring';
import { computed, ref, watch } from 'vue';
import { counted, fixed } from '../kit/format.ts';
import type { HashRingRun } from './demo.ts';
import { percent } from './narration.ts';
import type { Measure } from './report.ts';
import { ringOf } from './rings.ts';
import { strategyOf } from './strategies.ts';

const props = defineProps<{ run: HashRingRun; measure: Measure }>();
const FIRST = 8;
const all = ref(false);
const state = computed(() => props.run.state.value);
const before = computed(() => props.run.before.value);
const lacking = computed(() =>
  [before.value, state.value]
    .map(({ strategy }) => strategyOf(strategy))
    .find(({ capabilities }) => !capabilities.ranges),
);
const plan = computed(() =>
  lacking.value || props.run.action.value === undefined ? undefined : diff(ringOf(before.value), ringOf(state.value)),
);
watch(plan, () => (all.value = false));

const senders = computed(() => [...new Set(plan.value?.matrix.map(({ from }) => from))].sort(inOrder));
const recipients = computed(() => [...new Set(plan.value?.matrix.map(({ to }) => to))].sort(inOrder));
const share = (from: string, to: string): number | undefined =>
  plan.value?.matrix.find((flow) => flow.from === from && flow.to === to)?.share;
const ranges = computed(() => plan.value?.ranges.slice(0, all.value ? 400 : FIRST) ?? []);
const hex = (position: number): string => position.toString(16).padStart(8, '0');

function inOrder(a: string, b: string): number {
  const nodes = [...before.value.nodes, ...state.value.nodes];
  const slot = (id: string): number => nodes.find((node) => node.id === id)?.slot ?? 0;
  return slot(a) - slot(b);
}

function download(): void {
  const url = URL.createObjectURL(new Blob([`${JSON.stringify(plan.value)}\n`], { type: 'application/json' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = 'ring-plan.json';
  link.click();
  URL.revokeObjectURL(url);
}
</script>

<template>
  <section class="kit-part" aria-labelledby="ring-plan">
    <h2 id="ring-plan" class="kit-h">The migration plan</h2>
    <p v-if="lacking"
      >{{ lacking.title }} has no migration plan, because its nodes own no ranges. Every key must be looked up.</p
    >
    <p v-else-if="!plan">After an event this table lists the ranges that move, with their old and new owners.</p>
    <p v-else-if="plan.ranges.length === 0">Nothing has to move.</p>
    <template v-else>
      <p>
        {{ percent(plan.moved) }} of all positions move, in {{ counted(plan.ranges.length, 'range') }}.
        <button type="button" class="kit-button" @click="download">Save it as JSON</button>
      </p>
      <div class="kit-two ring-pair">
        <div class="kit-scroll" tabindex="0" role="region" aria-label="Share that moves between each pair of nodes">
          <table class="kit-table ring-plan">
            <thead>
              <tr
                ><th scope="col">From, to</th
                ><th v-for="to in recipients" :key="to" scope="col" class="figure">{{ to }}</th></tr
              >
            </thead>
            <tbody>
              <tr v-for="from in senders" :key="from">
                <th scope="row">{{ from }}</th>
                <td v-for="to in recipients" :key="to" class="figure">{{
                  share(from, to) === undefined ? '–' : percent(share(from, to)!)
                }}</td>
              </tr>
            </tbody>
          </table>
        </div>
        <div class="kit-scroll" tabindex="0" role="region" aria-label="Ranges that move">
          <table class="kit-table ring-plan">
            <thead>
              <tr
                ><th scope="col">Positions</th><th scope="col" class="figure">Share</th><th scope="col">From</th
                ><th scope="col">To</th></tr
              >
            </thead>
            <tbody>
              <tr v-for="{ start, end, from, to } in ranges" :key="start">
                <td><code>{{ hex(start) }} … {{ hex(end - 1) }}</code></td>
                <td class="figure">{{ fixed(((end - start) / 2 ** 32) * 100, 2) }} %</td>
                <td>{{ from.join(', ') }}</td>
                <td>{{ to.join(', ') }}</td>
              </tr>
            </tbody>
          </table>
          <button
            v-if="plan.ranges.length > FIRST"
            type="button"
            class="kit-button"
            :aria-expanded="all"
            @click="all = !all"
          >
            {{
              all
                ? `Only the first ${FIRST}`
                : plan.ranges.length > 400
                  ? 'The first 400'
                  : `All ${counted(plan.ranges.length, 'range')}`
            }}
          </button>
        </div>
      </div>
    </template>
  </section>
</template>
