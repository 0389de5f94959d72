<script setup lang="ts">
/** Appends, flushes and power failures on the in-memory disk of `@dsys/wal`. */
import { MemoryDisk } from '@dsys/wal';
import { computed, ref } from 'vue';
import { counted } from '../kit/format.ts';
import WidgetFrame from '../widgets/WidgetFrame.vue';

const SHOWN_RECORDS = 6;
const disk = new MemoryDisk();
disk.open();

/** The positions of the last record, and of the last one that is on disk. */
const appended = ref(0);
const durable = ref(0);
const status = ref('');
const positions = computed(() =>
  Array.from({ length: SHOWN_RECORDS }, (_, i) => Math.max(0, appended.value - SHOWN_RECORDS) + i + 1),
);

function append(): void {
  appended.value = disk.append([Uint8Array.of(1)]).last;
  status.value = `Record ${appended.value} is only in the cache, so it is not acknowledged yet.`;
}

function flush(): void {
  if (!disk.flush()) {
    status.value = 'Every record is already on disk. Append another one.';
    return;
  }
  status.value = `One flush makes ${counted(appended.value - durable.value, 'record')} durable. All appends are now acknowledged.`;
  durable.value = disk.flushed();
}

function cutPower(): void {
  disk.crash();
  disk.open();
  const recovered = disk.load().records.length;
  status.value = `Recovery replays ${counted(recovered, 'record')}. The power failure erased ${counted(appended.value - recovered, 'unacknowledged record')}.`;
  appended.value = recovered;
}

// Start with one durable record and one that a crash would erase.
append();
flush();
append();
</script>

<template>
  <WidgetFrame :status="status">
    <div v-for="(last, title) in { 'Operating system’s cache': appended, Disk: durable }" :key="title">
      <b>{{ title }}</b>
      <div class="widget-cells" :style="{ '--count': SHOWN_RECORDS }">
        <span
          v-for="position in positions"
          :key="position"
          :class="{ filled: position <= durable, marked: position > durable && position <= last }"
          >{{
            position <= last ? position : ''
          }}</span
        >
      </div>
    </div>
    <template #controls>
      <button type="button" class="kit-button primary" @click="append">Append</button>
      <button type="button" class="kit-button" @click="flush">Flush</button>
      <button type="button" class="kit-button" @click="cutPower">Cut the power</button>
    </template>
  </WidgetFrame>
</template>
