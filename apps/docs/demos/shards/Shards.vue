<script setup lang="ts">
/** The shards demo: choose when the caller stops, and play the transfer or step through it. */
import { ref, watch, watchEffect } from 'vue';
import { readingMs } from '../kit/reading-time.ts';
import SpeedSelect from '../kit/SpeedSelect.vue';
import { STORIES, TICK_MS } from './story.ts';
import TransferPicture from './TransferPicture.vue';
import { useTransfer } from './use-transfer.ts';

const { stop, step, lastStep, tick, frames, frame, caption } = useTransfer();
const isPlaying = ref(false);
const speed = ref(1);

function goTo(target: number): void {
  isPlaying.value = false;
  step.value = Math.min(target, lastStep.value);
}

function toggle(): void {
  isPlaying.value = !isPlaying.value;
  if (step.value === 0 || step.value === lastStep.value) step.value = 1;
}

function showNextFrame(): void {
  if (tick.value < frames.value.length - 1) tick.value++;
  else step.value++;
  if (step.value === lastStep.value) isPlaying.value = false;
}

watch(stop, () => goTo(0));
watchEffect((onCleanup) => {
  if (!isPlaying.value || frames.value.length === 0) return;
  // Virtual time stands still while the user reads a new caption.
  const timer = setTimeout(showNextFrame, (tick.value === 0 ? readingMs(caption.value) : TICK_MS) / speed.value);
  onCleanup(() => clearTimeout(timer));
});
</script>

<template>
  <section class="kit shards" aria-label="Demo">
    <div class="kit-now">
      <div class="kit-status"
        ><p class="kit-event"
          >Step {{ step + 1 }} of {{ lastStep + 1 }}, at {{ (frame.nowMs / 1_000).toFixed(1) }} s</p
        ></div
      >
      <div class="kit-now-text"><p class="kit-sentence" role="status">{{ caption }}</p></div>
      <div class="kit-time" role="group" aria-label="Time">
        <button type="button" class="kit-button primary kit-play" @click="toggle">
          <span aria-hidden="true">{{ isPlaying ? '❚❚' : '▶' }}</span> {{ isPlaying ? 'Pause' : 'Play' }}
        </button>
        <button type="button" class="kit-button" @click="goTo(step + 1)">Next</button>
        <button type="button" class="kit-button" @click="goTo(0)">Reset</button>
        <SpeedSelect v-model="speed" />
      </div>
    </div>
    <TransferPicture :frame="frame" />
    <fieldset class="kit-choices">
      <legend>The caller stops</legend>
      <label v-for="(_, value) in STORIES" :key="value"
        ><input v-model="stop" type="radio" name="shards-stop" :value="value" />{{ value }}</label
      >
    </fieldset>
  </section>
</template>
