<script setup lang="ts">
/** The generals on a circle, the messages of one round, and in the end what each of them does. */
import { computed } from 'vue';
import { type Arrow, arrowsOf, type OrderExecution } from './execution.ts';
import { type Order, roundsOf, type State } from './state.ts';

const props = defineProps<{
  state: State;
  execution: OrderExecution;
  /** The round whose messages are in flight, or null when idle. */
  coming: number | null;
}>();
const emit = defineEmits<{ turn: [general: number] }>();

const RADIUS = 112;
const places = computed(() =>
  Array.from({ length: props.state.nodes }, (_, general) => {
    const angle = (2 * Math.PI * general) / props.state.nodes - Math.PI / 2;
    return { x: RADIUS * Math.cos(angle), y: RADIUS * Math.sin(angle) };
  }),
);
const hasDecided = computed(() => props.state.round > roundsOf(props.state));
const shown = computed(() => props.coming ?? Math.min(props.state.round, roundsOf(props.state)));
const letter = (order: Order): string => (order === 'attack' ? 'A' : 'R');

/** A little to the right of the straight way, so that both directions are seen. */
function lane({ from, to }: Arrow) {
  const [a, b] = [places.value[from]!, places.value[to]!];
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const length = Math.hypot(dx, dy);
  const at = (along: number) => ({
    x: a.x + (dx * along) / length - (dy / length) * 8,
    y: a.y + (dy * along) / length + (dx / length) * 8,
  });
  return { start: at(26), end: at(length - 28), label: at(Math.min(length * 0.66, length - 48)) };
}
/** With this many links, only the traitors' labels stay legible. All labels are shown while in flight. */
const MAX_LABELS = 12;
const arrows = computed(() =>
  arrowsOf(props.execution, shown.value).map((arrow, _, all) => {
    const isQuiet = all.length > MAX_LABELS && props.coming === null && !props.state.traitors.includes(arrow.from);
    const { start, end, label } = lane(arrow);
    const text = arrow.orders.map(letter).join('');
    const way = { '--dx': `${start.x - label.x}px`, '--dy': `${start.y - label.y}px` };
    return { ...arrow, key: `${shown.value} ${arrow.from}>${arrow.to}`, start, end, label, text, way, isQuiet };
  }),
);
const roleOf = (general: number): string => {
  if (props.state.traitors.includes(general)) return 'traitor';
  const order = props.execution.decisions[general];
  if (hasDecided.value && general !== 0) return `${order}s`;
  return general === 0 ? `orders ${props.state.order}` : 'loyal';
};
const toneOf = (general: number): string => {
  if (props.state.traitors.includes(general)) return 'traitor';
  return hasDecided.value && general !== 0 ? props.execution.decisions[general]! : 'loyal';
};
const summary = computed(() => places.value.map((_, general) => `${general} ${roleOf(general)}`).join(', '));
</script>

<template>
  <svg class="generals-picture" viewBox="-170 -160 340 325" role="img" :aria-label="`Generals: ${summary}`">
    <defs>
      <marker
        id="generals-tip"
        viewBox="0 0 8 8"
        refX="7"
        refY="4"
        markerWidth="7"
        markerHeight="7"
        orient="auto-start-reverse"
      >
        <path d="M0 0L8 4L0 8z" fill="var(--line-strong)" />
      </marker>
    </defs>
    <line
      v-for="{ key, start, end, isQuiet } in arrows"
      :key="key"
      :x1="start.x"
      :y1="start.y"
      :x2="end.x"
      :y2="end.y"
      :class="['generals-way', { quiet: isQuiet }]"
      :marker-end="isQuiet ? undefined : 'url(#generals-tip)'"
    />
    <g
      v-for="{ key, label, text, way, orders } in arrows.filter((each) => !each.isQuiet)"
      :key="`${key} ${coming}`"
      :transform="`translate(${label.x} ${label.y})`"
    >
      <g :class="['generals-word', orders.length === 1 ? orders[0] : 'both', { flying: coming !== null }]" :style="way">
        <rect :x="-5 - 4 * text.length" y="-9" :width="10 + 8 * text.length" height="18" rx="9" />
        <text y="4.5">{{ text }}</text>
      </g>
    </g>
    <g
      v-for="({ x, y }, general) in places"
      :key="general"
      :class="['generals-node', toneOf(general)]"
      :transform="`translate(${x} ${y})`"
      @click="emit('turn', general)"
    >
      <circle r="20" />
      <text class="generals-number" y="5.5">{{ general }}</text>
      <text class="generals-role" :y="y > 40 ? 38 : -28">{{ roleOf(general) }}</text>
    </g>
  </svg>
</template>
