<script setup lang="ts">
/** Each node's release, and the format version in use. */
import type { RaftTypes } from '@dsys/raft';
import { computed } from 'vue';
import { colourOf, type Stage } from '../player/scene.ts';
import { releasesOf } from './releases.ts';

const props = defineProps<{ stage: Stage<RaftTypes> }>();
const releases = computed(() => releasesOf(props.stage));
</script>

<template>
  <section v-if="releases" class="raft-decisions" aria-labelledby="raft-releases">
    <h2 id="raft-releases" class="kit-h">Two releases</h2>
    <p class="raft-half">
      <span
        v-for="{ id, release } in releases.nodes"
        :key="id"
        class="raft-voter"
        :class="{ agrees: release === 'next release' }"
        :style="{ '--colour': `var(--node-${colourOf(stage, id)})` }"
        >{{ id }} <small>{{ release }}</small></span
      >
    </p>
    <p>{{ releases.step }}</p>
    <p class="kit-quiet">To change what a node runs, crash it and restart it as the other.</p>
  </section>
</template>
