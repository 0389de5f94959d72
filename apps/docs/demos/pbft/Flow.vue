<script setup lang="ts">
/** Draws the message-flow diagram. Time runs to the right. The slot replaces the legend. */
import { computed, onBeforeUnmount, onMounted, ref, watch } from 'vue';
import type { Column } from './flow.ts';
import { REPLICAS } from './system.ts';

const props = defineProps<{ client: string; columns: readonly Column[]; faulty: readonly string[] }>();

const [TOP, LANE_HEIGHT, MIN_COLUMN_WIDTH] = [44, 32, 52];
const HEIGHT = TOP + REPLICAS.length * LANE_HEIGHT + 12;
/** The client has the top lane. */
const yOf = (id: string): number => TOP + (REPLICAS.indexOf(id) + 1) * LANE_HEIGHT;

const box = ref<HTMLElement>();
const available = ref(0);
let observer: ResizeObserver | undefined;
onMounted(() => {
  observer = new ResizeObserver(() => (available.value = box.value?.clientWidth ?? 0));
  observer.observe(box.value!);
});
onBeforeUnmount(() => observer?.disconnect());
const columnWidth = computed(() => Math.max(MIN_COLUMN_WIDTH, Math.floor(available.value / props.columns.length)));
const width = computed(() => columnWidth.value * props.columns.length);

const drawn = computed(() =>
  props.columns.map(({ phase, arrows }, i) => {
    const left = i * columnWidth.value;
    const name = phase.toLowerCase();
    return {
      left,
      name,
      lines: columnWidth.value < 90 ? name.split(/(?<=-)/) : [name],
      delivered: arrows.filter(({ status }) => status === 'delivered').length,
      arrows: arrows.map(({ from, to, says, status }) => {
        // The two halves of an equivocation would otherwise hide each other.
        const shift = says === 'Bob' && props.client !== 'Bob' ? 7 : 0;
        const ends = { x1: left + 4 + shift, y1: yOf(from), x2: left + columnWidth.value - 12 + shift, y2: yOf(to) };
        const story = says === 'Ann' || says === 'Bob' ? says.toLowerCase() : 'view';
        return { key: `${from} ${to} ${says}`, title: `${name} from ${from} to ${to}: ${says}`, story, status, ends };
      }),
    };
  }),
);
const summary = computed(
  () => `Messages delivered: ${drawn.value.map(({ name, delivered }) => `${delivered} ${name}`).join(', ')}`,
);

/** On a narrow screen, the diagram follows the newest phase. */
watch(
  () => props.columns.findLastIndex(({ arrows }) => arrows.length > 0),
  (index) => box.value?.scrollTo({ left: (index + 1) * columnWidth.value - available.value }),
  { flush: 'post' },
);
</script>

<template>
  <figure class="pbft-flow">
    <ul aria-hidden="true" :style="{ paddingTop: `${TOP - LANE_HEIGHT / 2}px`, '--lane': `${LANE_HEIGHT}px` }">
      <li v-for="id in [client, ...REPLICAS]" :key="id" :class="{ faulty: faulty.includes(id) }">{{ id }}</li>
    </ul>
    <div ref="box" role="region" aria-label="Message flow" tabindex="0">
      <svg :width="width" :height="HEIGHT" role="img" :aria-label="summary">
        <marker
          v-for="story in ['ann', 'bob', 'view']"
          :id="`pbft-head-${story}`"
          :key="story"
          :class="story"
          viewBox="0 0 6 6"
          refX="6"
          refY="3"
          markerWidth="7"
          markerHeight="7"
          markerUnits="userSpaceOnUse"
          orient="auto"
        >
          <path d="M0 0L6 3L0 6z" />
        </marker>
        <line
          v-for="id in [client, ...REPLICAS]"
          :key="id"
          class="lane"
          :class="{ faulty: faulty.includes(id) }"
          x1="0"
          :x2="width"
          :y1="yOf(id)"
          :y2="yOf(id)"
        />
        <g v-for="({ left, lines, arrows }, i) in drawn" :key="i">
          <line class="divider" :x1="left" :x2="left" y1="4" :y2="HEIGHT" />
          <text
            v-for="(line, row) in lines"
            :key="row"
            :x="left + columnWidth / 2"
            :y="30 - 14 * (lines.length - 1 - row)"
            >{{
              line
            }}</text
          >
          <g v-for="{ key, title, story, status, ends } in arrows" :key="key" :class="['arrow', story, status]">
            <title>{{ title }}</title>
            <line v-bind="ends" :marker-end="status === 'delivered' ? `url(#pbft-head-${story})` : undefined" />
            <circle
              v-if="status === 'arriving'"
              :cx="ends.x2"
              :cy="ends.y2"
              r="4"
              :style="{ '--dx': `${ends.x1 - ends.x2}px`, '--dy': `${ends.y1 - ends.y2}px` }"
            />
          </g>
        </g>
      </svg>
    </div>
    <figcaption class="kit-quiet">
      <slot
        >Solid: delivered. Dashed: in flight. Messages for <b class="ann">Ann</b> and for <b class="bob">Bob</b>.</slot
      >{{ ' ' }}
      <template v-if="faulty.length > 0">Votes sent to a faulty replica (✗) are not drawn.</template>
    </figcaption>
  </figure>
</template>
