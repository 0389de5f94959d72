<script setup lang="ts">
/** One frame of the transfer: a sequence diagram, the state of both shards, and the deadline. */
import { computed } from 'vue';
import './shards.css';
import { type Frame, type Row, rowsOf, TIMEOUT_MS } from './story.ts';

const props = defineProps<{ frame: Frame }>();

/** The position of each lifeline, as a percentage of the width. */
const X = { 'shard 0': 14, caller: 50, 'shard 1': 86 };

const rows = computed(() => rowsOf(props.frame));
const description = computed(() =>
  rows.value.map(({ from, to, label }) => `${from}${to ? ` to ${to}` : ''}: ${label}`).join('; '),
);

function layoutOf({ from, to }: Row) {
  if (to === undefined) return { class: 'shards-event', style: { left: `${X[from]}%` } };
  return {
    class: ['shards-message', { leftward: X[to] < X[from], recovery: from !== 'caller' }],
    style: { left: `${Math.min(X[from], X[to])}%`, width: `${Math.abs(X[to] - X[from])}%` },
  };
}

const remainingMs = computed(() => Math.max(0, (props.frame.deadlineMs ?? 0) - props.frame.nowMs));
const deadline = computed(() => {
  if (props.frame.deadlineMs === null) return 'none';
  return remainingMs.value > 0 ? `in ${(remainingMs.value / 1_000).toFixed(1)} s` : 'reached';
});
</script>

<template>
  <div class="shards-picture">
    <div class="shards-sequence" role="img" :aria-label="`Messages and events: ${description || 'none'}`">
      <b v-for="(x, party) in X" :key="party" :style="{ left: `${x}%` }">{{ party }}</b>
      <div v-for="row in rows" :key="row.label" v-bind="layoutOf(row)"><span>{{ row.label }}</span></div>
    </div>
    <div class="shards-state">
      <div class="shards-shard" role="group" aria-label="Shard 0">
        <p><b>Shard 0</b> <small>participant</small></p>
        <p class="shards-balance">ada: <b v-if="frame.ada !== null">{{ frame.ada }}</b><i v-else>read waits</i></p>
        <p :class="{ locked: frame.isLocked }">Lock: <b>{{ frame.isLocked ? 'on ada' : 'none' }}</b></p>
      </div>
      <div class="shards-shard" role="group" aria-label="Shard 1">
        <p><b>Shard 1</b> <small>home</small></p>
        <p class="shards-balance">bob: <b>{{ frame.bob }}</b></p>
        <p :class="{ committed: frame.decision === 'commit' }">Decision: <b>{{ frame.decision }}</b></p>
      </div>
      <p>Deadline: <b>{{ deadline }}</b></p>
      <span
        class="shards-deadline"
        aria-hidden="true"
        :style="{ '--remaining': `${(100 * remainingMs) / TIMEOUT_MS}%` }"
      />
    </div>
  </div>
</template>
