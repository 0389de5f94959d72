<script setup lang="ts">
/** The landing page: a summary, an interactive hash ring and three entry points. */
import { withBase } from 'vitepress';
import { computed, ref } from 'vue';
import { data as demos } from '../../../demos/demos.data.js';
import { at, bandPath } from '../../../demos/hashring/picture.js';
import { data } from '../landing.data.js';

const left = ref(false);
const arcs = computed(() => (left.value ? data.after : data.before).arcs);
const freed = computed(() => (left.value ? data.before.arcs.filter(({ slot }) => slot === data.gone) : []));
const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
</script>

<template>
  <main class="landing">
    <div class="top">
      <div class="say">
        <h1>Distributed systems as packages you can run, embed, test and understand.</h1>
        <p class="lead">
          One focused TypeScript package per idea, written from the papers and tested against the programs that people run.
          The code in your service is the code in the demos on this site.
        </p>
        <p class="call">
          <a class="button" :href="withBase('/guide/which-one.html')">Which one do I need?</a>
          <a :href="withBase('/demos/raft/')">Watch an election</a>
          <a :href="withBase('/guide/getting-started.html')">Get started</a>
        </p>
      </div>

      <figure>
        <svg viewBox="-104 -104 208 208" role="img" :aria-label="left ? 'A hash ring after node 3 left' : 'A hash ring of five nodes'">
          <path v-for="({ start, end }, i) in freed" :key="`f${i}`" :d="bandPath(start, end, 62, 68)" class="freed" />
          <path v-for="({ start, end, slot }, i) in arcs" :key="i" :d="bandPath(start, end, 72, 100)" :style="{ fill: `var(--node-${slot})` }" />
          <template v-for="({ start, end, slot }, i) in arcs" :key="`t${i}`">
            <text v-if="end - start > 0.02" :x="at((start + end) / 2, 86)[0]" :y="at((start + end) / 2, 86)[1]">{{ slot + 1 }}</text>
          </template>
          <text y="-8" class="big">{{ left ? percent(data.movedByRing) : '5 nodes' }}</text>
          <text y="14" class="small">{{ left ? 'of keys moved' : 'share the keys' }}</text>
        </svg>
        <figcaption>
          <button type="button" class="kit-button" :aria-pressed="left" @click="left = !left">{{ left ? 'Put node 3 back' : 'Take node 3 away' }}</button>
          <p role="status">
            {{ left ? `Only its own keys move. By “hash mod n” it would have been ${percent(data.movedByModulo)}.` : 'Which keys have to move when one leaves?' }}
          </p>
        </figcaption>
      </figure>
    </div>

    <div class="doors">
      <section>
        <h2>Use a package</h2>
        <pre tabindex="0" aria-label="Example"><code>import { Ring } from '@dsys/hashring';

const ring = Ring.of(['a', 'b', 'c']);
ring.owner('user:42');
ring.without('b').owner('user:42');</code></pre>
        <p class="more"><a :href="withBase('/guide/getting-started.html')">How to install it</a></p>
      </section>
      <section>
        <h2>Run a demo</h2>
        <ul>
          <li v-for="demo in demos" :key="demo.url"><a :href="withBase(demo.url)">{{ demo.title }}</a> <span>{{ demo.lead }}</span></li>
        </ul>
        <p class="what">
          A demo is the package itself, run by you: go back as well as forward, reach its goals, send the link of what you
          did, take the code home.
        </p>
        <p class="more"><a :href="withBase('/demos/')">All demos</a></p>
      </section>
      <section>
        <h2>Read the reference</h2>
        <ul>
          <li v-for="{ name, gist, folder } in data.packages" :key="name">
            <a :href="withBase(`/reference/${folder}/`)">{{ name }}</a> <span>{{ gist }}</span>
          </li>
        </ul>
        <p class="more"><a :href="withBase('/guide/glossary.html')">Glossary</a></p>
      </section>
    </div>
  </main>
</template>

<style scoped>
.landing {
  margin: 0 auto;
  padding: 1.5rem 1.5rem 3rem;
  max-width: 76rem;
}

.top {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 2rem 4rem;
  align-items: center;
}

h1 {
  max-width: 24ch;
  font-family: var(--font-head);
  font-size: clamp(1.9rem, 1.2rem + 2.6vw, 3rem);
  font-weight: 600;
  line-height: 1.14;
  letter-spacing: -0.018em;
  text-wrap: balance;
}

.lead {
  margin-top: 1.1rem;
  max-width: 36rem;
  color: var(--ink-2);
  font-size: 1.15rem;
  line-height: 1.5;
  text-wrap: pretty;
}

.call {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0.75rem 1.5rem;
  margin-top: 1.5rem;
}

a {
  color: var(--role-action);
  text-decoration: underline;
  text-decoration-thickness: 1px;
  text-underline-offset: 0.18em;
}

a:hover {
  text-decoration-thickness: 2px;
}

.button {
  border-radius: var(--radius);
  background: var(--role-action);
  padding: 0.55rem 1.15rem;
  color: var(--page);
  font-weight: 600;
  text-decoration: none;
}

figure {
  justify-self: center;
  width: min(100%, 21rem);
}

svg {
  display: block;
  width: 100%;
}

svg path {
  stroke: var(--page);
  stroke-width: 0.5;
}

svg .freed {
  fill: var(--role-moved);
}

svg text {
  fill: var(--on-node);
  font-size: 8px;
  font-weight: 700;
  text-anchor: middle;
  dominant-baseline: central;
}

svg .big {
  fill: var(--ink-1);
  font-family: var(--font-head);
  font-size: 24px;
  font-weight: 600;
}

svg .small {
  fill: var(--ink-2);
  font-size: 11px;
  font-weight: 400;
}

figcaption {
  display: grid;
  justify-items: center;
  gap: 0.5rem;
  margin-top: 0.8rem;
}

figcaption p {
  min-height: 2.9em;
  color: var(--ink-2);
  font-size: 0.95rem;
  line-height: 1.4;
  text-align: center;
  text-wrap: balance;
}

.doors {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 19rem), 1fr));
  gap: 2rem 3rem;
  margin-top: 2rem;
}

section {
  display: flex;
  flex-direction: column;
  border-top: 2px solid var(--ink-1);
  padding-top: 0.8rem;
  min-width: 0;
}

h2 {
  margin-bottom: 0.6rem;
  font-family: var(--font-head);
  font-size: 1.25rem;
  font-weight: 600;
}

code {
  font-family: var(--font-code);
  font-size: 0.86rem;
}

pre code {
  font-size: clamp(0.74rem, 3.3vw, 0.86rem);
}

pre {
  overflow-x: auto;
  border-left: 2px solid var(--line);
  padding: 0.2rem 0 0.2rem 0.9rem;
  line-height: 1.4;
}

li {
  padding: 0.3rem 0;
  line-height: 1.4;
}

li a {
  font-weight: 600;
}

li span {
  display: block;
  color: var(--ink-2);
  font-size: 0.95rem;
}

.what {
  margin-top: 0.6rem;
  color: var(--ink-2);
  font-size: 0.95rem;
  line-height: 1.45;
}

.more {
  margin-top: auto;
  padding-top: 0.7rem;
}

@media (min-width: 820px) {
  .landing {
    padding-top: 2.5rem;
  }

  .top {
    grid-template-columns: minmax(0, 1fr) 21rem;
  }
}
</style>
