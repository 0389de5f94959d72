<script setup lang="ts">
import accessLog from 'virtual:access-log';
/** The page of the hash ring: wires the pure parts to the kit's frame. */
import { computed, ref, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import { useSelection } from '../kit/use-selection.ts';
import AddNode from './AddNode.vue';
import Compare from './Compare.vue';
import { codeFor } from './code.ts';
import { hashRingDemo } from './demo.ts';
import FollowKey from './FollowKey.vue';
import Keys from './Keys.vue';
import NodeTable from './NodeTable.vue';
import Picture from './Picture.vue';
import PlanTable from './PlanTable.vue';
import PointsControl from './PointsControl.vue';
import './ring.css';
import StrategyTable from './StrategyTable.vue';
import { KeySource } from './source.ts';

const bundled = new KeySource(accessLog, 'The bundled access log', false);
const source = shallowRef(bundled);
const demo = computed(() => hashRingDemo(source.value));
const run = useRun(demo);

const measure = computed(() => source.value.measure(run.state.value.field));
/** A key to follow, and the node whose arcs are to stand out. */
const key = ref(measure.value.keySet.keys[7]!);
const shown = useSelection(run, (id: string, { nodes }) => nodes.some((node) => node.id === id));
const code = computed(() => codeFor(run.before.value, run.action.value, run.state.value, key.value));
const linkNote = computed(() => {
  if (source.value.own) return 'Your own keys are not in it.';
  return run.options.value.ownKeys
    ? 'It was made on keys that the link does not hold; here it runs on the bundled log.'
    : '';
});

function use(next: KeySource | undefined): void {
  // This saves the goals that were reached with the earlier keys, so it comes first.
  run.setOptions({ ...run.options.value, ownKeys: next !== undefined });
  source.value = next ?? bundled;
  key.value = source.value.keySet(run.options.value.field).keys[0]!;
}
</script>

<template>
  <DemoFrame :demo="demo" :run="run" :code="code" :link-note="linkNote">
    <div class="kit-two ring-parts">
      <Picture :run="run" :measure="measure" :followed="key" :shown="shown" @show="shown = $event" />
      <div class="ring-side">
        <NodeTable :run="run" :measure="measure" :shown="shown" @show="shown = $event" />
        <AddNode :run="run" />
        <PointsControl :run="run" />
        <GoalList :goals="demo.goals" :run="run" />
      </div>
    </div>
    <Compare :run="run" :measure="measure" />
    <StrategyTable :run="run" />
    <PlanTable :run="run" :measure="measure" />
    <div class="kit-two ring-pair">
      <FollowKey v-model="key" :run="run" :measure="measure" />
      <Keys :run="run" :source="source" @use="use" />
    </div>
  </DemoFrame>
</template>
