<script setup lang="ts">
/** The four nodes. Each in-flight message is a button that delivers it. */
import { computed, nextTick, ref, watch } from 'vue';
import { labelOf, statusOf } from './narration.ts';
import type { Action, State } from './state.ts';
import { ACCEPTORS, decisionIn, messagesIn, PROPOSED_VALUES, PROPOSERS, stateIn } from './system.ts';

const props = defineProps<{
  state: State;
  /** The delivery that is about to happen, while the demo plays. */
  coming: Action | null;
}>();
const emit = defineEmits<{ deliver: [from: string, to: string] }>();

/** In hundredths of the picture's width and height. */
const PLACES: Readonly<Record<string, { readonly left: number; readonly top: number }>> = {
  A: { left: 17, top: 50 },
  B: { left: 83, top: 50 },
  x: { left: 50, top: 10 },
  y: { left: 50, top: 90 },
};
const middleOf = (a: string, b: string) => ({
  left: (PLACES[a]!.left + PLACES[b]!.left) / 2,
  top: (PLACES[a]!.top + PLACES[b]!.top) / 2,
});

const nodes = computed(() =>
  [...PROPOSERS, ...ACCEPTORS].map((id) => {
    const { net } = props.state;
    const tone = { proposes: id in PROPOSED_VALUES, decided: stateIn(net, id).saved.chosen !== null };
    return { id, ...PLACES[id]!, tone, wish: PROPOSED_VALUES[id], status: statusOf(net, id) };
  }),
);
const links = computed(() => {
  const messages = messagesIn(props.state.net);
  return PROPOSERS.flatMap((a) =>
    ACCEPTORS.map((b) => {
      const inFlight = messages.find(({ from, to }) => (from === a && to === b) || (from === b && to === a));
      return { name: `${a}${b}`, a: PLACES[a]!, b: PLACES[b]!, middle: middleOf(a, b), inFlight };
    }),
  );
});
const isComing = (from: string, to: string): boolean =>
  props.coming?.type === 'deliver' && props.coming.from === from && props.coming.to === to;
/** From the middle of a link to the edge of the node at one of its ends, for the style sheet. */
function wayTo(id: string, { left, top }: { left: number; top: number }): Record<string, number> {
  return { '--dx': 0.5 * (PLACES[id]!.left - left), '--dy': 0.5 * (PLACES[id]!.top - top) };
}
const isChosenByCoin = computed(() => props.state.under === 'a coin');

const picture = ref<HTMLElement>();
/**
 * A delivery can remove or disable the focused button, and the browser would then drop the focus. It moves to another
 * message instead, or to the picture if there is none.
 */
watch(
  () => props.state,
  async () => {
    if (!picture.value?.contains(document.activeElement)) return;
    await nextTick();
    if (picture.value?.querySelector(':focus:enabled')) return;
    (picture.value?.querySelector<HTMLElement>('button:enabled') ?? picture.value)?.focus({ preventScroll: true });
  },
);
</script>

<template>
  <div ref="picture" class="flp-picture" tabindex="-1" role="group" aria-label="Nodes and messages">
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <line v-for="{ name, a, b } in links" :key="name" :x1="a.left" :y1="a.top" :x2="b.left" :y2="b.top" />
    </svg>
    <div
      v-for="{ id, left, top, tone, wish, status } in nodes"
      :key="id"
      :class="['flp-node', tone]"
      :style="{ left: `${left}%`, top: `${top}%` }"
    >
      <b>{{ id }}</b><template v-if="wish"> wants {{ wish }}</template> <span>{{ status }}</span>
    </div>
    <template v-for="{ name, middle, inFlight } in links" :key="name">
      <button
        v-if="inFlight && decisionIn(state.net) === null"
        type="button"
        class="kit-button flp-link"
        :disabled="isChosenByCoin"
        :style="{ left: `${middle.left}%`, top: `${middle.top}%` }"
        @click="emit('deliver', inFlight.from, inFlight.to)"
      >
        <span
          :key="inFlight.action"
          :class="['flp-message', { flying: isComing(inFlight.from, inFlight.to) }]"
          :style="wayTo(isComing(inFlight.from, inFlight.to) ? inFlight.to : inFlight.from, middle)"
        >
          <small
            >{{ inFlight.from }} <span aria-hidden="true">→</span><span class="visually-hidden">to</span>
            {{ inFlight.to }}</small
          > {{ labelOf(inFlight) }}
        </span>
      </button>
    </template>
  </div>
</template>
