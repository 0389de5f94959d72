<script setup lang="ts">
/** The requests to a leader: to change the members, and to hand on the lead. */
import type { RaftTypes } from '@dsys/raft';
import { computed, ref, watch } from 'vue';
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import type { Stage } from '../player/scene.ts';
import { configurationText, offersOf, type Target, targetOf } from './members.ts';
import { leaderOf } from './pending-decisions.ts';

const props = defineProps<{ stage: Stage<RaftTypes> }>();
const emit = defineEmits<{ act: [id: string] }>();

type Part = 'votes' | 'learns' | 'none';

const pool = computed(() => [...props.stage.world.nodes.keys()]);
const leader = computed(() => leaderOf(props.stage));
const offers = computed(() => (leader.value === null ? [] : offersOf(leader.value.configuration, pool.value)));
const successors = computed(() =>
  (leader.value?.configuration.voters ?? []).map(({ id }) => id).filter((id) => id !== leader.value!.id),
);
const isBroken = computed(() => props.stage.world.violation() !== null);

/** The members that the reader has chosen, and not asked for yet. The choice begins with the members of now. */
const parts = ref<Record<string, Part>>({});
const current = computed(() => JSON.stringify(leader.value === null ? null : targetOf(leader.value.configuration)));
watch(
  current,
  (text) => {
    const target = JSON.parse(text) as Target | null;
    parts.value = Object.fromEntries(
      pool.value.map((id) => [
        id,
        target?.voters.includes(id) ? 'votes' : target?.learners.includes(id) ? 'learns' : 'none',
      ]),
    );
  },
  { immediate: true },
);
const chosen = computed<Target>(() => ({
  voters: pool.value.filter((id) => parts.value[id] === 'votes'),
  learners: pool.value.filter((id) => parts.value[id] === 'learns'),
}));

const ask = (op: unknown): void => emit('act', `ask ${leader.value!.id} 1 ${JSON.stringify(op)}`);
</script>

<template>
  <CollapsibleSection
    title="Membership"
    :note="leader === null ? 'elect a leader first' : configurationText(leader.configuration)"
  >
    <template v-if="leader !== null">
      <p class="player-buttons">
        <span>Ask {{ leader.id }}, which leads:</span>
        <button
          v-for="{ title, target } in offers"
          :key="title"
          type="button"
          class="kit-button"
          :disabled="isBroken"
          @click="ask(target)"
          >{{
            title
          }}</button
        >
        <button
          v-for="id in successors"
          :key="id"
          type="button"
          class="kit-button"
          :disabled="isBroken"
          @click="ask({ transfer: id })"
          >Transfer leadership to {{ id }}</button
        >
      </p>
      <details class="raft-target">
        <summary>Or choose for each node</summary>
        <form class="player-buttons" @submit.prevent="ask(chosen)">
          <label v-for="id in pool" :key="id"
            >{{ id }}
            <select v-model="parts[id]"
              ><option value="votes">votes</option><option value="learns">learns</option
              ><option value="none">no member</option></select
            >
          </label>
          <button
            class="kit-button"
            :disabled="isBroken || chosen.voters.length === 0 || JSON.stringify(chosen) === current"
            >Ask for this</button
          >
        </form>
      </details>
    </template>
  </CollapsibleSection>
</template>
