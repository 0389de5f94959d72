<script setup lang="ts">
/** The most frequent keys under both update rules, compared with the exact list. */
import { computed } from 'vue';
import { number } from '../kit/format.ts';
import { type CmsRun, FIELD_TITLES, figure } from './demo.ts';
import type { Report } from './report.ts';
import { UPDATES } from './state.ts';

const props = defineProps<{ run: CmsRun; report: Report }>();
const N = 10;
const state = computed(() => props.run.state.value);
const least = computed(() => props.report.exact(state.value)[N - 1]?.[1] ?? 0);
const exact = computed(() => props.report.exact(state.value).slice(0, N));
const lists = computed(() =>
  UPDATES.map((update) => {
    const entries = props.report.top(state.value, N, update);
    const right = entries.filter(({ exact: count }) => count >= least.value).length;
    return { update, entries, right, errors: props.report.errors(state.value, update) };
  }),
);
</script>

<template>
  <section class="kit-part" aria-labelledby="cms-top">
    <h2 id="cms-top" class="kit-h"
      >The ten most frequent {{ FIELD_TITLES[state.field] }} <small>by each rule, in the same memory</small></h2
    >
    <div class="cms-lists">
      <article>
        <h3>Exact <small>needs every {{ state.field === 'path' ? 'page' : 'address' }}</small></h3>
        <ol>
          <!-- biome-ignore format: wrapping would change the rendered spaces -->
          <li v-for="[key, count] in exact" :key="key"><button type="button" class="cms-key" @click="run.act({ type: 'ask', key })">{{ key }}</button> <span class="figure">{{ number(count) }}</span></li>
        </ol>
      </article>
      <article
        v-for="{ update, entries, right, errors } in lists"
        :key="update"
        :data-update="update"
        :class="{ current: update === state.update }"
      >
        <h3
          >{{ update === 'plain' ? 'Plain' : 'Conservative' }}
          <small>{{ right }} of {{ N }} right; {{ figure(errors.mean) }} too high on average</small></h3
        >
        <ol>
          <li v-for="{ key, estimate, exact: count } in entries" :key="key" :class="{ wrong: count < least }">
            <button type="button" class="cms-key" @click="run.act({ type: 'ask', key })">{{ key }}</button>
            <span class="figure"
              >{{ number(estimate) }} <small>{{ estimate === count ? 'right' : `+${number(estimate - count)}` }}</small
              ><span v-if="count < least" class="broken">
                ✕<span class="visually-hidden"> not among the ten</span></span
              ></span
            >
          </li>
        </ol>
      </article>
    </div>
    <p class="kit-quiet"
      >Press one to see its cells. Estimates are of all keys of the log; <code>TopK</code> keeps the candidates for
      you.</p
    >
  </section>
</template>
