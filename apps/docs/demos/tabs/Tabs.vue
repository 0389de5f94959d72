<script setup lang="ts">
/** The page of the cluster: three nodes as seen from this tab, and what can be done to them. */
import { computed, onBeforeUnmount, onMounted, reactive, shallowRef } from 'vue';
import CopyButton from '../kit/CopyButton.vue';
import { Cluster, FREEZE_MS, type View } from './cluster.js';
import { code } from './code.js';
import { NODES, WORKER, type WorkerAction } from './introducer.js';
import './tabs.css';

const PLACES = [
  { x: 80, y: 66 },
  { x: 240, y: 196 },
  { x: 400, y: 66 },
] as const;

const view = shallowRef<View | null>(null);
const reached = reactive({ three: false, deposed: false, withoutWorker: false });
let cluster: Cluster | undefined;
let wasElected = '';

const close = (): void => cluster?.close();
/** A page restored from the back/forward cache has left the cluster, so it starts again. */
const again = (event: PageTransitionEvent): void => {
  if (event.persisted) location.reload();
};

onMounted(() => {
  addEventListener('pagehide', close);
  addEventListener('pageshow', again);
  cluster = new Cluster((next) => {
    view.value = next;
    look();
  });
});
onBeforeUnmount(() => {
  removeEventListener('pagehide', close);
  removeEventListener('pageshow', again);
  close();
});

const nodes = computed(() =>
  NODES.map((id, i) => {
    const seen = view.value?.nodes.get(id);
    return { id, i, ...PLACES[i]!, seen, isHere: id === view.value?.self, isElected: seen?.status.role === 'elected' && !seen.isSilent };
  }),
);
const links = computed(() =>
  [
    [0, 1],
    [1, 2],
    [0, 2],
  ].map(([a, b]) => {
    const [one, other] = [nodes.value[a!]!, nodes.value[b!]!];
    const isUp = one.seen !== undefined && other.seen !== undefined && one.seen.status.peers.includes(other.id);
    return { key: `${one.id} ${other.id}`, one, other, isUp };
  }),
);
const hasWorker = computed(() => view.value?.nodes.has(WORKER) === true);
const present = computed(() => nodes.value.filter(({ seen }) => seen !== undefined).length);

function role({ seen, isHere }: (typeof nodes.value)[number]): string {
  if (seen === undefined) return isHere ? 'starting' : view.value?.isFull ? 'out of sight' : 'not here';
  if (seen.isSilent) return 'silent';
  const { role: its, elected } = seen.status;
  if (its === 'elected') return 'elected';
  if (its === 'asking') return 'asks for votes';
  return elected === null ? 'waits' : `follows ${elected}`;
}

function what(id: string): string {
  if (id === view.value?.self) return 'this tab';
  return id === WORKER ? (view.value?.hostsWorker ? 'run by this tab' : 'run by the other tab') : 'the other tab';
}

function look(): void {
  const elected = nodes.value.find(({ isElected }) => isElected)?.id ?? '';
  if (present.value === 3) reached.three = true;
  if (wasElected === WORKER && elected !== '' && elected !== WORKER) reached.deposed = true;
  if (elected !== '') wasElected = elected;
}

async function count(): Promise<void> {
  await cluster?.count();
  if (view.value?.sentence.includes('is counted') && !hasWorker.value) reached.withoutWorker = true;
}

const act = (deed: WorkerAction): void => cluster?.do(deed);
</script>

<template>
  <section class="kit tabs" aria-label="Demo">
    <div class="kit-now">
      <p class="kit-event">{{ view?.self ?? 'Not joined yet' }}</p>
      <div class="kit-now-text">
        <p class="kit-sentence" role="status">{{ view?.sentence ?? 'Starting …' }}</p>
      </div>
      <div class="kit-time">
        <button type="button" class="kit-button primary" :disabled="!view?.self" @click="count">Count a ping</button>
      </div>
    </div>

    <div class="tabs-main">
      <figure class="tabs-picture">
        <svg viewBox="0 0 480 282" role="img" aria-label="Three nodes and the message ports between them; the cards have the same information">
          <g v-for="{ key, one, other, isUp } in links" :key="key" :class="['tabs-link', { up: isUp }]">
            <line :x1="one.x" :y1="one.y" :x2="other.x" :y2="other.y" />
          </g>
          <g v-for="node in nodes" :key="node.id" :class="['tabs-node', { absent: !node.seen, silent: node.seen?.isSilent, elected: node.isElected }]" :style="{ '--colour': `var(--node-${node.i})` }">
            <circle v-if="node.isElected" class="ring" :cx="node.x" :cy="node.y" :r="node.id === WORKER ? 45 : 56" />
            <rect v-if="node.id !== WORKER" :x="node.x - 38" :y="node.y - 29" width="76" height="58" rx="7" />
            <circle v-else class="body" :cx="node.x" :cy="node.y" r="35" />
            <text class="count" :x="node.x" :y="node.y + 8">{{ node.seen ? node.seen.status.count : '–' }}</text>
            <text class="name" :x="node.x" :y="node.y + (node.id === WORKER ? 68 : 80)">{{ node.id }}{{ node.isHere ? ' (this)' : '' }}</text>
          </g>
        </svg>
        <figcaption>Each node shows the count on its disk. A line is a message port; a ring marks the leader.</figcaption>
      </figure>

      <ul class="tabs-cards">
        <li v-for="node in nodes" :key="node.id" class="tabs-card" :class="{ here: node.isHere }" :data-node="node.id" :style="{ '--colour': `var(--node-${node.i})` }">
          <h2><span class="tabs-swatch" aria-hidden="true" />{{ node.id }} <small>{{ node.seen || node.isHere ? what(node.id) : '' }}</small></h2>
          <p><strong :class="{ holds: node.isElected, broken: node.seen?.isSilent }" data-role>{{ role(node) }}</strong></p>
          <p v-if="node.seen" class="kit-quiet">term {{ node.seen.status.term }}, <span data-count>{{ node.seen.status.count }}</span> on disk</p>
          <p v-else-if="view?.isFull" class="kit-quiet">other tabs run these nodes</p>
          <p v-else class="kit-quiet">{{ node.id === WORKER ? 'not running; its disk is kept' : 'no tab runs this node' }}</p>
        </li>
      </ul>
    </div>

    <div class="tabs-actions" role="group" aria-label="Cluster actions">
      <a v-if="!view?.isAlone" class="kit-button" href="" target="_blank" rel="noopener">Open a second tab</a>
      <button type="button" class="kit-button" :disabled="!hasWorker" @click="act('freeze')">Freeze the worker for {{ FREEZE_MS / 1000 }} s</button>
      <button type="button" class="kit-button" :disabled="!hasWorker" @click="act('kill')">Kill the worker</button>
      <button type="button" class="kit-button" :disabled="hasWorker || !view?.self" @click="act('start')">Start it again</button>
    </div>
    <p v-if="view?.isAlone" class="kit-quiet">
      This browser has no <code>SharedWorker</code>, by which tabs would find each other: here the cluster is this tab and its worker, two nodes of three.
    </p>

    <div class="kit-foot">
      <section class="kit-part" aria-labelledby="tabs-goals">
        <h2 id="tabs-goals" class="kit-h">Try</h2>
        <ul class="kit-goals">
          <li :class="{ reached: reached.three }" data-goal="three">
            <span class="kit-mark" aria-hidden="true">{{ reached.three ? '✓' : '○' }}</span>
            Start the third node: open this page in a second tab, side by side with this one.
          </li>
          <li :class="{ reached: reached.deposed }" data-goal="deposed">
            <span class="kit-mark" aria-hidden="true">{{ reached.deposed ? '✓' : '○' }}</span>
            Cause a failover: freeze or kill the worker while it is the leader.
          </li>
          <li :class="{ reached: reached.withoutWorker }" data-goal="without">
            <span class="kit-mark" aria-hidden="true">{{ reached.withoutWorker ? '✓' : '○' }}</span>
            Count without the worker: two tabs are a majority, but one is not.
          </li>
        </ul>
      </section>
      <section class="kit-part kit-code" aria-labelledby="tabs-code">
        <h2 id="tabs-code" class="kit-h">The same in code <CopyButton :text="() => code" label="Copy" /></h2>
        <pre tabindex="0" aria-label="Code"><code>{{ code }}</code></pre>
      </section>
    </div>

    <p class="kit-quiet kit-keys">
      Keyboard: <kbd>Tab</kbd> moves, <kbd>Enter</kbd> presses. Frames go from tab to tab inside your browser; nothing leaves it, and the
      disks are gone when the last of these tabs is closed.
    </p>
  </section>
</template>
