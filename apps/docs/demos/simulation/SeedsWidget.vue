<script setup lang="ts">
/** Seeded simulations of two-phase commit, with and without a durability bug. Each press runs one seed. */
import { reactive, ref, watch } from 'vue';
import { counted } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { runSeed } from './run-seed.ts';

const SEEDS = 12;
const INTRO = 'Each seed gives different delays and crashes. Run a seed twice, and compare its trace hashes.';

const bug = ref('present');
const outcomes = reactive(new Map<number, 'passes' | 'fails'>());
const status = ref(INTRO);

function run(seed: number): void {
  const { violation, events, traceHash } = runSeed(seed, bug.value === 'present');
  const again = outcomes.has(seed) ? ' again' : '';
  outcomes.set(seed, violation === null ? 'passes' : 'fails');
  const cause = violation === null ? '' : ': a transaction is both committed and aborted';
  status.value = `Seed ${seed} ${outcomes.get(seed)}${again} after ${counted(events, 'event')}${cause}. Trace hash: ${traceHash.slice(0, 8)}.`;
}

function search(): void {
  for (let seed = 1; seed <= SEEDS; seed++) {
    run(seed);
    if (outcomes.get(seed) === 'fails') return;
  }
  status.value = `All ${SEEDS} seeds pass.`;
}

watch(bug, () => {
  outcomes.clear();
  status.value = INTRO;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div class="seeds">
      <button v-for="seed in SEEDS" :key="seed" type="button" class="kit-button" @click="run(seed)">
        Seed {{ seed }}
        <b v-if="outcomes.has(seed)" :class="outcomes.get(seed) === 'fails' ? 'broken' : 'holds'">{{
          outcomes.get(seed)
        }}</b>
      </button>
    </div>
    <template #controls>
      <button type="button" class="kit-button primary" @click="search">Find a failing seed</button>
      <RadioGroup v-model="bug" label="The bug is" :values="['present', 'fixed']" />
    </template>
  </WidgetFrame>
</template>

<style scoped>
.seeds {
  display: grid;
  grid-template: repeat(3, 3rem) / repeat(4, 1fr);
  gap: 0.3rem;
}

.seeds button {
  flex-direction: column;
  gap: 0;
  padding: 0;
}
</style>
