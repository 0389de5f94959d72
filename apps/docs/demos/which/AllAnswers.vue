<script setup lang="ts">
/** All packages that the questions lead to, for a reader who would rather see them at once. */
import { withBase } from 'vitepress';
import { ANSWERS } from './choose.ts';
import PackageLinks from './PackageLinks.vue';
</script>

<template>
  <table class="stacked">
    <thead>
      <tr
        ><th>Use case</th><th>Package</th><th>Settings</th><th>Experiment</th></tr
      >
    </thead>
    <tbody>
      <tr v-for="(answer, id) in ANSWERS" :key="id">
        <td>{{ answer.title }}</td>
        <td data-label="Package"><PackageLinks :packages="answer.packages" /></td>
        <td data-label="Settings">{{ answer.settings }}</td>
        <td data-label="Experiment"
          ><a :href="withBase(`/${answer.experiment.link}`)">{{ answer.experiment.text }}</a></td
        >
      </tr>
    </tbody>
  </table>
</template>
