<script setup lang="ts">
/** The page of explain: wires the pure parts to the kit's frame. */
import { computed, ref, shallowRef, watch } from 'vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import ByteView from './ByteView.vue';
import { explainDemo, explainedOf } from './demo.ts';
import './explain.css';
import Meaning from './Meaning.vue';
import Open from './Open.vue';
import { bytesOf } from './state.ts';

const demo = shallowRef(explainDemo);
const run = useRun(demo);
const state = computed(() => run.state.value);
const data = computed(() => state.value.data);
const bytes = computed(() => bytesOf(data.value));
const explained = computed(() => explainedOf(state.value));
/** The earlier blob is hidden then, so that its description is not taken for that of the new one. */
const isRefused = ref(false);
watch(run.history, () => (isRefused.value = false), { flush: 'sync' });
const code = computed(() => (isRefused.value ? '' : explained.value.code.join('\n')));
</script>

<template>
  <DemoFrame
    :demo="demo"
    :run="run"
    :code="code"
    :caption="isRefused ? 'Your blob could not be read.' : undefined"
    link-note="The link holds the blob."
  >
    <div class="kit-two">
      <Open :run="run" :is-refused="isRefused" @refuse="isRefused = true" />
      <GoalList :goals="demo.goals" :run="run" />
    </div>
    <section v-if="!isRefused" class="kit-part" aria-labelledby="explain-bytes">
      <h2 id="explain-bytes" class="kit-h">{{ state.name }} <small>{{ state.source }}</small></h2>
      <ByteView :key="run.resetCount.value" :bytes="bytes" :parts="explained.parts" />
    </section>
    <section v-if="!isRefused" class="kit-part" aria-label="Its meaning">
      <Meaning :run="run" />
    </section>
  </DemoFrame>
</template>
