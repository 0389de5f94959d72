<script setup lang="ts">
/** The lock demo: a timeline of the three processes, and below it what the store and the resource know. */
import { computed } from 'vue';
import SpeedSelect from '../kit/SpeedSelect.vue';
import { TTL_SECONDS } from './cluster.ts';
import Lanes from './Lanes.vue';
import './lock.css';
import type { Id } from './processes.ts';
import { captionOf, isStale } from './story.ts';
import { useLock } from './use-lock.ts';

const { snapshot, isPlaying, speed, checksTokens, failure, restart, toggle, forward, togglePaused } = useLock();

const events = computed(() => snapshot.value.events);
const isPaused = (id: Id): boolean => snapshot.value.paused.includes(id);

const holder = computed(() => {
  const { store } = snapshot.value;
  if (typeof store === 'string') return null;
  const owner = events.value.find((event) => event.type === 'acquired' && event.token === store.token);
  return { ...store, id: owner?.id ?? 'a waiter' };
});
const writes = computed(() => events.value.filter((event) => event.type === 'write'));
const lastAccepted = computed(() => writes.value.findLast(({ isAccepted }) => isAccepted));
const stale = computed(() => writes.value.findLast(isStale));
</script>

<template>
  <section class="kit lock" aria-label="Demo">
    <div class="kit-now">
      <div class="kit-status"><p class="kit-event">{{ (snapshot.nowMs / 1_000).toFixed(1) }} s</p></div>
      <div class="kit-now-text">
        <p class="kit-sentence" role="status">{{ captionOf(events) }}</p>
        <p v-if="failure" class="kit-error" role="alert"
          >The demo has failed: {{ failure }} Press Reset to run it again.</p
        >
      </div>
      <div class="kit-time" role="group" aria-label="Time">
        <button type="button" class="kit-button primary kit-play" @click="toggle">
          <span aria-hidden="true">{{ isPlaying ? '❚❚' : '▶' }}</span> {{ isPlaying ? 'Pause' : 'Play' }}
        </button>
        <button type="button" class="kit-button" @click="forward">+1 s</button>
        <button type="button" class="kit-button" @click="restart">Reset</button>
        <SpeedSelect v-model="speed" />
      </div>
    </div>

    <Lanes v-slot="{ id }" :events="events" :now-ms="snapshot.nowMs">
      <button type="button" class="kit-button small" @click="togglePaused(id)"
        >{{ isPaused(id) ? 'Resume' : 'Pause' }} {{ id }}</button
      >
    </Lanes>

    <div class="lock-parties">
      <section aria-labelledby="lock-store">
        <h2 id="lock-store" class="kit-h">The store</h2>
        <p v-if="holder">Holder: <b>{{ holder.id }}</b>, token {{ holder.token }}</p>
        <p v-else>{{ snapshot.store === 'free' ? 'No holder' : 'No leader' }}</p>
        <p>Lease: {{ holder ? `${holder.remainingSeconds} s left` : '–' }}</p>
        <span class="lock-lease" aria-hidden="true"
          ><i :style="{ width: `${(100 * (holder?.remainingSeconds ?? 0)) / TTL_SECONDS}%` }" /></span
        >
      </section>
      <section aria-labelledby="lock-resource">
        <h2 id="lock-resource" class="kit-h">The resource</h2>
        <p>Highest token: <b>{{ snapshot.highestToken || '–' }}</b></p>
        <p>Last writer: <b>{{ lastAccepted?.id ?? '–' }}</b></p>
        <label><input v-model="checksTokens" type="checkbox" /> Check tokens</label>
      </section>
    </div>

    <p v-if="stale" class="lock-verdict" :class="{ failed: stale.isAccepted }">
      <template v-if="stale.isAccepted">
        <strong>The lock alone was not enough.</strong> {{ stale.id }} wrote with token {{ stale.token }} after a write
        with token {{ stale.highest }}.
      </template>
      <template v-else>
        <strong>Fenced:</strong> token {{ stale.token }} is below {{ stale.highest }}, so the write of
        {{ stale.id }} had no effect. Now clear
        <i>Check tokens</i>, and press Reset and Play.
      </template>
    </p>
  </section>
</template>
