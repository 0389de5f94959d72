<script setup lang="ts">
/** *Check a history*: wires the pure parts to the kit's frame. */
import { legendOf } from '@dsys/drawing';
import { computed, nextTick, ref, shallowRef, watch } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import { useSelection } from '../kit/use-selection.ts';
import Board from './Board.vue';
import ImportExport from './ImportExport.vue';
import './check.css';
import { testOf } from './code.ts';
import { checkDemo } from './demo.ts';
import Editor from './Editor.vue';
import { EXAMPLES } from './examples.ts';
import { freshOperation, KINDS, kindOf } from './models.ts';
import OwnHistory from './OwnHistory.vue';
import { checkDrawn, type Drawn, MAX_CLIENTS, packed } from './operation.ts';
import { checkBoard, clientName, lines, timeLineOf } from './results.ts';
import { type Input, useOwnHistory } from './use-own-history.ts';
import VerdictBanner from './VerdictBanner.vue';
import Verdicts from './Verdicts.vue';

const demo = shallowRef(checkDemo);
const run = useRun(demo);
const state = computed(() => run.state.value);
const kind = computed(() => kindOf(state.value.kind));
const selected = useSelection(run, (id: number, { drawn }) => drawn.some((each) => each.id === id));
/** The operation that is being dragged, before one lets go. */
const trial = shallowRef<Drawn | null>(null);
const board = computed(() => {
  const changed = trial.value;
  if (changed === null) return state.value;
  return { ...state.value, drawn: state.value.drawn.map((each) => (each.id === changed.id ? changed : each)) };
});
const timeLine = computed(() => timeLineOf(board.value, MAX_CLIENTS));
const verdicts = computed(() => checkBoard(board.value));
const chosen = computed(() => board.value.drawn.find(({ id }) => id === selected.value));
const ownHistory = useOwnHistory(run);
const { result: own, kind: ownKind, draft, isDraftUnchecked } = ownHistory;
const caption = computed(() => {
  if (own.value === null) return undefined;
  if (own.value.type === 'running') return 'Checking your history …';
  return own.value.type === 'judged' ? own.value.note : 'Your history was not checked.';
});
const code = computed(() =>
  own.value === null ? testOf(state.value) : `npx --no -- dsys check --model ${ownKind.value.id} history.ndjson`,
);
const result = ref<HTMLElement>();
const boardBox = ref<InstanceType<typeof Board>>();
const editor = ref<InstanceType<typeof Editor>>();

watch(state, () => (trial.value = null));
// Another example, or an imported history, uses the same IDs for other operations.
watch(state, (now, before) => {
  if (now.example !== before.example || run.action.value?.type === 'bring') selected.value = null;
});

// On a phone, the operation that a verdict blames may be outside the picture. An edit must not scroll it.
watch(
  [state, boardBox],
  ([, box], [, boxBefore]) => {
    if (box !== boxBefore || /^(load|kind|bring)$/.test(run.action.value?.type ?? '')) box?.reveal();
  },
  { flush: 'post' },
);

/** Shows it if it can have happened; a bar stops where another one stands. */
function tryOut(change: Drawn): void {
  try {
    checkDrawn(state.value.drawn.map((each) => (each.id === change.id ? change : each)));
    trial.value = change;
  } catch {
    // It stays where it last fitted.
  }
}

function commit(): void {
  const change = trial.value;
  trial.value = null;
  const was = state.value.drawn.find(({ id }) => id === change?.id);
  if (change !== null && was !== undefined && JSON.stringify(was) !== JSON.stringify(change)) apply(change);
}

function apply(change: Drawn): void {
  run.act({ type: 'change', id: change.id, operation: packed(change) });
}

function add(place: Pick<Drawn, 'client' | 'start' | 'end'>): void {
  const id = state.value.nextId;
  run.act({ type: 'add', operation: packed(freshOperation(kind.value, state.value.drawn, place)) });
  if (state.value.nextId === id) return;
  selected.value = id;
  void nextTick(() => boardBox.value?.focusOn(id));
}

/** Use the first free lane, after all existing operations. */
function addSomewhere(): void {
  const drawn = state.value.drawn;
  const start = Math.max(0, ...drawn.map(({ start, end, answer }) => (answer === 'info' ? start + 1 : end))) + 1;
  const waiting = new Set(drawn.filter(({ answer }) => answer === 'info').map(({ client }) => client));
  const client = [...Array(MAX_CLIENTS).keys()].find((each) => !waiting.has(each)) ?? 0;
  add({ client, start, end: start + 4 });
}

function remove(id: number): void {
  const at = state.value.drawn.findIndex((each) => each.id === id);
  run.act({ type: 'delete', id });
  const next = state.value.drawn[Math.min(at, state.value.drawn.length - 1)];
  selected.value = next?.id ?? null;
  if (next) void nextTick(() => boardBox.value?.focusOn(next.id));
}

/** The focus goes to the result, so that Stop is the next control. */
async function show(input: Input): Promise<void> {
  ownHistory.open(input);
  await nextTick();
  focusResult();
  result.value!.scrollIntoView({ block: 'center' });
}

/** Also keeps the focus in place when the button that has it is about to disappear. */
function focusResult(): void {
  result.value!.focus({ preventScroll: true });
}

function fromButton(action: () => void): void {
  focusResult();
  action();
}

function load(example: string): void {
  selected.value = null;
  run.act({ type: 'load', example });
}
</script>

<template>
  <DemoFrame
    :demo="demo"
    :run="run"
    :code="code"
    :caption="caption"
    :position="own ? 'Your history' : undefined"
    :link-note="own ? 'This history is not in it.' : ''"
  >
    <div class="check-choose">
      <fieldset class="kit-choices">
        <legend>Model</legend>
        <label v-for="each in KINDS" :key="each.id"
          ><input
            type="radio"
            name="check-kind"
            :checked="each.id === ownKind.id"
            @change="ownHistory.choose(each)"
          />{{ each.title }}</label
        >
      </fieldset>
      <div role="group" aria-label="Examples" class="check-examples">
        <span id="check-examples" class="kit-quiet">Load</span>
        <button
          v-for="{ id, title } in EXAMPLES"
          :key="id"
          type="button"
          class="kit-button small"
          :class="{ primary: !own && state.example === id }"
          @click="load(id)"
          >{{
            title
          }}</button
        >
        <button type="button" class="kit-button small" @click="run.act({ type: 'clear' })">empty board</button>
      </div>
    </div>

    <div ref="result" class="check-result" tabindex="-1">
      <OwnHistory v-if="own" :history="own" @stop="fromButton(ownHistory.stop)" />
      <VerdictBanner v-else :verdicts="verdicts" :model="kind.model" :name-of="clientName" />
    </div>

    <p v-if="own" class="check-buttons">
      <button
        v-if="own.type === 'judged' && own.editable"
        type="button"
        class="kit-button"
        @click="fromButton(ownHistory.edit)"
        >Edit it on the board</button
      >
      <button type="button" class="kit-button" @click="fromButton(ownHistory.close)">Back to the board</button>
    </p>
    <template v-else>
      <Board
        ref="boardBox"
        :time-line="timeLine"
        :drawn="board.drawn"
        :selected="selected"
        @select="selected = $event"
        @try="tryOut"
        @commit="commit"
        @add="add"
        @remove="remove"
        @edit="editor?.focus()"
      />
      <p class="kit-quiet check-how">
        {{ legendOf(timeLine) }}
        Drag a bar to move it, its ends to stretch it, along a free lane to draw one (on a phone: tap). Keyboard:
        <kbd>Tab</kbd> to a bar, <kbd>←</kbd> <kbd>→</kbd> <kbd>↑</kbd> <kbd>↓</kbd> move it, with <kbd>Shift</kbd> its
        end, with <kbd>Ctrl</kbd> its beginning, <kbd>Enter</kbd> edits, <kbd>Delete</kbd> deletes. Bars that touch
        overlap.
      </p>
      <div class="check-below">
        <Editor
          v-if="chosen"
          ref="editor"
          :kind="kind"
          :operation="chosen"
          @change="apply"
          @remove="remove(chosen.id)"
          @refuse="run.errorMessage.value = $event"
        />
        <p v-else class="kit-quiet check-editor">Select a bar to edit its operation.</p>
        <button type="button" class="kit-button" @click="addSomewhere">Add an operation</button>
      </div>

      <div class="kit-two check-parts">
        <section aria-labelledby="check-verdicts">
          <h2 id="check-verdicts" class="kit-h">Consistency checks</h2>
          <Verdicts :lines="lines(verdicts)" />
        </section>
        <GoalList :goals="demo.goals" :run="run" />
      </div>
    </template>
    <ImportExport v-model="draft" :is-unchecked="isDraftUnchecked" :drawn="own ? null : state.drawn" @open="show" />
  </DemoFrame>
</template>
