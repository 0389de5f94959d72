<script setup lang="ts">
/** Draws a counterexample with the demos' pictures. The sandbox is not trusted, so only numbers may reach a style. */
import type { OrderExecution } from '../../demos/generals/execution.ts';
import GeneralsPicture from '../../demos/generals/Picture.vue';
import { NODES, type State, start } from '../../demos/generals/state.ts';
import { type Arc, at } from '../../demos/hashring/picture.ts';
import SmallRing from '../../demos/hashring/SmallRing.vue';
import BarList from '../../demos/widgets/BarList.vue';
import type { Picture } from '../model.ts';
import '../../demos/generals/generals.css';

defineProps<{ picture: Picture }>();

const arcsOf = (points: readonly number[]): Arc[] =>
  [...points, 100].map((end, i) => ({ start: (points[i - 1] ?? 0) / 100, end: end / 100, slot: i % points.length }));
const onRing = (position: number, radius: number): string => `translate(${at(position / 100, radius)})`;
const armyOf = ({ nodes, traitors }: OrderExecution, round: number): State => ({
  ...start(),
  nodes: Math.min(nodes, NODES.at(-1)!),
  traitors,
  round,
});
</script>

<template>
  <figure class="exercise-picture">
    <template v-if="picture.type === 'cells'">
      <template v-for="({ label, cells }, row) in picture.rows" :key="row">
        <p v-if="label" class="kit-quiet">{{ label }}</p>
        <div class="widget-cells" :style="{ '--count': Number(picture.columns) }">
          <span
            v-for="({ text, colour, isMarked }, i) in cells"
            :key="i"
            :class="{ filled: colour !== undefined, marked: isMarked }"
            :style="{ '--colour': `var(--node-${Number(colour ?? 0)})` }"
            v-text="text"
          />
        </div>
      </template>
    </template>
    <BarList v-else-if="picture.type === 'bars'" label="" :bars="picture.bars" />
    <SmallRing
      v-else-if="picture.type === 'ring'"
      :arcs="arcsOf(picture.points)"
      :label="`A ring with points at ${picture.points.join(', ')}, and a key at ${picture.key}`"
    >
      <text v-for="point in picture.points" :key="point" :transform="onRing(point, 70)">{{ point }}</text>
      <circle r="5" :transform="onRing(picture.key, 86)" fill="var(--page)" stroke="var(--ink-1)" stroke-width="2.5" />
      <text font-weight="600">○ key at {{ picture.key }}</text>
    </SmallRing>
    <GeneralsPicture
      v-else
      :state="armyOf(picture.execution, picture.round)"
      :execution="picture.execution"
      :coming="null"
    />
    <figcaption v-if="picture.caption" class="kit-quiet">{{ picture.caption }}</figcaption>
  </figure>
</template>
