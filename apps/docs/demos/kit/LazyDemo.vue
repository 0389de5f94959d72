<script setup lang="ts">
/** Loads a demo's code when it scrolls into view. Until then, a placeholder reserves its space. */
import { type Component, onBeforeUnmount, onMounted, ref, shallowRef } from 'vue';

const props = defineProps<{ load: () => Promise<{ default: Component }> }>();
const place = ref<HTMLElement>();
const demo = shallowRef<Component>();
const failure = ref('');
let observer: IntersectionObserver | undefined;

async function load(): Promise<void> {
  observer?.disconnect();
  failure.value = '';
  try {
    demo.value = (await props.load()).default;
  } catch (error) {
    failure.value = error instanceof Error ? error.message : String(error);
  }
}

onMounted(() => {
  // Only a loaded demo keeps its run in the address, and a reload may restore a scroll position below the demo.
  if (location.hash.startsWith('#run=')) return void load();

  observer = new IntersectionObserver((entries) => {
    if (entries.some((entry) => entry.isIntersecting)) void load();
  });
  observer.observe(place.value!);
});
onBeforeUnmount(() => observer?.disconnect());
</script>

<template>
  <div ref="place" class="kit-place" :class="{ waiting: !demo }">
    <component :is="demo" v-if="demo" />
    <p v-else-if="failure" role="alert">
      The demo could not be loaded ({{ failure }}).
      <button type="button" class="kit-button" @click="load">Try again</button>
    </p>
    <p v-else class="kit-quiet">Loading the demo …</p>
    <noscript><p>The demo runs in your browser, so it needs JavaScript.</p></noscript>
  </div>
</template>
