<script setup lang="ts">
/** Compares both stores' responses to the same requests, and shows the violated guarantees. */
import type { StoreRequest, StoreTrial } from '@dsys/theorems';
import { computed } from 'vue';
import { lostIn, shown } from './narration.ts';
import { isStale, linesOf, type State } from './state.ts';

const props = defineProps<{ state: State }>();

const PROPERTIES = { C: 'Consistency', A: 'Availability' };
const lines = computed(() => linesOf(props.state));
const lost = computed(() => [lostIn(props.state.quorum), lostIn(props.state.raft)]);

function cell(trial: StoreTrial, request: StoreRequest): { readonly isGood: boolean; readonly text: string } {
  const { f, value, outcome } = request;
  if (outcome !== 'answered') return { isGood: false, text: 'no answer' };
  if (f === 'write') return { isGood: true, text: 'confirmed' };
  const isWrong = isStale(trial, request);
  return { isGood: !isWrong, text: isWrong ? `${shown(value)}, stale` : shown(value) };
}
</script>

<template>
  <table class="kit-table cap-answers">
    <thead>
      <tr
        ><th scope="col">Client</th><th scope="col">Quorum store</th><th scope="col">Raft</th></tr
      >
    </thead>
    <tbody>
      <tr v-if="lines.length === 0"
        ><td colspan="3" class="kit-quiet">No requests yet.</td></tr
      >
      <template v-for="(line, i) in lines" :key="i">
        <tr v-if="line.type === 'request'">
          <th scope="row"
            >{{ line.quorum.node }} {{ line.quorum.f === 'write' ? `writes ${line.quorum.value}` : 'reads' }}</th
          >
          <td
            v-for="{ isGood, text } in [cell(state.quorum, line.quorum), cell(state.raft, line.raft)]"
            :class="isGood ? 'holds' : 'broken'"
          >
            <span aria-hidden="true">{{ isGood ? '✓' : '✗' }}</span> {{ text }}
          </td>
        </tr>
        <tr v-else class="cap-event"
          ><td colspan="3">{{ line.type === 'cut' ? `✂ ${line.node} is cut off` : 'the partition heals' }}</td></tr
        >
      </template>
    </tbody>
    <tfoot>
      <tr>
        <th scope="row">Lost so far</th>
        <td v-for="(letters, i) in lost" :key="i">
          <template v-if="letters.length === 0">–</template>
          <p v-for="{ letter, why } in letters" :key="letter"
            ><b>{{ PROPERTIES[letter] }}</b> <small>{{ why }}</small></p
          >
        </td>
      </tr>
    </tfoot>
  </table>
</template>
