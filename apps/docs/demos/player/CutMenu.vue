<script setup lang="ts" generic="V extends ProtocolTypes">
/** Creates partitions and one-way cuts without a pointer: choose the nodes on one side and the directions to cut. */
import type { ProtocolTypes } from '@dsys/core';
import { computed, ref } from 'vue';
import { cutLinks, linksBetween, severing } from './acts.ts';
import { type Scene, type Stage, shownNodes } from './scene.ts';

const props = defineProps<{ scene: Scene<V>; stage: Stage<V> }>();
const emit = defineEmits<{ act: [id: string] }>();

const chosen = ref<string[]>([]);
const nodes = computed(() => shownNodes(props.scene, props.stage).map(({ id }) => id));
const side = computed(() => nodes.value.filter((id) => chosen.value.includes(id)));
const rest = computed(() => nodes.value.filter((id) => !chosen.value.includes(id)));
const isCut = computed(() => cutLinks(props.stage.world).length > 0);

/** The act that cuts what is not cut yet; null when there is nothing left to cut. */
function cut(ways: 'both' | 'out' | 'in'): string | null {
  const { network } = props.stage.world;
  const links = linksBetween(side.value, rest.value, ways).filter(({ from, to }) => !network.isCut(from, to));
  return links.length === 0 ? null : severing(links);
}
</script>

<template>
  <fieldset class="player-cut">
    <legend>Cut between</legend>
    <label v-for="id in nodes" :key="id"><input v-model="chosen" type="checkbox" :value="id" /> {{ id }}</label>
    <span>and {{ side.length === 0 || rest.length === 0 ? 'the others' : rest.join(', ') }}:</span>
    <span class="player-buttons">
      <button type="button" class="kit-button" :disabled="cut('both') === null" @click="emit('act', cut('both')!)"
        >Both ways</button
      >
      <button type="button" class="kit-button" :disabled="cut('out') === null" @click="emit('act', cut('out')!)"
        >Only from {{ side.join(', ') || 'these' }}</button
      >
      <button type="button" class="kit-button" :disabled="cut('in') === null" @click="emit('act', cut('in')!)"
        >Only to {{ side.join(', ') || 'these' }}</button
      >
      <button type="button" class="kit-button" :disabled="!isCut" @click="emit('act', 'heal all')">Heal all</button>
    </span>
  </fieldset>
</template>
