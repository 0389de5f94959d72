<script setup lang="ts">
/** The arcs of a ring in their owners' colours. The slot draws inside the ring, whose inner radius is 88. */
import { type Arc, at, bandPath } from './picture.ts';
import { nameOf } from './small-ring.ts';
import './widgets.css';

defineProps<{ arcs: readonly Arc[]; label: string }>();

const MIN_LABELLED_SHARE = 0.025;
</script>

<template>
  <svg class="small-ring" viewBox="-112 -112 224 224" role="img" :aria-label="label">
    <path
      v-for="({ start, end, slot }, i) in arcs"
      :key="i"
      :d="bandPath(start, end, 88, 110)"
      :fill="`var(--node-${slot})`"
    />
    <text
      v-for="{ start, end, slot } in arcs.filter((arc) => arc.end - arc.start > MIN_LABELLED_SHARE)"
      :key="start"
      class="owner"
      :transform="`translate(${at((start + end) / 2, 99)})`"
      >{{
        nameOf(slot)
      }}</text
    >
    <slot />
  </svg>
</template>
