<script setup lang="ts">
/** The timeline of each process, with a legend. The slot is placed beside each process's status. */
import type { LockEvent } from './cluster.ts';
import './lock.css';
import type { Id } from './processes.ts';
import { believedToken } from './story.ts';
import { lanesOf } from './timeline.ts';

const props = defineProps<{ events: readonly LockEvent[]; nowMs: number }>();

const MARKS = { accepted: '', rejected: '✗', corrupts: '!' };
const OUTCOMES = { accepted: 'accepted', rejected: 'rejected', corrupts: 'stale, but accepted' };

function statusOf(id: Id): string {
  const token = believedToken(props.events, id);
  const change = props.events.findLast(
    (event) => event.id === id && (event.type === 'paused' || event.type === 'resumed'),
  );
  if (change?.type === 'paused') return token === null ? 'paused' : `paused with token ${token}`;
  return token === null ? 'waiting' : `holds the lock, token ${token}`;
}
</script>

<template>
  <div
    v-for="({ id, spans, writes: marks }, i) in lanesOf(events, nowMs)"
    :key="id"
    class="lock-process"
    role="group"
    :aria-label="`Process ${id}`"
    :style="{ '--colour': `var(--node-${i})` }"
  >
    <p><b>{{ id }}</b> {{ statusOf(id) }}</p>
    <slot :id="id" />
    <div
      class="lock-lane"
      role="img"
      :aria-label="`Recent writes: ${marks.map(({ token, outcome }) => `token ${token} ${OUTCOMES[outcome]}`).join(', ') || 'none'}`"
    >
      <i
        v-for="({ kind, left, width }, j) in spans"
        :key="j"
        :class="kind"
        :style="{ left: `${left}%`, width: `${width}%` }"
      />
      <span
        v-for="({ left, token, outcome }, j) in marks"
        :key="j"
        :class="['lock-write', outcome]"
        :style="{ left: `${left}%` }"
        >{{ token }}{{ MARKS[outcome] }}</span
      >
    </div>
  </div>
  <ul class="kit-quiet lock-legend" aria-hidden="true">
    <li><i class="holds" /> believes it holds the lock</li>
    <li><i class="paused" /> paused</li>
    <li><span class="lock-write">2</span> write with its token</li>
  </ul>
</template>
