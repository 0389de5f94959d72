<script setup lang="ts">
/** Shows the bytes and a description of each field. Hovering over one highlights the other. */
import { computed, ref, watch } from 'vue';
import { counted, number } from '../kit/format.ts';
import type { Part } from './explained.ts';

const props = defineProps<{ bytes: Uint8Array; parts: readonly Part[] }>();
const FIRST = 192;
const shown = ref(FIRST);
const pointed = ref<number>();
watch(
  () => props.bytes,
  () => {
    shown.value = FIRST;
    pointed.value = undefined;
  },
);

/** Parts that begin among the bytes that are shown. */
const parts = computed(() => props.parts.filter((part) => part.from < shown.value));
const partOf = computed(() => {
  const index = new Int32Array(Math.min(shown.value, props.bytes.length)).fill(-1);
  for (const [i, part] of parts.value.entries()) index.fill(i, part.from, part.to);
  return index;
});
const rows = computed(() =>
  Array.from({ length: Math.ceil(partOf.value.length / 16) }, (_, row) =>
    Array.from({ length: Math.min(16, partOf.value.length - 16 * row) }, (_, i) => 16 * row + i),
  ),
);
const left = computed(() => props.bytes.length - partOf.value.length);
const list = ref<HTMLElement>();
function onKey(event: KeyboardEvent): void {
  const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (by === undefined) return;
  event.preventDefault();
  pointed.value = Math.min(parts.value.length - 1, Math.max(0, (pointed.value ?? -1) + by));
  list.value?.children[pointed.value]?.scrollIntoView({ block: 'nearest' });
}
const two = (byte: number): string => byte.toString(16).padStart(2, '0');
</script>

<template>
  <div class="explain-bytes">
    <div
      class="explain-hex"
      tabindex="0"
      role="region"
      aria-label="Bytes in hexadecimal"
      @pointerleave="pointed = undefined"
    >
      <div v-for="(row, r) in rows" :key="r" class="explain-row">
        <span class="explain-offset">{{ 16 * r }}</span>
        <code class="explain-row-bytes"
          ><span
            v-for="at in row"
            :key="at"
            :class="[
              parts[partOf[at]!]?.kind,
              { odd: partOf[at]! % 2 === 1, pointed: pointed !== undefined && partOf[at] === pointed },
            ]"
            @pointerenter="pointed = partOf[at]! >= 0 ? partOf[at] : undefined"
            >{{
              two(bytes[at]!)
            }}</span
          ></code
        >
      </div>
      <p v-if="left > 0" class="explain-more">
        <button type="button" class="kit-button small" @click="shown += 1024"
          >Show {{ number(Math.min(1024, left)) }} more</button
        >
        <span class="kit-quiet">{{ counted(left, 'byte is', 'bytes are') }} left</span>
      </p>
    </div>
    <ol
      ref="list"
      class="explain-parts"
      tabindex="0"
      aria-label="Fields; use the arrow keys to move between them"
      @keydown="onKey"
    >
      <li
        v-for="(part, i) in parts"
        :key="part.from"
        :class="[part.kind, { odd: i % 2 === 1, pointed: i === pointed }]"
        @pointerenter="pointed = i"
        @pointerleave="pointed = undefined"
      >
        <span class="explain-range">{{ part.from }}{{ part.to - part.from > 1 ? `–${part.to - 1}` : '' }}</span>
        <!-- biome-ignore format: wrapping would change the rendered spaces -->
        <span><strong>{{ part.name }}</strong> <code>{{ part.value }}</code> <span class="kit-quiet">{{ part.meaning }}</span></span>
      </li>
    </ol>
  </div>
</template>
