<script setup lang="ts" generic="V extends ProtocolTypes">
/** One node: its in-memory state, its durable state and its available actions. */
import type { ProtocolTypes } from '@dsys/core';
import type { SimAction, SimNode } from '@dsys/sim';
import { computed, ref, watch } from 'vue';
import type { Scene, Stage } from './scene.ts';
import { type Slot, slotsAfter } from './slots.ts';

const props = defineProps<{
  scene: Scene<V>;
  stage: Stage<V>;
  node: SimNode<V>;
  colour: string;
  actions: readonly SimAction[];
}>();
const emit = defineEmits<{ act: [id: string] }>();

const isDown = computed(() => props.node.state === 'down' || props.node.state === 'failed');
const look = computed(() => (isDown.value ? null : props.scene.look(props.node)));

const slots = ref<Slot[]>([]);
watch(
  () => props.stage,
  () => (slots.value = slotsAfter(slots.value, props.scene, props.stage, props.node, props.actions)),
  { immediate: true },
);
const groups = computed(() => [
  slots.value.filter(({ isFault }) => !isFault),
  slots.value.filter(({ isFault }) => isFault),
]);
</script>

<template>
  <section class="player-card" :aria-label="`Node ${node.id}`" :style="{ '--colour': colour }">
    <h2
      ><span class="player-swatch" aria-hidden="true" /> {{ node.id }}
      <small>{{ look?.label ?? look?.role ?? 'down' }}</small></h2
    >
    <dl>
      <div v-if="!look?.fields"
        ><dt>in memory</dt><dd>{{ look?.memory ?? 'nothing: it is down' }}</dd></div
      >
      <div v-if="!scene.isFused"
        ><dt>on disk</dt
        ><dd :class="{ behind: look && look.memory !== look.disk }">{{ look?.disk ?? 'unchanged' }}</dd></div
      >
      <div v-for="[ name, value ] in [...(look?.fields ?? []), ...(look?.facts ?? [])]" :key="name"
        ><dt>{{ name }}</dt><dd>{{ value }}</dd></div
      >
    </dl>
    <p v-for="(group, i) in groups" :key="i" class="player-slots">
      <button
        v-for="{ key, title, action } in group"
        :key="key"
        type="button"
        class="kit-button"
        :class="{ next: action !== null && (key === 'flushed' || key === 'applied') }"
        :disabled="action === null"
        @click="emit('act', action!)"
      >
        {{ title }}<span class="player-of"> {{ node.id }}</span>
      </button>
    </p>
  </section>
</template>
