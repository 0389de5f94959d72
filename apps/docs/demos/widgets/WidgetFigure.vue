<script setup lang="ts">
/** A widget in a guide, with the slot as its caption. Its space is reserved, so loading it moves no text. */
import { type Component, h, useId } from 'vue';
import LazyDemo from '../kit/LazyDemo.vue';
import { WIDGETS } from './registry.ts';
import './widgets.css';

const props = defineProps<{ name: string }>();

const LOADERS = import.meta.glob<{ default: Component }>('../*/*Widget.vue');
const { file, topic, heightRem } = WIDGETS[props.name]!;
const captionId = useId();

async function load(): Promise<{ default: Component }> {
  const { default: component } = await LOADERS[`../${file}`]!();
  return { default: () => h(component, { topic }) };
}
</script>

<template>
  <figure
    class="widget"
    :data-widget="name"
    :aria-labelledby="captionId"
    :style="{ '--narrow': `${heightRem[0]}rem`, '--wide': `${heightRem[1]}rem` }"
  >
    <LazyDemo :load="load" />
    <figcaption :id="captionId"><slot /></figcaption>
  </figure>
</template>
