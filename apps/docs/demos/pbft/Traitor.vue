<script setup lang="ts">
/** A traitor has no ledger worth a look: its place shows what it has signed, and whether that convicts it. */
import { type Statement, verifyEquivocation } from '@dsys/pbft';
import { verifyClaim } from '@dsys/pbft/keys';
import { computed } from 'vue';
import { CLUSTER, type State } from './state.ts';
import { BUYERS, buyerOf } from './system.ts';

const props = defineProps<{ state: State; id: string }>();

const accusation = computed(() => props.state.accusations.find(({ replica }) => replica === props.id) ?? null);
/** With the package's own function, and the public keys alone. */
const isProven = computed(
  () => accusation.value !== null && verifyEquivocation(CLUSTER, accusation.value, verifyClaim),
);

const KINDS: Partial<Record<Statement['type'], string>> = {
  prePrepare: 'PRE-PREPARE',
  prepare: 'PREPARE',
  commit: 'COMMIT',
};
const signed = computed(() =>
  (accusation.value?.statements ?? []).map((statement) => ({
    kind: KINDS[statement.type] ?? 'VIEW-CHANGE',
    says: 'digest' in statement ? buyerOf(statement.digest) : '–',
    signature: Array.from(statement.signature.slice(0, 4), (byte) => byte.toString(16).padStart(2, '0')).join(''),
  })),
);
</script>

<template>
  <p v-if="state.scene === 'silent'" class="pbft-lies"
    >Receives everything and sends nothing. Silence is not provable misbehaviour.</p
  >
  <template v-else-if="isProven">
    <p class="pbft-lies"><strong>Caught.</strong> It has signed both:</p>
    <ul class="pbft-proof">
      <li v-for="{ kind, says, signature } in signed" :key="signature" :class="says.toLowerCase()"
        ><b>{{ says }}</b> {{ kind }} <code>{{ signature }}…</code></li
      >
    </ul>
    <p class="pbft-lies">No honest replica does that.</p>
  </template>
  <template v-else>
    <p class="pbft-lies">Claims that entry 1 is</p>
    <ul class="pbft-proof">
      <li v-for="buyer in BUYERS" :key="buyer" :class="buyer.toLowerCase()"><b>{{ buyer }}</b></li>
    </ul>
    <p class="pbft-lies">You choose which claim each replica receives.</p>
  </template>
</template>
