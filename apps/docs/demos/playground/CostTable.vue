<script setup lang="ts">
/** The cost of a call on each protocol, side by side. */
import { COST_ROWS } from './costs.ts';
import { type Call, PROTOCOLS, type ProtocolName } from './model.ts';

/** `calls` has only calls that have returned. */
defineProps<{ calls: Partial<Record<ProtocolName, readonly Call[]>>; current: ProtocolName }>();
</script>

<template>
  <table class="kit-table play-costs">
    <thead>
      <tr
        ><td />
        <th v-for="(_, name) in PROTOCOLS" :key="name" scope="col" :aria-current="name === current">{{ name }}</th></tr
      >
    </thead>
    <tbody>
      <tr
        ><th scope="row">Members</th
        ><td v-for="({ members }, name) in PROTOCOLS" :key="name">{{ members.length }}</td></tr
      >
      <tr
        ><th scope="row">Tolerates</th
        ><td v-for="({ tolerates }, name) in PROTOCOLS" :key="name">{{ tolerates }}</td></tr
      >
      <tr v-for="(figure, title) in COST_ROWS" :key="title">
        <th scope="row">{{ title }}</th>
        <td v-for="(_, name) in PROTOCOLS" :key="name">{{ figure(calls[name] ?? []) }}</td>
      </tr>
    </tbody>
  </table>
</template>
