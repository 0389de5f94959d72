<script setup lang="ts">
import accessLog from 'virtual:access-log';
/** The page of count-min: wires the pure parts to the kit's frame. */
import { computed, ref, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import ListPointer from '../kit/ListPointer.vue';
import OwnKeys from '../kit/OwnKeys.vue';
import { useRun } from '../kit/use-run.ts';
import { compareCounts } from './own-keys.ts';
import './cms.css';
import Controls from './Controls.vue';
import { codeFor } from './code.ts';
import { cmsDemo } from './demo.ts';
import Errors from './Errors.vue';
import { Report } from './report.ts';
import Table from './Table.vue';
import Top from './Top.vue';

const report = new Report(accessLog);
const demo = shallowRef(cmsDemo(report));
const run = useRun(demo);
/** The key whose cells stand out. */
const shown = computed(() => run.state.value.asked ?? report.exact(run.state.value)[0]?.[0] ?? '/');
const ownKeys = ref<InstanceType<typeof OwnKeys>>();
const code = computed(() => codeFor(run.state.value, shown.value));
</script>

<template>
  <DemoFrame :demo="demo" :run="run" :code="code">
    <div class="kit-two">
      <div class="cms-controls">
        <Table :run="run" :report="report" :shown="shown" />
      </div>
      <div class="cms-controls">
        <Controls :run="run" @list="ownKeys?.open($event)">
          <ListPointer :own-keys="ownKeys" sketch="sketch" />
        </Controls>
        <GoalList :goals="demo.goals" :run="run" />
      </div>
    </div>
    <Top :run="run" :report="report" />
    <OwnKeys
      ref="ownKeys"
      :compare="(keys) => compareCounts(keys, run.state.value)"
      :settings="[run.state.value.width, run.state.value.depth, run.state.value.update]"
    />
    <Errors :run="run" :report="report" />
  </DemoFrame>
</template>
