<script setup lang="ts">
/** Messages and round trips per decision, compared with Raft. The protocols run on demand. */
import { shallowRef } from 'vue';
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import { counted } from '../kit/format.ts';
import type { Cost } from './cost.ts';

defineProps<{ arrived: number }>();

const costs = shallowRef<readonly Cost[]>([]);

async function count(event: Event): Promise<void> {
  if (!(event.target as HTMLDetailsElement).open || costs.value.length > 0) return;
  costs.value = (await import('./cost.ts')).costs();
}
</script>

<template>
  <CollapsibleSection title="Cost of a decision" note="compared with Raft" @toggle="count">
    <p
      >{{ arrived === 0 ? 'No message has' : counted(arrived, 'message has', 'messages have') }} arrived in your run.</p
    >
    <p>With three nodes that each propose, vote and learn, until the client has a response:</p>
    <table class="kit-table paxos-costs">
      <thead>
        <tr
          ><th scope="col">decided by</th><th scope="col">round trips</th><th scope="col">messages</th></tr
        >
      </thead>
      <tbody>
        <tr v-for="{ way, roundTrips, messages } in costs" :key="way">
          <th scope="row">{{ way }}</th><td>{{ roundTrips }}</td><td>{{ messages }}</td>
        </tr>
      </tbody>
    </table>
    <p class="kit-quiet">
      Counted just now, by running <code>@dsys/paxos</code> and <code>@dsys/raft</code> in this page. Raft elects a
      leader once, which commits a no-op, and then saves a round trip per entry.
    </p>
  </CollapsibleSection>
</template>
