<script setup lang="ts">
/** The result for the reader's own history. It takes the place of the board and of its verdicts. */
import { layOut, legendOf, TIME_LINE_CSS, timeLineShape } from '@dsys/drawing';
import { computed, ref, watch } from 'vue';
import Drawing from '../kit/Drawing.ts';
import { number } from '../kit/format.ts';
import { useSize } from '../kit/use-size.ts';
import { MAX_STEPS } from './import.ts';
import { lines, type ProcessName } from './results.ts';
import { revealRefused } from './reveal.ts';
import type { OwnResult } from './use-own-history.ts';
import VerdictBanner from './VerdictBanner.vue';
import Verdicts from './Verdicts.vue';

const props = defineProps<{ history: OwnResult }>();
defineEmits<{ stop: [] }>();
const box = ref<HTMLElement>();
const { width } = useSize(box);
const timeLine = computed(() => (props.history.type === 'judged' ? props.history.timeLine : null));
const picture = computed(() => timeLine.value && timeLineShape(timeLine.value, layOut(timeLine.value, width.value)));
const legend = computed(() => timeLine.value && legendOf(timeLine.value));
const scroller = ref<HTMLElement>();
watch(picture, () => scroller.value && revealRefused(scroller.value), { flush: 'post' });
const nameOf: ProcessName = (process) => `process ${process}`;
</script>

<template>
  <div ref="box">
    <p v-if="history.type === 'running'" class="check-running">
      <label>
        Searching for an order: {{ number(history.steps) }} of at most {{ number(MAX_STEPS) }} steps
        <progress :value="history.steps" :max="MAX_STEPS" />
      </label>
      <button type="button" class="kit-button" @click="$emit('stop')">Stop</button>
    </p>
    <p v-else-if="history.type === 'refused'" class="check-verdict unknown" role="alert">
      <span aria-hidden="true">?</span>
      <strong>Not checked.</strong>
      {{ history.reason }}
    </p>
    <template v-else>
      <VerdictBanner :verdicts="history.verdicts" :model="history.kind.model" :name-of="nameOf" />
      <div
        v-if="picture"
        ref="scroller"
        class="kit-scroll"
        role="group"
        aria-label="Your history on a time line"
        tabindex="0"
      >
        <Drawing :shape="picture" :css="TIME_LINE_CSS" />
      </div>
      <p v-if="legend" class="kit-quiet check-how">{{ legend }}</p>
      <section class="kit-part" aria-labelledby="check-verdicts">
        <h2 id="check-verdicts" class="kit-h">Consistency checks</h2>
        <Verdicts :lines="lines(history.verdicts, nameOf)" />
      </section>
    </template>
  </div>
</template>
