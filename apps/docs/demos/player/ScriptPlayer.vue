<script setup lang="ts" generic="V extends ProtocolTypes">
/** A widget that steps through a script, and animates the messages of each step. The slot shows the nodes' state. */
import type { ProtocolTypes } from '@dsys/core';
import { computed, ref, watch } from 'vue';
import { useRounds } from '../replicas/use-rounds.ts';
import StepButtons from '../widgets/StepButtons.vue';
import { useSteps } from '../widgets/use-steps.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import ClusterPicture from './ClusterPicture.vue';
import './player.css';
import './tour.css';
import type { Scene } from './scene.ts';
import { runScript, type Script } from './script.ts';

const props = defineProps<{ scene: Scene<V>; script: Script }>();

const SPEED = 1.6;
const { index, last, current } = useSteps(() => runScript(props.scene, props.script));
const isForward = ref(false);
watch(index, (now, before) => (isForward.value = now > before), { flush: 'sync' });
const { round: move, roundMs } = useRounds(
  () => (isForward.value ? current.value.moves : []),
  () => SPEED,
);
const stage = computed(() => move.value?.before ?? current.value.stage);
</script>

<template>
  <WidgetFrame :status="current.caption">
    <div class="widget-pair" :class="{ 'by-value': scene.colours }" :style="{ '--beat': `${roundMs}ms` }">
      <ClusterPicture :scene="scene" :stage="stage" :actions="[]" :coming="move?.actions ?? []" is-plain />
      <slot :stage="stage" />
    </div>
    <template #controls>
      <StepButtons v-model="index" :last="last" />
      <slot name="controls" />
    </template>
  </WidgetFrame>
</template>
