<script setup lang="ts">
/** The client, the members, their links and the messages in flight. Positions are percentages, so that text keeps its size. */
import { computed } from 'vue';
import { number } from '../kit/format.ts';
import { CLIENT, linkOf, type Member, type Message, type View } from './model.ts';

type Point = readonly [x: number, y: number];
const TRIANGLE: Record<string, Point> = { client: [10, 50], n1: [86, 15], n2: [48, 50], n3: [86, 85] };
const SQUARE: Record<string, Point> = { client: [10, 50], n1: [40, 14], n2: [88, 25], n3: [88, 75], n4: [40, 86] };
/** More messages than this are drawn as dots. */
const MAX_LABELS = 4;

const props = defineProps<{ members: readonly Member[]; view: View | null; leaderTitle: string; stepMs: number }>();
defineEmits<{ toggle: [link: string] }>();

const placeOf = (id: string): Point => (props.members.length > 3 ? SQUARE : TRIANGLE)[id] ?? [0, 0];
function along(from: string, to: string, share: number) {
  const [[x1, y1], [x2, y2]] = [placeOf(from), placeOf(to)];
  return { left: `${x1 + (x2 - x1) * share}%`, top: `${y1 + (y2 - y1) * share}%` };
}
const at = (id: string) => along(id, id, 0);
const lineOf = (a: string, b: string) => ({ x1: at(a).left, y1: at(a).top, x2: at(b).left, y2: at(b).top });
function flightOf({ from, to, isLost }: Message) {
  const start = along(from, to, 0.1);
  return {
    ...along(from, to, isLost ? 0.5 : 0.75),
    '--left': start.left,
    '--top': start.top,
    animationDuration: `${props.stepMs}ms`,
  };
}

const links = computed(() =>
  props.members.flatMap(({ id: a }, i) =>
    props.members
      .slice(i + 1)
      .map(({ id: b }) => ({ a, b, name: linkOf(a, b), isCut: props.view?.cutLinks.includes(linkOf(a, b)) })),
  ),
);
const names = computed(() => props.view?.messages.filter(({ isRoutine }) => !isRoutine).map(({ name }) => name) ?? []);
const caption = computed(() => {
  if (props.view === null) return 'The cluster is not running.';
  if (props.view.isIdle) return 'Idle. Press the scissors to cut a link.';
  return (
    [...new Set(names.value)]
      .map((name) => `${names.value.filter((each) => each === name).length} × ${name}`)
      .join(', ') || 'Timers are running …'
  );
});
const isLie = ({ from, to }: Message): boolean =>
  to === CLIENT && props.members.some(({ id, isLying }) => id === from && isLying);
</script>

<template>
  <figure class="play-network">
    <div class="play-field">
      <svg aria-hidden="true">
        <line v-for="{ id } in members" :key="id" v-bind="lineOf(CLIENT, id)" class="to-client" />
        <line v-for="{ a, b, name, isCut } in links" :key="name" v-bind="lineOf(a, b)" :class="{ cut: isCut }" />
      </svg>
      <button
        v-for="{ a, b, name, isCut } in links"
        :key="name"
        type="button"
        class="play-cut"
        :class="{ cut: isCut }"
        :style="along(a, b, 0.5)"
        :disabled="!view"
        :title="`${isCut ? 'Restore' : 'Cut'} the link ${name}`"
        :aria-label="`${isCut ? 'Restore' : 'Cut'} the link ${name}`"
        @click="$emit('toggle', name)"
      >
        <svg viewBox="0 0 16 16" aria-hidden="true"
          ><path
            :d="
              isCut
                ? 'M4 4l8 8M12 4l-8 8'
                : 'M5.5 5.8 14 12M5.5 10.2 14 4M5.5 5.8a2 2 0 1 0-.1.1M5.5 10.2a2 2 0 1 1-.1-.1'
            "
          /></svg
        >
      </button>
      <div class="play-node client" :style="at(CLIENT)">Client</div>
      <div
        v-for="{ id, status, isLeader, isLying } in members"
        :key="id"
        class="play-node"
        :class="{ leader: isLeader, lying: isLying }"
        :data-status="status"
        :style="at(id)"
      >
        <b>{{ id }}</b>
        <small v-if="status !== 'up' || isLying || isLeader">{{
          status !== 'up' ? status : isLying ? 'lying' : leaderTitle
        }}</small>
      </div>
      <span
        v-for="(message, i) in view?.messages"
        :key="`${view!.timeMs} ${i}`"
        class="play-message"
        :class="{ routine: message.isRoutine, bad: message.isLost || isLie(message) }"
        :style="flightOf(message)"
        aria-hidden="true"
        >{{
          message.isRoutine ? '' : isLie(message) ? 'Lie' : names.length > MAX_LABELS ? '' : message.name
        }}</span
      >
    </div>
    <figcaption><span>{{ caption }}</span><span v-if="view">{{ number(view.timeMs) }} ms</span></figcaption>
  </figure>
</template>
