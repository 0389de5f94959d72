<script setup lang="ts">
/** A key's position, and the way clockwise to the virtual node that owns it. */
import { computed, ref } from 'vue';
import { percent } from '../kit/format.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import { arcsOf, at, bandPath } from './picture.ts';
import SmallRing from './SmallRing.vue';
import { smallRing } from './small-ring.ts';

/** One virtual node each, because `ranges()` would merge neighbouring arcs of the same node. */
const ring = smallRing(4, 1);
const arcs = arcsOf(ring);
/** Each arc ends at a virtual node, except the last one, which continues past position 0. */
const points = arcs.slice(0, -1);

let user = 1;
const key = ref(`user:${user}`);
const lookup = computed(() => {
  const { position, distance, point } = ring.explain(key.value);
  return { from: position / 2 ** 32, to: (position + distance) / 2 ** 32, owner: point.id };
});

function nextKey(): void {
  user++;
  key.value = `user:${user}`;
}
</script>

<template>
  <WidgetFrame
    :status="`The key hashes to ${percent(lookup.from)} of the way around the ring. The next virtual node clockwise belongs to ${lookup.owner}.`"
  >
    <SmallRing :arcs="arcs" label="A ring of four nodes, with the position of the key">
      <path :d="bandPath(lookup.from, lookup.to, 76, 80)" fill="var(--role-moved)" />
      <circle
        v-for="{ end, slot } in points"
        :key="end"
        r="6"
        :transform="`translate(${at(end, 78)})`"
        :fill="`var(--node-${slot})`"
        stroke="var(--page)"
      />
      <circle
        r="5"
        :transform="`translate(${at(lookup.from, 78)})`"
        fill="var(--page)"
        stroke="var(--ink-1)"
        stroke-width="2.5"
      />
      <text :transform="`translate(${at(lookup.from, 58)})`">key</text>
      <text font-weight="600">owner: {{ lookup.owner }}</text>
    </SmallRing>
    <template #controls>
      <label>Key <input v-model="key" type="text" autocapitalize="off" spellcheck="false" /></label>
      <button type="button" class="kit-button primary" @click="nextKey">Another key</button>
    </template>
  </WidgetFrame>
</template>
