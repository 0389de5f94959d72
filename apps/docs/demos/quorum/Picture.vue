<script setup lang="ts">
/** The nodes with their values and hints, and the messages in flight. */
import { computed } from 'vue';
import Network from '../replicas/Network.vue';
import { useRounds } from '../replicas/use-rounds.ts';
import Carts from './Carts.vue';
import { COORDINATOR, FALLBACK } from './cluster.ts';
import { type Action, CRASHABLE, isStale, type State } from './state.ts';

const props = defineProps<{ state: State; speed: number }>();
const emit = defineEmits<{ act: [action: Action] }>();

type Places = Readonly<Record<string, { x: number; y: number }>>;
const TRIANGLE: Places = { n1: { x: 50, y: 17 }, n2: { x: 19, y: 75 }, n3: { x: 81, y: 75 } };
const DIAMOND: Places = { n1: { x: 50, y: 12 }, n2: { x: 17.5, y: 50 }, n3: { x: 82.5, y: 50 }, n4: { x: 50, y: 87 } };

const hasFallback = computed(() => props.state.topic === 'handoff');
const places = computed(() => (hasFallback.value ? DIAMOND : TRIANGLE));
const links = computed(() => [
  ...CRASHABLE.map((id) => [COORDINATOR, id] as const),
  ...(hasFallback.value ? [COORDINATOR, ...CRASHABLE].map((id) => [FALLBACK, id] as const) : []),
]);

const { round, roundMs } = useRounds(
  () => props.state.cluster.rounds,
  () => props.speed,
);
const cards = computed(() => {
  const nodes = round.value?.nodes ?? props.state.cluster.nodes;
  return Object.entries(places.value).map(([id, { x, y }]) => {
    const node = nodes[id]!;
    const role = id === COORDINATOR ? 'coordinator' : id === FALLBACK ? 'fallback' : 'replica';
    const problem = node.isUp ? (isStale(nodes, id) ? 'stale' : null) : 'down';
    return {
      id,
      ...node,
      note: problem ?? (node.values.length > 1 ? `${node.values.length} siblings` : role),
      problem,
      style: { left: `${x}%`, top: `${y}%` },
    };
  });
});
</script>

<template>
  <Network
    :class="['quorum-picture', { tall: hasFallback }]"
    :places="places"
    :links="links"
    :flights="round?.flights"
    :round-ms="roundMs"
    :lost-at="() => 0.55"
  >
    <div
      v-for="{ id, isUp, values, hints, note, problem, style } in cards"
      :key="id"
      :class="['replicas-node quorum-node', problem, { coordinator: id === COORDINATOR }]"
      :style="style"
      role="group"
      :aria-label="`Node ${id}`"
    >
      <p><b>{{ id }}</b> <small>{{ note }}</small></p>
      <Carts
        v-if="id !== FALLBACK || hints.length === 0"
        :values="values"
        :empty="id === FALLBACK ? 'no hints' : 'empty'"
      />
      <div v-for="hint in hints" :key="hint.replica" class="quorum-hint">
        <small>for {{ hint.replica }}</small>
        <Carts :values="hint.values" empty="" />
      </div>
      <button
        v-if="CRASHABLE.includes(id) && (state.topic !== 'siblings' || !isUp)"
        type="button"
        class="kit-button small"
        @click="emit('act', { type: isUp ? 'crash' : 'restart', node: id })"
      >
        {{ isUp ? 'Crash' : 'Restart' }}<span class="visually-hidden"> {{ id }}</span>
      </button>
    </div>
  </Network>
</template>
