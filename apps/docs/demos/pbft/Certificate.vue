<script setup lang="ts">
/** Votes of one kind at one receiver, with a cell per replica. An in-flight vote is a button that delivers it. */
import { type InFlightMessage, initialOf } from './messages.ts';
import type { Cell, Row } from './vote-table.ts';

const props = defineProps<{
  row: Row;
  to: string;
  needs: number;
  flying: readonly InFlightMessage[];
  /** The seats of several rows have their names below the last one. */
  hasNames: boolean;
}>();
const emit = defineEmits<{ deliver: [message: InFlightMessage] }>();

const isFlying = (message: InFlightMessage | null): boolean =>
  message !== null &&
  props.flying.some(
    ({ kind, from, to, says }) =>
      kind === message.kind && from === message.from && to === message.to && says === message.says,
  );

/** A buyer, or the number of a view. */
const shortOf = ({ received, message }: Cell): string =>
  message?.kind === 'NEW-VIEW'
    ? 'new'
    : message?.kind === 'SUSPECT'
      ? '?'
      : (received ?? message?.says ?? '').replace('view ', '');
const meaningOf = (from: string, { received, message }: Cell): string =>
  message === null
    ? `${from}: ${received ?? 'nothing'}`
    : `Deliver ${message.kind} from ${from} to ${props.to}: ${message.says}`;
</script>

<template>
  <div class="pbft-row" :class="{ done: row.done }" role="group" :aria-label="`${row.title} at ${to}`">
    <p>{{ row.title }} <span>{{ row.done ? `✓ ${row.done}` : `${row.have} of ${needs}` }}</span></p>
    <div class="pbft-seats">
      <span v-for="{ from, cells } in row.seats" :key="from" class="pbft-seat">
        <button
          v-for="(cell, i) in cells"
          :key="i"
          type="button"
          :class="[
            'pbft-vote',
            shortOf(cell).toLowerCase(),
            { heard: cell.received, coming: cell.message, flying: isFlying(cell.message) },
          ]"
          :aria-disabled="cell.message === null"
          :tabindex="cell.message === null ? -1 : 0"
          :aria-label="meaningOf(from, cell)"
          @click="cell.message && emit('deliver', cell.message)"
        >
          {{ shortOf(cell) }}
        </button>
      </span>
    </div>
    <div v-if="hasNames" class="pbft-names" aria-hidden="true">
      <span v-for="{ from } in row.seats" :key="from">{{ initialOf(from) }}</span>
    </div>
  </div>
</template>
