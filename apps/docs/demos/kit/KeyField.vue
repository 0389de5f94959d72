<script setup lang="ts">
/**
 * Draws many items on a canvas, one cell each, coloured by owner. A highlighted item fills its cell and the others are
 * dots, so the picture does not rely on colour.
 */
import { useData } from 'vitepress';
import { onBeforeUnmount, onMounted, ref, watch } from 'vue';

const props = defineProps<{
  /** 1 for a highlighted cell. */
  marked: Uint8Array;
  /** Colour of each cell as a CSS variable's name, by number; without it dots are still and marks are `--role-moved`. */
  colours?: Uint16Array;
  columns: number;
  label: string;
}>();

const canvas = ref<HTMLCanvasElement>();
const { isDark } = useData();
let observer: ResizeObserver | undefined;

function draw(): void {
  const element = canvas.value;
  const context = element?.getContext('2d');
  if (!element || !context) return;
  const rows = Math.ceil(props.marked.length / props.columns);
  const ratio = window.devicePixelRatio || 1;
  const width = Math.round(element.clientWidth * ratio);
  const cell = width / props.columns;
  element.width = width;
  element.height = Math.round(cell * rows);
  const style = getComputedStyle(element);
  const named = new Map<string, string>();
  const colour = (name: string): string => {
    let value = named.get(name);
    if (value === undefined) named.set(name, (value = style.getPropertyValue(name)));
    return value;
  };
  props.marked.forEach((mark, i) => {
    const name = props.colours ? `--node-${props.colours[i]! % 10}` : mark ? '--role-moved' : '--key-still';
    const size = mark ? Math.max(cell - ratio * 0.6, cell * 0.8) : props.colours ? cell * 0.5 : cell * 0.42;
    const inset = (cell - size) / 2;
    context.fillStyle = colour(name);
    context.fillRect((i % props.columns) * cell + inset, Math.floor(i / props.columns) * cell + inset, size, size);
  });
}

onMounted(() => {
  observer = new ResizeObserver(draw);
  observer.observe(canvas.value!);
});
onBeforeUnmount(() => observer?.disconnect());
watch(() => [props.marked, props.colours, props.columns, isDark.value], draw, { flush: 'post' });
</script>

<template>
  <canvas ref="canvas" class="kit-field" role="img" :aria-label="label" />
</template>
