<script setup lang="ts">
import { computed } from 'vue';
import type { GeneralsRun } from './demo.ts';
import { MEANS, NODES, ORDERS, WITHSTANDS, wordOf } from './state.ts';

const props = defineProps<{ run: GeneralsRun }>();
const state = computed(() => props.run.state.value);
const generals = computed(() => Array.from({ length: state.value.nodes }, (_, general) => general));
const receivers = (from: number): number[] =>
  generals.value.filter((to) => to !== 0 && to !== from && !state.value.traitors.includes(to));
</script>

<template>
  <div class="generals-controls">
    <fieldset class="kit-choices generals-traitors">
      <legend>Who is a traitor?</legend>
      <label v-for="general in generals" :key="general"
        ><input
          type="checkbox"
          :checked="state.traitors.includes(general)"
          @change="run.act({ type: 'turn', general })"
        />General {{ general }}</label
      >
    </fieldset>
    <div
      v-for="from in state.traitors"
      :key="from"
      class="generals-words"
      role="group"
      :aria-label="`Messages from ${from}`"
    >
      <span>{{ from }} tells</span>
      <button
        v-for="to in receivers(from)"
        :key="to"
        type="button"
        class="kit-button small"
        @click="run.act({ type: 'tell', from, to })"
        >{{ to }}: “{{ wordOf(state, from, to) }}”</button
      >
      <span v-if="receivers(from).length === 0" class="kit-quiet">no loyal recipient</span>
    </div>
    <fieldset class="kit-choices">
      <legend>Number of generals</legend>
      <label v-for="nodes in NODES" :key="nodes"
        ><input
          type="radio"
          name="generals-nodes"
          :checked="nodes === state.nodes"
          @change="run.act({ type: 'generals', nodes })"
        />{{ nodes }}</label
      >
    </fieldset>
    <div class="generals-pair">
      <fieldset class="kit-choices">
        <legend>Messages</legend>
        <label v-for="means in MEANS" :key="means"
          ><input
            type="radio"
            name="generals-means"
            :checked="means === state.means"
            @change="run.act({ type: 'means', means })"
          />{{ means === 'spoken' ? 'oral' : means }}</label
        >
      </fieldset>
      <fieldset class="kit-choices">
        <legend>Rounds</legend>
        <label v-for="traitors in WITHSTANDS" :key="traitors"
          ><input
            type="radio"
            name="generals-rounds"
            :checked="traitors === state.withstands"
            @change="run.act({ type: 'withstands', traitors })"
          />{{ traitors + 1 }}</label
        >
      </fieldset>
      <fieldset class="kit-choices">
        <legend>The commander’s order</legend>
        <label v-for="order in ORDERS" :key="order"
          ><input
            type="radio"
            name="generals-order"
            :checked="order === state.order"
            @change="run.act({ type: 'order', order })"
          />{{ order }}</label
        >
      </fieldset>
    </div>
  </div>
</template>
