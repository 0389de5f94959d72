<script setup lang="ts">
/** The voters and which of them have agreed. A joint configuration adds a row for the outgoing voters. */
import type { RaftTypes } from '@dsys/raft';
import { computed } from 'vue';
import { plural } from '../kit/format.ts';
import { listed } from '../player/acts.ts';
import { colourOf, type Stage } from '../player/scene.ts';
import { decisionsOf } from './pending-decisions.ts';

const props = defineProps<{ stage: Stage<RaftTypes> }>();
const decisions = computed(() => decisionsOf(props.stage));
</script>

<template>
  <section class="raft-decisions" aria-labelledby="raft-decisions">
    <h2 id="raft-decisions" class="kit-h">Required majorities</h2>
    <p v-if="decisions.length === 0" class="kit-quiet">No election or entry is pending. Both need a majority.</p>
    <div v-for="{ node, question, halves, learners, recovering } in decisions" :key="node" class="raft-decision">
      <p>{{ question }}</p>
      <p v-for="({ voters, agreeing, needed }, i) in halves" :key="i" class="raft-half">
        <span v-if="halves.length > 1" class="raft-which">{{ i === 0 ? 'new' : 'old' }}</span>
        <span
          v-for="{ id, agrees } in voters"
          :key="id"
          class="raft-voter"
          :class="{ agrees }"
          :style="{ '--colour': `var(--node-${colourOf(stage, id)})` }"
          >{{ id }} <span aria-hidden="true">{{ agrees ? '✓' : '·' }}</span
          ><span class="visually-hidden">{{ agrees ? 'yes' : 'not yet' }}</span></span
        >
        <span v-if="agreeing >= needed" class="raft-enough">{{ agreeing }} of {{ voters.length }}: a majority</span>
        <span v-else class="kit-quiet">{{ agreeing }} of {{ voters.length }}, {{ needed }} needed</span>
      </p>
      <p v-if="halves.length > 1" class="kit-quiet">The members are changing: both rows must have enough.</p>
      <p v-if="learners.length > 0" class="kit-quiet"
        >{{ listed(learners) }} {{ plural(learners.length, 'learns', 'learn') }}, and
        {{ plural(learners.length, 'is', 'are') }} not asked.</p
      >
      <p v-for="id in recovering" :key="id" class="kit-quiet"
        >{{ id }} is recovering: it does not vote or count toward a quorum.</p
      >
    </div>
  </section>
</template>
