<script setup lang="ts" generic="V extends ProtocolTypes">
/**
 * The player shared by all protocol pages. It shows nodes, their disks, in-flight messages, a button per available
 * action, and a space-time diagram that serves as the scrubber. A scene with a tour starts with the picture alone, and
 * opens the rest on demand.
 */
import type { ProtocolTypes } from '@dsys/core';
import type { SimAction } from '@dsys/sim';
import { computed, nextTick, ref, shallowRef, watch } from 'vue';
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import DemoFrame from '../kit/DemoFrame.vue';
import { counted } from '../kit/format.ts';
import GoalList from '../kit/GoalList.vue';
import { line, pathTo } from '../kit/history.ts';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import { useSelection } from '../kit/use-selection.ts';
import { useSize } from '../kit/use-size.ts';
import { readAct, worldActions } from './acts.ts';
import { nextAutomaticEvent } from './automatic-events.ts';
import BrokenBanner from './BrokenBanner.vue';
import ClusterPicture from './ClusterPicture.vue';
import CutMenu from './CutMenu.vue';
import { captionOf } from './captions.ts';
import { testOf } from './code.ts';
import { diagramOf } from './diagram.ts';
import FrameList from './FrameList.vue';
import InvariantVerdict from './InvariantVerdict.vue';
import NodeCard from './NodeCard.vue';
import './player.css';
import './tour.css';
import { consequence } from './narration.ts';
import { rulesOf } from './rules.ts';
import SequenceDiagram from './SequenceDiagram.vue';
import { choices, colourOf, cssColourOf, demoOf, type Scene, type Stage, shownNodes } from './scene.ts';
import { chosenBySeed, type FaultRate } from './seed.ts';
import TourChapters from './TourChapters.vue';
import { useTour } from './use-tour.ts';

const props = defineProps<{ scene: Scene<V> }>();

const demo = computed(() => demoOf(props.scene));
const run = useRun(demo);
const tour = useTour(props.scene, run);
const play = usePlay(run, rulesOf(props.scene), tour);
const hasTour = props.scene.tour !== undefined;
const stage = computed(() => run.state.value);
const nodes = computed(() => shownNodes(props.scene, stage.value));
const enabled = computed(() => choices(props.scene, stage.value));
const violation = computed(() => stage.value.world.violation());
const chosenMessage = useSelection(run, (id: string, { world }) =>
  world.network.inOrder().some((frame) => frame.id === id),
);

const caption = computed(() => {
  const action = run.action.value;
  return (
    tour.caption.value ??
    (action === undefined ? undefined : captionOf(props.scene, run.before.value, readAct(action), stage.value))
  );
});

const path = computed(() => pathTo(run.history.value));
const whole = computed(() => line(run.history.value));
const actions = computed(() => path.value.map((step) => run.history.value.steps[step]!.action));
const diagram = computed(() => {
  const steps = whole.value;
  const stages = [run.stateAt(-1), ...steps.map((step) => run.stateAt(step))];
  return diagramOf(
    props.scene,
    stages,
    steps.map((step) => run.history.value.steps[step]!.action),
  );
});
/** A node that is shown at the end of the run has a lane from its beginning. */
const lanes = computed(() => shownNodes(props.scene, run.stateAt(whole.value.at(-1) ?? -1)).map(({ id }) => id));
/** The simulator actions for each user action. */
const performed = computed(() =>
  path.value.flatMap((step) => {
    const { action, parent } = run.history.value.steps[step]!;
    return worldActions(run.stateAt(parent).world, readAct(action), stage.value.variant).map(({ id }) => id);
  }),
);
const code = computed(() =>
  testOf(
    { system: stage.value.variant.exported, from: props.scene.from, isFused: props.scene.isFused === true },
    [...(stage.value.variant.opening ?? []), ...performed.value],
    violation.value?.invariant ?? null,
  ),
);

const MAX_SEED = 999_999;
const seed = ref(1);
const faultRate = ref<FaultRate>('some');
function chooseBySeed(count: number): void {
  seed.value = Math.max(0, Math.min(MAX_SEED, Math.round(Number(seed.value))));
  for (let i = 0; i < count && violation.value === null; i++) {
    const chosen = chosenBySeed(stage.value, enabled.value, faultRate.value, seed.value * 1_000 + path.value.length);
    if (chosen === null) return;
    run.act(chosen);
  }
}

/** The outcome of running ahead, shown while the user is at its last step. */
const outcome = shallowRef<{ readonly stage: Stage<V>; readonly text: string } | null>(null);
/** Record each event separately, so that the user can step back to any of them. */
function advance(): void {
  const [begin, events] = [stage.value, path.value.length];
  run.errorMessage.value = '';
  for (
    let id = nextAutomaticEvent(stage.value);
    id !== null && run.errorMessage.value === '';
    id = nextAutomaticEvent(stage.value)
  )
    run.act(id);
  const led = consequence(props.scene, begin, stage.value, null);
  outcome.value = { stage: stage.value, text: `${counted(path.value.length - events, 'event')}.${led}` };
}
const quietText = computed(() => {
  if (outcome.value?.stage === stage.value) return outcome.value.text;
  if (violation.value !== null) return 'No further events: step back, or start again.';
  return isQuiet.value
    ? 'No event is pending. Trigger a timeout or a client request.'
    : `${props.scene.isFused === true ? 'Messages arrive' : 'Disks flush and messages arrive'}, one by one; no node times out.`;
});
const isQuiet = computed(() => nextAutomaticEvent(stage.value) === null);

const ofNode = (id: string): readonly SimAction[] => enabled.value.filter((each) => 'node' in each && each.node === id);
const toggleLink = (from: string, to: string): void => {
  const isCut = stage.value.world.network.isCut(from, to);
  run.act(`${isCut ? 'heal' : 'cut'} ${from}>${to}`);
};
/** Where colour shows a value, the lanes of the sequence diagram are grey. */
const GREY = 9;

const cards = ref<HTMLElement>();
const table = ref<HTMLElement>();
const { height: tableHeight } = useSize(table);
const isControlling = ref(false);
/** Further panels stay hidden until the user has finished or left the tour, or opened the controls. */
const isExploring = ref(false);
watch([tour.isRunning, isControlling], ([isRunning, isOpen]) => (isExploring.value ||= !isRunning || isOpen));
watch(run.resetCount, () => (isExploring.value = !tour.isRunning.value || isControlling.value));
async function showControls(id: string): Promise<void> {
  isControlling.value = true;
  await nextTick();
  cards.value?.querySelector<HTMLElement>(`[aria-label="Node ${id}"] button:enabled`)?.focus();
}
const choose = (variant: string): void => run.begin({ variant });
</script>

<template>
  <DemoFrame
    :demo="demo"
    :run="run"
    :play="play"
    :code="code"
    code-title="The run as a test"
    :caption="caption"
    :position="tour.position.value"
  >
    <template #status>
      <p v-if="stage.variant.fault !== null" class="player-broken-tag">Broken variant</p>
    </template>
    <BrokenBanner :variant="stage.variant" :violation="violation" @leave="choose(scene.variants[0]!.id)" />
    <slot name="top" :run="run" :actions="enabled" />
    <TourChapters
      v-if="scene.tour && stage.variant === scene.variants[0]"
      :chapters="scene.tour"
      :current="tour.chapter.value"
      @go="tour.goTo"
    />
    <div class="kit-two player-parts" :class="{ guided: hasTour, 'by-value': scene.colours }">
      <div>
        <ClusterPicture
          v-model:chosen="chosenMessage"
          :scene="scene"
          :stage="stage"
          :actions="enabled"
          :coming="play.allUpcoming.value"
          :is-plain="hasTour && !isControlling"
          @act="run.act($event)"
          @link="toggleLink"
          @node="showControls"
        >
          <slot v-if="!hasTour" name="state" :stage="stage" />
        </ClusterPicture>
        <template v-if="!hasTour">
          <slot name="picture" :run="run" :stage="stage" :goals="demo.goals" />
          <InvariantVerdict :violation="violation" />
        </template>
      </div>
      <div ref="cards" :style="{ '--table-height': `${tableHeight}px` }">
        <template v-if="hasTour">
          <div ref="table" :class="{ 'player-pinned': isControlling }"><slot name="state" :stage="stage" /></div>
          <InvariantVerdict :violation="violation" />
        </template>
        <component
          :is="hasTour ? CollapsibleSection : 'div'"
          v-bind="hasTour ? { title: 'Control the nodes', note: 'or click a node', isOpen: isControlling } : {}"
          class="player-controls"
          @toggle="isControlling = $event.target.open"
        >
          <div class="player-nodes">
            <NodeCard
              v-for="node in nodes"
              :key="`${run.resetCount.value} ${stage.variant.id} ${node.id}`"
              :scene="scene"
              :stage="stage"
              :node="node"
              :colour="cssColourOf(scene, stage, node)"
              :actions="ofNode(node.id)"
              @act="run.act($event)"
            />
          </div>
        </component>
        <div v-if="hasTour" v-show="isExploring"
          ><slot name="picture" :run="run" :stage="stage" :goals="demo.goals" /></div
        >
      </div>
    </div>

    <CollapsibleSection title="The run, event by event" note="click a row to go there" :is-open="!hasTour">
      <p v-if="scene.brief && path.length > 0" class="player-narration"
        ><b>Event {{ path.length }}:</b> <span>{{ run.sentence.value }}</span></p
      >
      <SequenceDiagram
        :nodes="lanes"
        :colours="lanes.map((id) => (scene.colours ? GREY : colourOf(stage, id)))"
        :diagram="diagram"
        :at="path.length"
        :broken-at="violation ? path.length : null"
        @go="run.goTo($event === 0 ? -1 : whole[$event - 1]!)"
      />
      <p class="player-on">
        <button type="button" class="kit-button" :disabled="isQuiet" @click="advance()">Run until idle</button>
        <span :class="{ 'kit-quiet': outcome?.stage !== stage }" role="status">{{ quietText }}</span>
      </p>
    </CollapsibleSection>

    <GoalList :goals="demo.goals" :run="run" is-folded />

    <CollapsibleSection
      v-if="scene.variants.length > 1"
      title="Other variants"
      :note="`current: ${stage.variant.title}`"
    >
      <fieldset class="player-variants">
        <legend class="visually-hidden">Run</legend>
        <label v-for="variant in scene.variants" :key="variant.id">
          <input
            type="radio"
            name="variant"
            :value="variant.id"
            :checked="stage.variant.id === variant.id"
            @change="choose(variant.id)"
          />
          {{ variant.title }}
        </label>
      </fieldset>
    </CollapsibleSection>

    <slot :run="run" :stage="stage" :actions="enabled" />

    <CollapsibleSection
      title="Network faults"
      :note="`${counted(stage.world.network.inOrder().length, 'message')} in flight`"
    >
      <CutMenu
        v-if="nodes.length > 1"
        :key="run.resetCount.value"
        :scene="scene"
        :stage="stage"
        @act="run.act($event)"
      />
      <FrameList :scene="scene" :stage="stage" :actions="enabled" @act="run.act($event)" />
    </CollapsibleSection>

    <CollapsibleSection title="Random events from a seed">
      <p class="player-seed">
        <label>seed <input v-model.number="seed" type="number" min="0" :max="MAX_SEED" /></label>
        <label
          >faults
          <select v-model="faultRate"
            ><option value="none">none</option><option value="some">now and then</option
            ><option value="many">many</option></select
          ></label
        >
        <button type="button" class="kit-button" :disabled="violation !== null" @click="chooseBySeed(1)"
          >One event</button
        >
        <button type="button" class="kit-button" :disabled="violation !== null" @click="chooseBySeed(10)">Ten</button>
      </p>
    </CollapsibleSection>
  </DemoFrame>
</template>
