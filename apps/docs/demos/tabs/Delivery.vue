<script setup lang="ts">
/** A sender's queue and its connection, and a table that compares each result of `send` with the outcome. */
import { computed, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import { codeOf } from './code.ts';
import { deliveryDemo, outcomeOf, QUEUE_FRAMES } from './delivery.ts';
import './delivery.css';

const MAX_ROWS = 7;
const MARKS = { arrived: '✓', waiting: '…', refused: '⊘', lost: '×' };

const run = useRun(shallowRef(deliveryDemo));
const { state } = run;
const rows = computed(() =>
  state.value.results
    .map((result, i) => ({ frame: i + 1, result, outcome: outcomeOf(state.value, i + 1) }))
    .slice(-MAX_ROWS),
);

/** The front of the queue is on the right, next to the connection. */
const slotX = (place: number): number => 112 - 34 * place;
const boxes = computed(() => [
  ...state.value.received.slice(-3).map((frame, i, shown) => ({ frame, x: 232 + 34 * (shown.length - 1 - i) })),
  ...state.value.waiting.map((frame, i) => ({ frame, x: slotX(i) })),
]);
const description = computed(() => {
  const { isConnected, waiting, received } = state.value;
  return `The connection is ${isConnected ? 'up' : 'cut'}. Queued at A: ${waiting.join(', ') || 'nothing'}. Received by B: ${received.join(', ') || 'nothing'}.`;
});
</script>

<template>
  <DemoFrame :demo="deliveryDemo" :run="run" :code="codeOf(state)">
    <div class="delivery">
      <div>
        <svg viewBox="0 0 340 96" role="img" :aria-label="description">
          <rect class="node" x="1" y="1" width="150" height="94" rx="7" />
          <text class="name" x="76" y="22">Node A</text>
          <text x="76" y="84">queue</text>
          <rect
            v-for="place in QUEUE_FRAMES"
            :key="place"
            class="slot"
            :x="slotX(place - 1)"
            y="35"
            width="30"
            height="30"
            rx="4"
          />
          <path v-if="state.isConnected" d="M151 50h70m-8-6 8 6-8 6" />
          <path v-else class="cut" d="M151 50h22m28 0h22M181 44l12 12m0-12-12 12" />
          <text x="187" y="34">{{ state.isConnected ? 'connected' : 'cut' }}</text>
          <rect class="node" x="223" y="1" width="116" height="94" rx="7" />
          <text class="name" x="281" y="22">Node B</text>
          <text x="281" y="84">received {{ state.received.length }} of {{ state.results.length }}</text>
          <g v-for="{ frame, x } in boxes" :key="frame" class="frame" :style="{ transform: `translate(${x}px, 35px)` }">
            <rect width="30" height="30" rx="4" />
            <text x="15" y="20">{{ frame }}</text>
          </g>
        </svg>
        <div class="delivery-actions" role="group" aria-label="Actions">
          <button type="button" class="kit-button primary" @click="run.act('send')">Send a frame</button>
          <button type="button" class="kit-button" @click="run.act('deliver')">Deliver a frame</button>
          <button type="button" class="kit-button" @click="run.act(state.isConnected ? 'cut' : 'reconnect')">{{
            state.isConnected ? 'Cut the connection' : 'Reconnect'
          }}</button>
        </div>
      </div>
      <table aria-label="The latest frames">
        <thead>
          <tr
            ><th scope="col">Frame</th><th scope="col"><code>send</code> returned</th><th scope="col">Outcome</th></tr
          >
        </thead>
        <tbody>
          <tr v-if="rows.length === 0"
            ><td colspan="3">No frame has been sent.</td></tr
          >
          <tr v-for="{ frame, result, outcome } in rows" :key="frame">
            <td>{{ frame }}</td>
            <td><code>{{ result }}</code></td>
            <td :class="outcome"><span aria-hidden="true">{{ MARKS[outcome] }}</span> {{ outcome }}</td>
          </tr>
        </tbody>
      </table>
    </div>
    <GoalList :goals="deliveryDemo.goals" :run="run" />
  </DemoFrame>
</template>
