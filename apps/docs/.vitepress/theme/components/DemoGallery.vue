<script setup lang="ts">
/** All demos by group, as thumbnails. `detailed` adds each demo's description and package. */
import { withBase } from 'vitepress';
import { data as groups } from '../../../demos/demos.data.ts';

defineProps<{ detailed?: boolean }>();
</script>

<template>
  <div class="gallery" :class="{ detailed }">
    <section v-for="{ name, pages } in groups" :key="name" :style="{ '--count': pages.length }">
      <component :is="detailed ? 'h2' : 'h3'">{{ name }}</component>
      <ul>
        <li v-for="demo in pages" :key="demo.url">
          <a :href="withBase(demo.url)">
            <svg viewBox="0 0 120 64" aria-hidden="true" v-html="demo.thumbnail" />
            {{ demo.title }}
          </a>
          <p v-if="detailed">{{ demo.lead }} <code>{{ demo.package }}</code></p>
        </li>
      </ul>
    </section>
  </div>
</template>

<style scoped>
/* Groups share the columns of one grid, so small groups fit side by side. */
.gallery {
  --columns: 2;
  display: grid;
  grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
  gap: 0 1rem;
}

section {
  --span: min(var(--count), var(--columns));
  display: grid;
  grid-template-rows: subgrid;
  grid-row: span 2;
  grid-column: span var(--span);
}

.gallery :is(h2, h3) {
  align-self: end;
  margin: 1.5rem 0 0.7rem;
  border-bottom: 1px solid var(--line-strong);
  padding-bottom: 0.3rem;
}

.gallery h3 {
  font-size: 1.05rem;
}

.gallery ul {
  display: grid;
  grid-template-columns: repeat(var(--span), minmax(0, 1fr));
  gap: 1rem;
  margin: 0;
  padding: 0;
  list-style: none;
}

.gallery li {
  margin: 0;
}

.gallery a {
  display: block;
  font-size: 0.95rem;
  font-weight: 600;
  line-height: 1.3;
  text-decoration: none;
}

.gallery a:hover {
  text-decoration: underline;
}

svg {
  display: block;
  margin-bottom: 0.4rem;
  border: 1px solid var(--line);
  border-radius: var(--radius);
  background: var(--panel);
  width: 100%;
  fill: none;
  font: 600 10px var(--font-code);
  text-anchor: middle;
  dominant-baseline: central;
}

a:hover svg {
  border-color: var(--role-action);
}

.detailed a {
  font-size: 1.05rem;
}

.detailed p {
  margin: 0.25rem 0 0;
  color: var(--ink-2);
  font-size: 0.92rem;
  line-height: 1.4;
}

@media (min-width: 40rem) {
  .gallery {
    --columns: 4;
  }
}

@media (min-width: 64rem) {
  .gallery {
    --columns: 6;
  }
}
</style>
