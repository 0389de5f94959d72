<script setup lang="ts">
/** The landing page's hash ring, with a button that removes one node. */
import { computed, ref } from 'vue';
import { at, bandPath } from '../../../demos/hashring/picture.ts';
import { data } from '../landing.data.ts';

const left = ref(false);
const arcs = computed(() => (left.value ? data.after : data.before).arcs);
const freed = computed(() => (left.value ? data.before.arcs.filter(({ slot }) => slot === data.gone) : []));
const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
</script>

<template>
  <figure>
    <svg
      viewBox="-104 -104 208 208"
      role="img"
      :aria-label="left ? 'A hash ring after node 3 left' : 'A hash ring of five nodes'"
    >
      <path v-for="({ start, end }, i) in freed" :key="`f${i}`" :d="bandPath(start, end, 62, 68)" class="freed" />
      <path
        v-for="({ start, end, slot }, i) in arcs"
        :key="i"
        :d="bandPath(start, end, 72, 100)"
        :style="{ fill: `var(--node-${slot})` }"
      />
      <template v-for="({ start, end, slot }, i) in arcs" :key="`t${i}`">
        <text v-if="end - start > 0.02" :x="at((start + end) / 2, 86)[0]" :y="at((start + end) / 2, 86)[1]">{{
          slot + 1
        }}</text>
      </template>
      <text y="-8" class="big">{{ left ? percent(data.movedByRing) : '5 nodes' }}</text>
      <text y="14" class="small">{{ left ? 'of keys moved' : 'share the keys' }}</text>
    </svg>
    <figcaption>
      <button type="button" class="kit-button" :aria-pressed="left" @click="left = !left">{{
        left ? 'Add node 3 again' : 'Remove node 3'
      }}</button>
      <p role="status">
        {{
          left
            ? `Only its keys move. With “hash mod n”, ${percent(data.movedByModulo)} would move.`
            : 'Consistent hashing: which keys move when a node leaves?'
        }}
      </p>
    </figcaption>
  </figure>
</template>

<style scoped>
figure {
  justify-self: center;
  width: min(100%, 17rem);
}

svg {
  display: block;
  width: 100%;
}

svg path {
  stroke: var(--page);
  stroke-width: 0.5;
}

svg .freed {
  fill: var(--role-moved);
}

svg text {
  fill: var(--on-node);
  font-size: 8px;
  font-weight: 700;
  text-anchor: middle;
  dominant-baseline: central;
}

svg .big {
  fill: var(--ink-1);
  font-family: var(--font-head);
  font-size: 24px;
  font-weight: 600;
}

svg .small {
  fill: var(--ink-2);
  font-size: 11px;
  font-weight: 400;
}

figcaption {
  display: grid;
  justify-items: center;
  gap: 0.5rem;
  margin-top: 0.8rem;
}

figcaption p {
  margin: 0;
  min-height: 2.9em;
  color: var(--ink-2);
  font-size: 0.95rem;
  line-height: 1.4;
  text-align: center;
  text-wrap: balance;
}
</style>
