<script setup lang="ts">
/** The page of PACELC: wires the pure parts to the kit's frame. */
import { computed, shallowRef } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import { percent } from '../kit/format.ts';
import GoalList from '../kit/GoalList.vue';
import { usePlay } from '../kit/use-play.ts';
import { useRun } from '../kit/use-run.ts';
import { codeFor } from './code.ts';
import { inMs, pacelcDemo, rules } from './demo.ts';
import './pacelc.css';
import Plot from './Plot.vue';
import { labelOf, ORDER, SETTINGS, type Setting } from './state.ts';

const run = useRun(shallowRef(pacelcDemo));
const play = usePlay(run, rules);
const coming = computed(() => (play.coming.value?.type === 'measure' ? play.coming.value.setting : null));
const shown = computed(() => (run.action.value?.type === 'measure' ? run.action.value.setting : null));
const label = (setting: Setting) => labelOf(run.state.value.points[setting]!, run.state.value);
const DISTANCES = { 1: 'one building, 1 ms', 10: 'one country, 10 ms', 50: 'two continents, 50 ms' };
const WAITS = { 0: 'at once', 20: 'after 20 ms', 100: 'after 100 ms', 500: 'after 500 ms' };
const change = (part: 'delayMs' | 'afterMs', value: string | number): void => {
  const { delayMs, afterMs } = run.state.value;
  run.act({ type: 'network', ...{ delayMs, afterMs }, [part]: Number(value) });
};
</script>

<template>
  <DemoFrame :demo="pacelcDemo" :run="run" :play="play" :code="codeFor(run.state.value)">
    <div class="pacelc-two">
      <Plot :state="run.state.value" :shown="shown" />
      <div>
        <table class="kit-table pacelc-table">
          <thead>
            <tr
              ><th scope="col">Setting</th><th scope="col">Read</th><th scope="col">Write</th><th scope="col">Stale</th
              ><th scope="col">Class</th></tr
            >
          </thead>
          <tbody>
            <tr
              v-for="(setting, i) in ORDER"
              :key="setting"
              :class="{ shown: setting === shown, coming: setting === coming }"
            >
              <th scope="row"><span class="pacelc-number">{{ i + 1 }}</span> {{ SETTINGS[setting].name }}</th>
              <template v-if="run.state.value.points[setting]">
                <td>{{ inMs(run.state.value.points[setting]!.readMs) }}</td>
                <td>{{ inMs(run.state.value.points[setting]!.writeMs) }}</td>
                <td :class="run.state.value.points[setting]!.old === 0 ? 'holds' : 'broken'">{{
                  percent(run.state.value.points[setting]!.old)
                }}</td>
                <td
                  >{{ label(setting).letters }}
                  <small v-if="label(setting).note" class="pacelc-only">{{ label(setting).note }}</small></td
                >
              </template>
              <td v-else colspan="4"
                ><button type="button" class="kit-button small" @click="run.act({ type: 'measure', setting })"
                  >Measure<span class="visually-hidden"> {{ SETTINGS[setting].name }}</span></button
                ></td
              >
            </tr>
          </tbody>
        </table>
        <p class="kit-quiet pacelc-real"
          >A means available, C linearizable, and L that the store gives up linearizability, usually for lower latency.
          A dash means neither A nor C. With R = W = 2, every request waits, and reads during a write can still go back
          in time.</p
        >
        <p class="kit-quiet pacelc-real"
          >In 2012 Dynamo, Cassandra and Riak were PA/EL, VoltDB, Megastore and HBase PC/EC, PNUTS PC/EL, and MongoDB
          PA/EC (Abadi).</p
        >
      </div>
      <div class="pacelc-network">
        <fieldset class="kit-choices">
          <legend>How far apart are the nodes?</legend>
          <label v-for="(title, ms) in DISTANCES" :key="ms"
            ><input
              type="radio"
              name="pacelc-delay"
              :checked="Number(ms) === run.state.value.delayMs"
              @change="change('delayMs', ms)"
            />{{ title }}</label
          >
        </fieldset>
        <fieldset class="kit-choices">
          <legend>When is a write read elsewhere?</legend>
          <label v-for="(title, ms) in WAITS" :key="ms"
            ><input
              type="radio"
              name="pacelc-after"
              :checked="Number(ms) === run.state.value.afterMs"
              @change="change('afterMs', ms)"
            />{{ title }}</label
          >
        </fieldset>
      </div>
      <GoalList class="pacelc-goals" :goals="pacelcDemo.goals" :run="run" />
    </div>
  </DemoFrame>
</template>
