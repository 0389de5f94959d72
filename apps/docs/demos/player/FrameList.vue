<script setup lang="ts" generic="V extends ProtocolTypes">
/** The in-flight messages, each with its buttons. Delayed messages come last. */
import type { ProtocolTypes } from '@dsys/core';
import type { SimAction } from '@dsys/sim';
import { computed } from 'vue';
import FrameButtons from './FrameButtons.vue';
import { labelOf } from './narration.ts';
import type { Scene, Stage } from './scene.ts';

const props = defineProps<{ scene: Scene<V>; stage: Stage<V>; actions: readonly SimAction[] }>();
const emit = defineEmits<{ act: [id: string] }>();

const frames = computed(() =>
  props.stage.world.network
    .inOrder()
    .map((frame) => ({
      frame,
      label: labelOf(props.scene, props.stage, frame),
      isHeld: props.stage.held.has(frame.id),
    }))
    .sort((a, b) => Number(a.isHeld) - Number(b.isHeld)),
);
</script>

<template>
  <div>
    <p v-if="frames.length === 0" class="kit-quiet">No message is in flight.</p>
    <ul class="player-frames">
      <li v-for="{ frame, label, isHeld } in frames" :key="frame.id">
        <span class="player-message"
          ><b>{{ label }}</b> {{ frame.from }} → {{ frame.to }}{{ isHeld ? ', delayed' : '' }}</span
        >
        <FrameButtons
          :frame="frame.id"
          :label="label"
          :from="frame.from"
          :to="frame.to"
          :actions="actions"
          :is-held="isHeld"
          @act="emit('act', $event)"
        />
      </li>
    </ul>
  </div>
</template>
