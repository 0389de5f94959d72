<script setup lang="ts">
/** One column per node: its load against the capacity, and a button that crashes it. */
import { computed } from 'vue';
import { number } from '../kit/format.ts';
import { NAMES, type State } from './state.ts';

const props = defineProps<{ state: State }>();
const emit = defineEmits<{ crash: [node: string] }>();

/** The load at the top of the chart. Higher bars are clipped. */
const MAX_LOAD = 2_600;
const heightOf = (load: number): string => `${(100 * Math.min(load, MAX_LOAD)) / MAX_LOAD}%`;

const columns = computed(() => {
  const { loads, initialLoads, capacity, failures } = props.state;
  return NAMES.map((name, slot) => {
    const load = loads[slot]!;
    const isDown = failures.some((failure) => failure.slot === slot);
    return {
      name,
      load,
      isDown,
      isOver: load > capacity,
      own: Math.min(load, initialLoads[slot]!),
      colour: `var(--node-${slot})`,
    };
  });
});
</script>

<template>
  <figure class="cascade-loads">
    <ul>
      <li v-for="{ name, load, own, isDown, isOver, colour } in columns" :key="name" :style="{ '--colour': colour }">
        <div class="cascade-bar" aria-hidden="true">
          <i class="cascade-inherited" :style="{ height: heightOf(load) }" />
          <i :style="{ height: heightOf(own) }" />
          <span class="cascade-capacity" :style="{ bottom: heightOf(state.capacity) }" />
        </div>
        <b>{{ name }}</b>
        <span :class="{ broken: isDown || isOver }">{{ isDown ? 'down' : `${isOver ? '▲' : ''}${number(load)}` }}</span>
        <!-- A disabled button would lose the keyboard focus. -->
        <button type="button" class="kit-button small" :aria-disabled="isDown" @click="isDown || emit('crash', name)"
          >Crash<span class="visually-hidden"> {{ name }}</span></button
        >
      </li>
    </ul>
    <figcaption class="kit-quiet"
      >Requests per second. The dashed line is the capacity, and striped load comes from failed nodes.</figcaption
    >
  </figure>
</template>
