<script setup lang="ts" generic="V extends ProtocolTypes">
/**
 * Nodes on a circle, with their in-flight messages. Drawing a line across links cuts them. Every pointer action also
 * has a button elsewhere. The slot is placed directly below the nodes.
 */
import type { ProtocolTypes } from '@dsys/core';
import type { SimAction } from '@dsys/sim';
import { computed, ref } from 'vue';
import { counted } from '../kit/format.ts';
import { actorsOf, readAct, severing } from './acts.ts';
import { briefLabelOf } from './captions.ts';
import FrameButtons from './FrameButtons.vue';
import { cross, inRows, onCircle, placeLabels, textWidth } from './layout.ts';
import { cssColourOf, isWaiting, type Scene, type Stage, shownNodes } from './scene.ts';

const props = defineProps<{
  scene: Scene<V>;
  stage: Stage<V>;
  actions: readonly SimAction[];
  /** The upcoming actions during playback, which animate their messages, timers or nodes. */
  coming: readonly string[];
  /** Omits the instructions. */
  isPlain: boolean;
}>();
const emit = defineEmits<{ act: [id: string]; link: [from: string, to: string]; node: [id: string] }>();

const [LEFT, TOP, WIDTH] = [-190, -185, 380];
const nodes = computed(() => {
  const all = shownNodes(props.scene, props.stage);
  const rows = props.scene.rows?.(props.stage);
  const places = rows === undefined ? onCircle(all.map(({ id }) => id)) : inRows(rows);
  return all.map((node) => {
    const look = node.state === 'down' || node.state === 'failed' ? null : props.scene.look(node);
    // Long names need a larger circle.
    const r = Math.max(26, node.id.length * 3.7);
    const { x, y } = places.get(node.id)!;
    return {
      node,
      look,
      r,
      colour: cssColourOf(props.scene, props.stage, node),
      x,
      y,
      role: { text: look?.label ?? look?.role ?? 'down', y: y + (y > 40 ? r + 24 : -r - 14) },
    };
  });
});
const acts = computed(() => props.coming.map(readAct));
/** The first action causes the others, so only its nodes are marked. */
const coming = computed(() => acts.value[0] ?? null);
const actors = computed(() => (coming.value === null ? [] : actorsOf(props.stage.world, coming.value)));
/** Each timer's remaining time, as a fraction of the longest. Running timers are drawn at their target value. */
const timers = computed(() => {
  const all = new Map(
    [...props.stage.timers].filter(
      ([id]) =>
        isWaiting(props.scene, props.stage, id) && !props.scene.look(props.stage.world.nodes.get(id)!).isTimerHidden,
    ),
  );
  // A restarted node's timer can be due at once, and so have a length of zero.
  const longest = Math.max(1, ...[...all.values()].map(({ lengthMs }) => lengthMs));
  const passing = coming.value?.type === 'timeout' ? (all.get(coming.value.node)?.leftMs ?? 0) : 0;
  return new Map([...all].map(([id, { leftMs }]) => [id, Math.max(0, leftMs - passing) / longest]));
});
/** The height extends to the lowest role label, whose position depends on the number of nodes. */
const height = computed(() => Math.max(...nodes.value.map(({ role }) => role.y)) + 12 - TOP);
const place = (id: string) => nodes.value.find(({ node }) => node.id === id)!;

type Placed = ReturnType<typeof place>;
const isLinked = (a: Placed, b: Placed): boolean => props.scene.isLinked?.(props.stage, a.node.id, b.node.id) ?? true;

const links = computed(() =>
  nodes.value.flatMap((a) =>
    nodes.value
      .filter((b) => b !== a && isLinked(a, b))
      .map((b) => ({
        key: `${a.node.id}>${b.node.id}`,
        from: a.node.id,
        to: b.node.id,
        isCut: props.stage.world.network.isCut(a.node.id, b.node.id),
        ...lane(a, b),
      })),
  ),
);

/** The path between two nodes, offset to the right so that both directions are visible. */
function lane(a: Placed, b: Placed) {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const length = Math.hypot(dx, dy) || 1;
  // Along a row, a message without a drawn link passes above the nodes between the two.
  const isAlongRow = props.scene.rows !== undefined && dy === 0 && !isLinked(a, b);
  const [ox, oy] = isAlongRow ? [0, -42] : [(-dy / length) * 9, (dx / length) * 9];
  const point = (t: number) => ({ x: a.x + dx * t + ox, y: a.y + dy * t + oy });
  const [start, end] = [point(34 / length), point(1 - 34 / length)];
  return { x1: start.x, y1: start.y, x2: end.x, y2: end.y, point };
}

const frames = computed(() => {
  const all = props.stage.world.network.inOrder();
  const counts = new Map<string, number>();
  for (const { from, to } of all) counts.set(`${from}>${to}`, (counts.get(`${from}>${to}`) ?? 0) + 1);
  const seen = new Map<string, number>();
  const dots = all.map((frame) => {
    const link = `${frame.from}>${frame.to}`;
    const nth = seen.get(link) ?? 0;
    seen.set(link, nth + 1);
    // Messages wait near their sender, and the oldest is furthest along.
    const ahead = counts.get(link)! - 1;
    const share = 0.38 + Math.min(0.14, 0.36 / Math.max(1, ahead)) * (ahead - nth);
    const { point } = lane(place(frame.from), place(frame.to));
    const { x, y } = point(share);
    const fate = acts.value.find((act) => 'frame' in act && act.frame === frame.id && act.type !== 'hold');
    const isLost = fate?.type === 'drop';
    const goal = point(isLost ? share + 0.2 : 0.92);
    const way = fate === undefined ? undefined : { '--dx': `${goal.x - x}px`, '--dy': `${goal.y - y}px` };
    const message = props.stage.variant.system.protocol.decodeMessage(frame.bytes);
    const colour = props.scene.colours?.message(message) ?? place(frame.from).colour;
    return {
      frame,
      x,
      y,
      way,
      isLost,
      colour,
      label: briefLabelOf(props.scene, message),
      isHeld: props.stage.held.has(frame.id),
    };
  });
  const taken = nodes.value.flatMap(({ x, y, r, role }) => [
    { x, y, width: 2 * r + 16, height: 2 * r + 16 },
    { x, y: role.y - 4, width: textWidth(role.text, 14) + 6, height: 16 },
  ]);
  const view = { x: 0, y: TOP + height.value / 2, width: WIDTH, height: height.value };
  const labels = placeLabels(dots, taken, view);
  return dots.map((dot, i) => ({ ...dot, at: labels[i]! }));
});

/** The clicked message, while it is in flight. */
const chosen = defineModel<string | null>('chosen', { default: null });
const picked = computed(() => frames.value.find(({ frame }) => frame.id === chosen.value) ?? null);

const svg = ref<SVGSVGElement>();
/** On a phone, a swipe scrolls the page unless drawing mode is on. */
const isPen = ref(false);
const stroke = ref<{ x1: number; y1: number; x2: number; y2: number } | null>(null);
let hasDrawn = false;
const MIN_STROKE = 14;

const crossed = computed(() => {
  const drawn = stroke.value;
  if (drawn === null) return [];
  const [a, b] = [
    { x: drawn.x1, y: drawn.y1 },
    { x: drawn.x2, y: drawn.y2 },
  ];
  return links.value.filter(({ from, to, isCut }) => !isCut && cross(a, b, place(from), place(to)));
});

function pointOf(event: PointerEvent): { x: number; y: number } {
  const { x, y } = new DOMPoint(event.clientX, event.clientY).matrixTransform(svg.value!.getScreenCTM()!.inverse());
  return { x, y };
}

function onDown(event: PointerEvent): void {
  hasDrawn = false;
  if (!event.isPrimary || event.button !== 0) return;
  const { x, y } = pointOf(event);
  stroke.value = { x1: x, y1: y, x2: x, y2: y };
}

function onMove(event: PointerEvent): void {
  if (stroke.value === null || !event.isPrimary) return;
  const { x, y } = pointOf(event);
  stroke.value = { ...stroke.value, x2: x, y2: y };
  if (hasDrawn || lengthOf(stroke.value) < MIN_STROKE) return;
  hasDrawn = true;
  svg.value!.setPointerCapture(event.pointerId);
}

function onUp(): void {
  const cuts = crossed.value.map(({ from, to }) => ({ from, to }));
  stroke.value = null;
  if (hasDrawn && cuts.length > 0) emit('act', severing(cuts));
}

const lengthOf = ({ x1, y1, x2, y2 }: { x1: number; y1: number; x2: number; y2: number }): number =>
  Math.hypot(x2 - x1, y2 - y1);

/** Ignore the click that ends a stroke. */
function click(what: () => void): void {
  if (!hasDrawn) what();
}
</script>

<template>
  <figure class="player-picture">
    <svg
      ref="svg"
      :viewBox="`${LEFT} ${TOP} ${WIDTH} ${height}`"
      role="img"
      :class="{ pen: isPen, many: nodes.length > 5 }"
      :aria-label="`${counted(nodes.length, 'node')}, ${counted(frames.length, 'message')} in flight`"
      @pointerdown="onDown"
      @pointermove="onMove"
      @pointerup="onUp"
      @pointercancel="stroke = null"
    >
      <g
        v-for="link in links"
        :key="link.key"
        class="player-link"
        :class="{ cut: link.isCut, crossed: hasDrawn && crossed.includes(link) }"
        @click="click(() => emit('link', link.from, link.to))"
      >
        <line class="hit" :x1="link.x1" :y1="link.y1" :x2="link.x2" :y2="link.y2" />
        <line :x1="link.x1" :y1="link.y1" :x2="link.x2" :y2="link.y2" />
        <title>{{ link.from }} to {{ link.to }}{{ link.isCut ? ': cut' : '' }}</title>
      </g>
      <rect
        v-for="{ node, x, role } in nodes"
        :key="node.id"
        class="player-label-backing"
        :x="x - textWidth(role.text, 14) / 2"
        :y="role.y - 13"
        :width="textWidth(role.text, 14)"
        height="18"
      />
      <g
        v-for="{ node, look, r, colour, x, y, role } in nodes"
        :key="node.id"
        :class="['player-node', look?.tone ?? 'down']"
        @click="click(() => emit('node', node.id))"
      >
        <circle v-if="actors.includes(node.id)" class="acts" :cx="x" :cy="y" :r="r + 10" />
        <circle
          v-if="timers.has(node.id)"
          class="timer"
          :class="{ running: coming?.type === 'timeout' }"
          :cx="x"
          :cy="y"
          :r="r + 6"
          pathLength="100"
          :stroke-dasharray="`${100 * timers.get(node.id)!} 100`"
          :transform="`rotate(-90 ${x} ${y})`"
        />
        <circle class="body" :cx="x" :cy="y" :r="r" :style="{ '--colour': colour }" />
        <text :x="x" :y="look?.badge ? y - 7 : y" class="name">{{ node.id }}</text>
        <text v-if="look?.badge" :x="x" :y="y + 13" class="badge">{{ look.badge }}</text>
        <text :x="x" :y="role.y" class="role">{{ role.text }}</text>
        <path v-if="node.flush" class="disk" :d="`M${x + 18} ${y + 14}h16v14h-16z`" />
      </g>
      <g
        v-for="{ frame, x, y, way, at, label, colour, isHeld, isLost } in frames"
        :key="frame.id"
        class="player-frame"
        :class="{ held: isHeld, chosen: frame.id === chosen, travels: way, lost: isLost }"
        :style="way"
        @click="click(() => (chosen = frame.id))"
      >
        <circle :cx="x" :cy="y" r="8" :style="{ '--colour': colour }" />
        <text v-if="at" :x="at.x" :y="at.y + 4">{{ label }}</text>
        <title>{{ label }} from {{ frame.from }} to {{ frame.to }}</title>
      </g>
      <line v-if="stroke && hasDrawn" class="player-stroke" v-bind="stroke" />
    </svg>
    <slot />
    <p v-if="picked" class="player-picked" role="group" :aria-label="`The chosen message: ${picked.label}`">
      <span><b>{{ picked.label }}</b> {{ picked.frame.from }} → {{ picked.frame.to }}</span>
      <FrameButtons
        :frame="picked.frame.id"
        :label="picked.label"
        :from="picked.frame.from"
        :to="picked.frame.to"
        :actions="actions"
        :is-held="picked.isHeld"
        @act="emit('act', $event)"
      />
    </p>
    <figcaption v-if="!isPlain">
      {{ timers.size > 0 || scene.isWaiting ? 'The ring around a node is its timer.' : '' }} Click a message to drop or
      delay it. Click a link, or draw a line across links, to cut them.
      <label class="player-pen"><input v-model="isPen" type="checkbox" /> Draw by touch</label>
    </figcaption>
  </figure>
</template>
