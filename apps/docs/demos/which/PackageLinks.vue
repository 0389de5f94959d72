<script setup lang="ts">
/** Links each package of an answer to its reference. */
import { withBase } from 'vitepress';

defineProps<{ packages: readonly string[] }>();
</script>

<template>
  <!-- biome-ignore format: wrapping would change the rendered spaces -->
  <span><template v-for="(name, i) in packages" :key="name">{{ i > 0 ? ', ' : '' }}<a :href="withBase(`/reference/${name}/`)">@dsys/{{ name }}</a></template></span>
</template>
