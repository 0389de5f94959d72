<script setup lang="ts">
/** The result for a history that the board cannot hold. It takes the place of the board and of its verdicts. */
import { layOut, TIME_LINE_CSS, timeLineShape } from '@dsys/drawing';
import { computed, ref } from 'vue';
import Drawing from '../kit/Drawing.ts';
import { useSize } from '../kit/use-size.ts';
import type { JudgedHistory, RefusedHistory } from './import.ts';
import { lines, type ProcessName } from './results.ts';
import VerdictBanner from './VerdictBanner.vue';
import Verdicts from './Verdicts.vue';

const props = defineProps<{ history: JudgedHistory | RefusedHistory }>();
const box = ref<HTMLElement>();
const { width } = useSize(box);
const picture = computed(() => {
  const timeLine = props.history.type === 'judged' ? props.history.timeLine : null;
  return timeLine && timeLineShape(timeLine, layOut(timeLine, width.value));
});
const nameOf: ProcessName = (process) => `process ${process}`;
</script>

<template>
  <div ref="box">
    <p v-if="history.type === 'refused'" class="check-verdict unknown" role="alert">
      <span aria-hidden="true">?</span>
      <strong>Not checked.</strong>
      {{ history.reason }}
    </p>
    <template v-else>
      <VerdictBanner :verdicts="history.verdicts" :model="history.kind.model" :name-of="nameOf" />
      <div v-if="picture" class="kit-scroll" role="group" aria-label="Your history on a time line" tabindex="0">
        <Drawing :shape="picture" :css="TIME_LINE_CSS" />
      </div>
      <section class="kit-part" aria-labelledby="check-verdicts">
        <h2 id="check-verdicts" class="kit-h">Consistency checks</h2>
        <Verdicts :lines="lines(history.verdicts, nameOf)" />
      </section>
    </template>
  </div>
</template>
