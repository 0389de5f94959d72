<script setup lang="ts">
/** The unsafe protocol of the Simple Paxos guide. The reader delivers the proposals in any order. */
import { computed, ref } from 'vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import './paxos.css';

const BALLOTS = { red: 1, blue: 2 } as const;
type Value = keyof typeof BALLOTS;
const VALUES: readonly Value[] = ['red', 'blue'];
const ACCEPTORS = ['a1', 'a2', 'a3'];
const INTRO = 'Red has ballot 1, and blue has ballot 2. Two votes choose a value. Can you have both chosen?';

const votes = ref<{ acceptor: string; value: Value }[]>([]);
const event = ref(INTRO);
const votesOf = (id: string): Value[] =>
  votes.value.filter(({ acceptor }) => acceptor === id).map(({ value }) => value);
const verdict = computed(() => {
  const chosen = VALUES.filter((value) => votes.value.filter((vote) => vote.value === value).length >= 2);
  if (chosen.length === 2) return 'Both values are chosen, because the blue proposer never asked for earlier votes.';
  return chosen.length === 1 ? `A majority has chosen ${chosen[0]}.` : '';
});

function deliver(acceptor: string, value: Value): void {
  const latest = votesOf(acceptor).at(-1);
  if (latest !== undefined && BALLOTS[latest] >= BALLOTS[value]) {
    event.value = `${acceptor} has already voted in ballot ${BALLOTS[latest]}.`;
    return;
  }
  votes.value.push({ acceptor, value });
  event.value = `${acceptor} accepts ${value}.`;
}

function reset(): void {
  votes.value = [];
  event.value = INTRO;
}
</script>

<template>
  <WidgetFrame :status="`${event} ${verdict}`">
    <div class="widget-cells" style="--count: 3; --cell-height: 4rem;">
      <span
        v-for="id in ACCEPTORS"
        :key="id"
        :class="{ filled: votesOf(id).length > 0 }"
        :style="{ '--colour': `var(--paxos-${votesOf(id).at(-1)})` }"
      >
        <b>{{ id }}</b> {{ votesOf(id).join(', then ') || 'no vote' }}
      </span>
    </div>
    <div v-for="value in VALUES" :key="value" class="paxos-deliveries">
      <button
        v-for="id in ACCEPTORS"
        :key="id"
        type="button"
        class="kit-button"
        :aria-label="`Send ${value} to ${id}`"
        @click="deliver(id, value)"
        >Send {{ value }}</button
      >
    </div>
    <template #controls><button type="button" class="kit-button" @click="reset">Reset</button></template>
  </WidgetFrame>
</template>
