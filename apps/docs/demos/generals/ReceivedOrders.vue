<script setup lang="ts">
/** The messages that each loyal lieutenant has received, which are the only input to its decision. */
import { computed } from 'vue';
import { counted } from '../kit/format.ts';
import { messagesUntil, type OrderExecution, receivedBy } from './execution.ts';
import { isOver, roundsOf, type State } from './state.ts';

const props = defineProps<{ state: State; execution: OrderExecution }>();
const rounds = computed(() => Array.from({ length: roundsOf(props.state) }, (_, i) => i + 1));
const lieutenants = computed(() =>
  props.execution.decisions.flatMap((order, general) => (order === null || general === 0 ? [] : [general])),
);
</script>

<template>
  <div class="generals-received">
    <table class="kit-table">
      <caption
        >Orders received by the loyal lieutenants
        <span class="kit-quiet"
          >{{ messagesUntil(execution, state.round) }} of {{ counted(execution.said.length, 'message') }} sent</span
        ></caption
      >
      <thead
        ><tr
          ><th scope="col">General</th><th v-for="round in rounds" :key="round" scope="col">Round {{ round }}</th
          ><th scope="col">Decides</th></tr
        ></thead
      >
      <tbody>
        <tr v-for="general in lieutenants" :key="general">
          <th scope="row">{{ general }}</th>
          <td v-for="round in rounds" :key="round">{{
            round > state.round ? '–' : receivedBy(execution, general, round)
          }}</td>
          <td><strong>{{ isOver(state) ? execution.decisions[general] : '–' }}</strong></td>
        </tr>
      </tbody>
    </table>
  </div>
</template>
