<script setup lang="ts">
/** Both stores, and below them each node's client and the links that can be cut. */
import { computed } from 'vue';
import Lane from './Lane.vue';
import { type Action, ENDS, type End, NODES, type State } from './state.ts';

const props = defineProps<{
  state: State;
  /** The displayed event. */
  action: Action | undefined;
  speed: number;
}>();
const emit = defineEmits<{ act: [action: Action] }>();

const next = computed(() => props.state.steps.filter((step) => 'write' in step).length + 1);
const asked = computed(() =>
  props.action?.type === 'read' || props.action?.type === 'write' ? props.action.node : null,
);
const toggle = (end: End): void => emit('act', props.state.cut === end ? { type: 'heal' } : { type: 'cut', node: end });
</script>

<template>
  <Lane title="Quorum store" :view="state.views.quorum" :cut="state.cut" :speed="speed" />
  <Lane title="Raft" :view="state.views.raft" :cut="state.cut" :speed="speed" />
  <div class="cap-row">
    <template v-for="(node, i) in NODES" :key="node">
      <div :class="['cap-client', { asked: asked === node }]" role="group" :aria-label="`Client of ${node}`">
        <small aria-hidden="true">Client of {{ node }}</small>
        <button type="button" class="kit-button small" @click="emit('act', { type: 'write', node })"
          >Write {{ next }}<span class="visually-hidden"> at {{ node }}</span></button
        >
        <button type="button" class="kit-button small" @click="emit('act', { type: 'read', node })"
          >Read<span class="visually-hidden"> at {{ node }}</span></button
        >
      </div>
      <button v-if="i < 2" type="button" :class="['cap-cut', { cut: state.cut === ENDS[i] }]" @click="toggle(ENDS[i]!)">
        <span aria-hidden="true">✂</span> {{ state.cut === ENDS[i] ? 'Heal' : 'Cut'
        }}<span class="visually-hidden"> the links of {{ ENDS[i] }}</span>
      </button>
    </template>
  </div>
</template>
