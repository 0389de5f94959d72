<script setup lang="ts">
/** The registers of a small HyperLogLog, which grow with the logarithm of the cardinality. */
import { HyperLogLog } from '@dsys/hll';
import { computed, ref } from 'vue';
import { countedKeys } from '../kit/counted-keys.ts';
import { counted, percent } from '../kit/format.ts';
import RadioGroup from '../widgets/RadioGroup.vue';
import TextField from '../widgets/TextField.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import HashBits from './HashBits.vue';
import { landingOf } from './sketches.ts';

const PRECISION = 6;
/** The rank at which a register's bar is full. */
const FULL_RANK = 16;

const name = ref('zoe');
const visitors = ref(1);
const landing = computed(() => landingOf(name.value, PRECISION));
const sketch = computed(() => {
  const filled = HyperLogLog.create({ precision: PRECISION });
  filled.addMany(countedKeys(1, 0, visitors.value - 1));
  filled.add(name.value);
  return filled;
});
const ranks = computed(() => [...sketch.value.registers()]);
const status = computed(() => {
  const estimate = Math.round(sketch.value.estimate('improved'));
  const error = percent(Math.abs(estimate / visitors.value - 1));
  const { index, rank } = landing.value;
  const kept = ranks.value[index]! > rank ? `, which already holds ${ranks.value[index]}` : '';
  return `Your name has rank ${rank} and selects register ${index}${kept}. The estimate is ${counted(estimate, 'visitor')}, an error of ${error}.`;
});
</script>

<template>
  <WidgetFrame :status="status">
    <HashBits :name="name" :index-bits="PRECISION" />
    <div
      class="widget-cells"
      style="--count: 16;"
      role="img"
      :aria-label="`${ranks.length} registers, of which the highest is ${Math.max(...ranks)}`"
    >
      <span
        v-for="(rank, i) in ranks"
        :key="i"
        class="register"
        :class="{ marked: i === landing.index }"
        :style="{ '--level': `${(100 * rank) / FULL_RANK}%` }"
        >{{
          rank
        }}</span
      >
    </div>
    <template #controls>
      <TextField v-model="name" label="Name" :max-length="40" />
      <RadioGroup v-model="visitors" label="Visitors" :values="[1, 100, 1_000, 100_000]" />
    </template>
  </WidgetFrame>
</template>

<style scoped>
.register {
  background: linear-gradient(
    to top,
    color-mix(in srgb, var(--role-action) 30%, var(--page)) var(--level),
    var(--page) 0
  );
  font-size: 0.8rem;
}
</style>
