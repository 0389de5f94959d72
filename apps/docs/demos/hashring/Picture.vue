<script setup lang="ts">
/**
 * The ring: outside who owns each arc now, inside who owned the arcs that changed hands. Strategies without a circle
 * get a field of keys in the owners' colours.
 */
import { computed } from 'vue';
import { counted } from '../kit/format.ts';
import KeyField from '../kit/KeyField.vue';
import type { HashRingRun } from './demo.ts';
import { count, percent } from './narration.ts';
import { type Arc, arcsOf, at, bandPath, movedArcs } from './picture.ts';
import { MAX_CELLS, type Measure } from './report.ts';
import { ringOf } from './rings.ts';
import { strategyOf } from './strategies.ts';

const props = defineProps<{ run: HashRingRun; measure: Measure; followed: string; shown: string | null }>();
const emit = defineEmits<{ show: [id: string | null] }>();

const OUTER = 186;
const INNER = 146;
const state = computed(() => props.run.state.value);
const before = computed(() => props.run.before.value);
const isRing = computed(() => state.value.strategy === 'ring');
const wasRing = computed(() => before.value.strategy === 'ring');
const arcs = computed(() => (isRing.value ? arcsOf(ringOf(state.value)) : []));
const moved = computed(() =>
  isRing.value && wasRing.value ? movedArcs(arcsOf(ringOf(before.value)), arcs.value) : [],
);
const movement = computed(() => props.measure.movement(before.value, state.value, state.value.unit));
const happened = computed(() => props.run.action.value !== undefined);

/** One path a node, however many arcs it has. */
function paths(
  list: readonly Arc[],
  slotOf: (arc: Arc) => number,
  inner: number,
  outer: number,
): { slot: number; d: string }[] {
  const bySlot = new Map<number, string>();
  for (const arc of list)
    bySlot.set(slotOf(arc), (bySlot.get(slotOf(arc)) ?? '') + bandPath(arc.start, arc.end, inner, outer));
  return [...bySlot].map(([slot, d]) => ({ slot, d }));
}
const owned = computed(() => paths(arcs.value, (arc) => arc.slot, INNER, OUTER));
const former = computed(() => paths(moved.value, (arc) => (arc as (typeof moved.value)[number]).from, 124, 138));

/** Label arcs that are wide enough, so that colour is never the only cue. */
const labels = computed(() =>
  arcs.value
    .filter(({ start, end }) => end - start > 0.018)
    .map(({ start, end, slot }) => ({ slot, xy: at((start + end) / 2, (INNER + OUTER) / 2) })),
);

/** More arcs than this are thinner than the line between them. */
const isFine = computed(() => arcs.value.length > 300);
const names = computed(
  () => new Map([...before.value.nodes, ...state.value.nodes].map((node) => [node.slot, node.id])),
);
const needle = computed(() => {
  if (!isRing.value) return undefined;
  const { position, point } = ringOf(state.value).explain(props.followed);
  return { key: position / 2 ** 32, point: point.position / 2 ** 32, slot: point.node.slot };
});

/** From the key clockwise to its point. */
const walk = computed(() => {
  if (!needle.value) return '';
  const { key, point } = needle.value;
  const length = (point - key + 1) % 1;
  const [x1, y1] = at(key, 194);
  const [x2, y2] = at(key + length, 194);
  return `M${x1} ${y1}A194 194 0 ${length > 0.5 ? 1 : 0} 1 ${x2} ${y2}`;
});

const description = computed(() => {
  const { strategy, pointsPerNode, nodes } = state.value;
  const what = isRing.value
    ? `A ring of ${counted(nodes.length, 'node')} with ${counted(pointsPerNode, 'virtual node')} each`
    : `Keys placed by ${strategyOf(strategy).title} on ${counted(nodes.length, 'node')}`;
  return happened.value ? `${what}; ${percent(movement.value.share)} of the keys moved at the last event.` : `${what}.`;
});
const owners = computed(() => props.measure.ownersOf(state.value).subarray(0, MAX_CELLS));
const movedKeys = computed(() => props.measure.movedKeys(before.value, state.value).subarray(0, MAX_CELLS));
const dim = (slot: number): boolean => props.shown !== null && names.value.get(slot) !== props.shown;
const toggle = (slot: number): void =>
  emit('show', names.value.get(slot) === props.shown ? null : names.value.get(slot)!);
</script>

<template>
  <figure class="ring-figure">
    <svg v-if="isRing" viewBox="-214 -214 428 428" role="img" :aria-label="description">
      <circle r="131" class="ring-track" />
      <path
        v-for="{ slot, d } in owned"
        :key="slot"
        :d="d"
        :class="{ dim: dim(slot), fine: isFine }"
        :style="{ fill: `var(--node-${slot % 10})` }"
        class="ring-arc"
        @click="toggle(slot)"
      >
        <title>{{ names.get(slot) }}</title>
      </path>
      <path
        v-for="{ slot, d } in former"
        :key="`was-${slot}`"
        :d="d"
        :style="{ fill: `var(--node-${slot % 10})` }"
        class="ring-former"
      >
        <title>was {{ names.get(slot) }}’s</title>
      </path>
      <text
        v-for="({ slot, xy: [ x, y ] }, i) in labels"
        :key="`n${i}`"
        :x="x"
        :y="y"
        class="ring-number"
        :class="{ dim: dim(slot) }"
      >
        {{ slot + 1 }}
      </text>
      <path d="M0 -203l4 -9h-8z" class="ring-zero" />
      <g v-if="needle">
        <path :d="walk" class="ring-walk" />
        <circle :cx="at(needle.key, 194)[0]" :cy="at(needle.key, 194)[1]" r="5" class="ring-key" />
        <circle
          :cx="at(needle.point, 194)[0]"
          :cy="at(needle.point, 194)[1]"
          r="3.5"
          :style="{ fill: `var(--node-${needle.slot % 10})` }"
        />
      </g>
      <template v-if="happened">
        <text y="-14" class="ring-big moved">{{ percent(movement.share) }}</text>
        <text y="20" class="ring-small">of {{ state.unit === 'keys' ? 'keys' : 'requests' }} moved</text>
        <text y="48" class="ring-small quiet">{{ percent(movement.required) }} had to</text>
      </template>
      <template v-else>
        <text y="-14" class="ring-big">{{ counted(state.nodes.length, 'node') }}</text>
        <text y="20" class="ring-small">{{ counted(arcs.length, 'arc') }}</text>
        <text y="48" class="ring-small quiet">{{ counted(state.pointsPerNode, 'virtual node') }} each</text>
      </template>
    </svg>
    <KeyField v-else :marked="movedKeys" :colours="owners" :columns="60" :label="description" class="ring-keys" />
    <figcaption>
      <template v-if="isRing">
        Outer ring: the owner of each arc<template v-if="isFine"> (most are finer than a pixel now)</template>. Inner
        ring: the previous owner, if it changed.
        <span class="nowrap"><span class="ring-dot" aria-hidden="true" /> is the key you follow;</span> it walks
        clockwise to the next virtual node.
      </template>
      <template v-else>
        {{ strategyOf(state.strategy).title }} has no circle: each square is one of
        {{ measure.keySet.keys.length > MAX_CELLS ? 'the first ' : '' }}{{ count(movedKeys.length, 'keys') }}, in its
        owner’s colour; the full squares moved.
      </template>
    </figcaption>
  </figure>
</template>
