<script setup lang="ts">
/** Two concurrent transactions. The reader chooses what each one reads, and the checker judges the history. */
import { checkTransactions, type HistoryEvent } from '@dsys/check';
import { computed, reactive } from 'vue';
import RadioGroup from '../widgets/RadioGroup.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';

const LEVELS = ['read-committed', 'snapshot-isolation', 'serializable'] as const;
const EMPTY = '[ ]';
const transactions = reactive([
  { reads: 'x', result: EMPTY, results: [EMPTY, '[2]'], appendsTo: 'y', element: 1 },
  { reads: 'y', result: EMPTY, results: [EMPTY, '[1]'], appendsTo: 'x', element: 2 },
]);

const eventsOf = (type: 'invoke' | 'ok'): HistoryEvent[] =>
  transactions.map(({ reads, result, appendsTo, element }, process) => {
    const list: unknown = type === 'ok' ? JSON.parse(result) : null;
    return {
      process,
      type,
      f: 'txn',
      value: [
        ['r', reads, list],
        ['append', appendsTo, element],
      ],
    };
  });
const verdicts = computed(() =>
  LEVELS.map((level) => checkTransactions([...eventsOf('invoke'), ...eventsOf('ok')], { level })),
);
const status = computed(() => {
  const [anomaly] = verdicts.value.at(-1)!.anomalies;
  if (anomaly === undefined) return 'Both reads imply the same order, so the history is serializable.';
  return `Each transaction must precede the other, so no serial order exists. This is ${anomaly.title} (${anomaly.name}).`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <div class="widget-cells" style="--count: 2; --cell-height: 5.5rem;">
      <div
        v-for="({ reads, result, appendsTo, element }, i) in transactions"
        :key="i"
        class="filled"
        :style="{ '--colour': `var(--node-${i})` }"
      >
        <b>T{{ i }}</b>
        <span>reads {{ reads }} = {{ result }}</span>
        <span>appends {{ element }} to {{ appendsTo }}</span>
        <b>so it {{ result === EMPTY ? 'precedes' : 'follows' }} T{{ 1 - i }}</b>
      </div>
    </div>
    <div class="widget-cells" style="--count: 3; --cell-height: 4rem;">
      <span v-for="{ level, verdict } in verdicts" :key="level">
        {{ level.replace('-', ' ') }}
        <b :class="verdict === 'ok' ? 'holds' : 'broken'">{{ verdict === 'ok' ? 'allows it' : 'forbids it' }}</b>
      </span>
    </div>
    <template #controls>
      <RadioGroup
        v-for="(each, i) in transactions"
        :key="i"
        v-model="each.result"
        :label="`T${i} reads ${each.reads} as`"
        :values="each.results"
      />
    </template>
  </WidgetFrame>
</template>
