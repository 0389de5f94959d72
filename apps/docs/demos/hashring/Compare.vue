<script setup lang="ts">
/** The last time a node came, went or changed its weight, played in three ways side by side. */
import { computed } from 'vue';
import { number } from '../kit/format.ts';
import { pathTo } from '../kit/history.ts';
import KeyField from '../kit/KeyField.vue';
import { type Contender, contenders, lastChange } from './compare.ts';
import type { HashRingRun } from './demo.ts';
import { count, percent } from './narration.ts';
import { MAX_CELLS, type Measure } from './report.ts';

const props = defineProps<{ run: HashRingRun; measure: Measure }>();
const change = computed(() => lastChange(props.run.history.value, props.run.stateAt));
const list = computed<Contender[]>(() => (change.value ? contenders(change.value, props.measure) : []));
const isSample = computed(() => props.measure.keySet.keys.length > MAX_CELLS);
const event = computed(() => (change.value ? pathTo(props.run.history.value, change.value.step).length : 0));
</script>

<template>
  <section class="kit-part" aria-labelledby="ring-compare">
    <h2 id="ring-compare" class="kit-h">The same change, three ways</h2>
    <p v-if="!change">
      Add, remove or reweight a node to compare the same change on a ring with one virtual node per node, and on
      <code>hash % n</code>.
    </p>
    <template v-else>
      <p class="ring-change">Event {{ event }}: {{ change.what }}.</p>
      <div class="ring-cards">
        <article
          v-for="{ name, title, rule, marked, movement, successor, note } in list"
          :key="name"
          class="ring-card"
          :data-contender="name"
        >
          <h3>{{ title }} <small>{{ rule }}</small></h3>
          <KeyField
            :marked="marked"
            :columns="60"
            :label="`${title}: ${number(movement.moved)} of ${number(movement.total)} moved`"
          />
          <p class="ring-card-big">
            <strong>{{ percent(movement.share) }}</strong> moved
            <span class="kit-quiet">{{ percent(movement.required) }} had to</span>
          </p>
          <ul>
            <li :class="movement.needless > 0 ? 'broken' : 'holds'">
              <span aria-hidden="true">{{ movement.needless > 0 ? '✕' : '✓' }}</span>
              {{
                movement.needless > 0
                  ? `${count(movement.needless, change.after.unit)} moved between nodes that did not change`
                  : 'nothing moved between the others'
              }}
            </li>
            <li v-if="successor">{{ successor }}</li>
            <li v-if="note" class="kit-quiet">{{ note }}</li>
          </ul>
        </article>
      </div>
      <p class="kit-quiet"
        >Each square is a key: full where it moved, a dot where it stayed{{
          isSample ? `; the first ${number(MAX_CELLS)} keys` : ''
        }}.</p
      >
    </template>
  </section>
</template>
