<script setup lang="ts">
/** The four replicas with their ledgers, and below them whether these agree. */
import { computed } from 'vue';
import Certificate from './Certificate.vue';
import { type InFlightMessage, ledgerOf, primaryIn, stateIn } from './messages.ts';
import { type Action, differenceIn, hasClient, hasTimers, honestIn, nextRound, type State, timersIn } from './state.ts';
import { BUYERS, REPLICAS } from './system.ts';
import Traitor from './Traitor.vue';
import { repliesTo, rowsOf } from './vote-table.ts';

const props = defineProps<{
  state: State;
  /** The event that is about to happen, while the demo plays. */
  coming: Action | null;
}>();
const emit = defineEmits<{ act: [action: Action] }>();

const flying = computed((): readonly InFlightMessage[] => {
  if (props.coming?.type === 'round') return nextRound(props.state);
  return props.coming?.type === 'deliver' ? [props.coming] : [];
});
const deliver = ({ kind, from, to, says }: InFlightMessage): void =>
  emit('act', { type: 'deliver', kind, from, to, says });

/** The length of a full bar. The timeout doubles with consecutive view changes. */
const LONGEST_MS = 2_600;
const timers = computed(() => {
  const now = props.state.net.now / 1_000;
  const all = timersIn(props.state);
  const passing = props.coming?.type === 'time' ? Math.min(...all.values()) - now : 0;
  return new Map([...all].map(([id, at]) => [id, Math.max(0, at - now - passing)]));
});
const cards = computed(() =>
  REPLICAS.map((id) => {
    const { net } = props.state;
    const isHonest = honestIn(props.state).includes(id);
    const { view, isActive } = stateIn(net, id);
    const role = isHonest
      ? isActive && primaryIn(view) === id
        ? 'primary'
        : ''
      : props.state.scene === 'silent'
        ? 'silent'
        : 'traitor';
    return { id, isHonest, role, ledger: [0, 1].map((i) => ledgerOf(net, id)[i] ?? '') };
  }),
);
const isBroken = computed(() => differenceIn(props.state) !== null);
const isEmpty = computed(() => honestIn(props.state).every((id) => ledgerOf(props.state.net, id).length === 0));

const buyer = computed(() => props.state.asked.at(-1) ?? BUYERS[0]);
</script>

<template>
  <div class="pbft-picture">
    <section
      v-for="{ id, isHonest, role, ledger } in cards"
      :key="id"
      :class="['pbft-card', { traitor: !isHonest }]"
      :aria-label="`Replica ${id}`"
    >
      <h2>{{ id }} <small>{{ role }}</small></h2>
      <template v-if="isHonest">
        <ol class="pbft-ledger" :aria-label="`Ledger of ${id}`">
          <li v-for="(buyer, i) in ledger" :key="i" :class="buyer.toLowerCase()"
            ><small>{{ i + 1 }}</small> {{ buyer || '–' }}</li
          >
        </ol>
        <div v-if="hasTimers(state)" class="pbft-row pbft-timer" :class="{ running: coming?.type === 'time' }">
          <p>TIMER <span>{{ timers.has(id) ? `${(timers.get(id)! / 1_000).toFixed(1)} s left` : 'off' }}</span></p>
          <i><i :style="{ width: `${Math.min(100, (100 * (timers.get(id) ?? 0)) / LONGEST_MS)}%` }" /></i>
        </div>
        <Certificate
          v-for="(row, i) in rowsOf(state, id)"
          :key="row.title"
          :row="row"
          :to="id"
          :needs="3"
          :flying="flying"
          :has-names="i === (hasTimers(state) ? 2 : 1)"
          @deliver="deliver"
        />
      </template>
      <Traitor v-else :state="state" :id="id" />
    </section>
    <section v-if="hasClient(state)" class="pbft-card pbft-client" :aria-label="`The client ${buyer}`">
      <h2>{{ buyer }} <small>wants the house</small></h2>
      <Certificate
        :row="repliesTo(state, buyer)"
        :to="buyer"
        :needs="2"
        :flying="flying"
        has-names
        @deliver="deliver"
      />
    </section>
    <p :class="['pbft-verdict', { empty: isEmpty, broken: isBroken }]">
      <span aria-hidden="true">{{ isBroken ? '✗' : isEmpty ? '○' : '✓' }}</span>
      {{
        isBroken
          ? 'Two honest ledgers differ.'
          : isEmpty
            ? 'All honest ledgers are empty.'
            : 'No two honest ledgers differ.'
      }}
    </p>
  </div>
</template>
