/**
 * Counters and sets on five nodes. Every increment counts once, and no element is lost or resurrected. `npm run sim --
 * quorum-merging`
 */
import { below, type ProtocolTypes } from '@dsys/core';
import type { Monitor, SimulateOptions, System, Workload, World } from '@dsys/sim';
import { type QuorumCluster, type QuorumTypes, quorum } from '../src/index.ts';
import { amountEntry, countIn, encodePut, encodeRemove } from '../src/records/crdt.ts';
import { entriesOf } from '../src/records/record.ts';
import { copiesIn, NODES, RUN, replicasDiffer, SMALL, SPACING } from './cluster.ts';

/** A CRDT operation: increment a counter, or add or remove a set element. */
export interface Part {
  readonly f: 'count' | 'add' | 'remove' | 'move';
  readonly key: string;
  readonly value: string;
}

export const workload: Workload<QuorumTypes, Part> = {
  next(random, client, count, isPeaceful) {
    const place = `${isPeaceful ? 'peace/' : ''}${below(random, 5)}`;
    if (below(random, 2) === 0) return { f: 'count', key: `counter/${place}`, value: '' };
    // An element is added at most once, and may be removed by a later request of the same client.
    const isAdded = count % 3 !== 2;
    const of = isAdded ? count : count - 1 - below(random, 2);
    return {
      f: isAdded ? 'add' : 'remove',
      key: `set/${isPeaceful ? 'peace/' : ''}${client % 3}.${Math.floor(of / 5)}`,
      value: `${client}.${of}`,
    };
  },
  describe: ({ f, key, value }) => ({ f, key, value }),
  input: ({ f, key, value }, ref) => ({
    type: 'put',
    ref,
    key,
    value:
      f === 'count'
        ? encodePut(amountEntry(1))
        : (f === 'add' ? encodePut : encodeRemove)(new TextEncoder().encode(value)),
    context: [],
    timeMs: 0,
    w: 2, // of three, so that every removal sees all acknowledged additions
    standIns: false,
  }),
  outcome: ({ value }, { outcome }) => ({
    type: outcome === 'stored' ? 'ok' : outcome === 'unknown' ? 'info' : 'fail',
    value,
  }),
};

/** Checks every write to a disk, so it finds a double count before the run ends. Its state counts the increments per key. */
const noExtraIncrements: Monitor<QuorumTypes, Readonly<Record<string, number>>> = {
  name: 'a stored counter never exceeds the requested increments',
  init: {},
  only: ['asked', 'persist'],
  observe(requested, event, report) {
    if (event.type === 'asked' && event.event.f === 'count') {
      const key = String(event.event.key);
      return { ...requested, [key]: (requested[key] ?? 0) + 1 };
    }
    if (event.type !== 'stepped') return requested;

    for (const write of event.outputs.flatMap((output) => (output.type === 'persist' ? output.writes : []))) {
      if (write.type !== 'keep' || !write.key.startsWith('counter/')) continue;
      const [count, most] = [countIn(entriesOf(write.record)), requested[write.key] ?? 0];
      if (count > most) report.broken(`${event.node} stores ${count} in ${write.key}, after ${most} increments.`);
    }
    return requested;
  },
};

/** Checks that every acknowledged increment was counted, and no rejected one. */
export function miscounted<V extends ProtocolTypes>(world: World<V, Part>): string | null {
  const all = world.history().filter(({ f }) => f === 'count');
  for (const [key, [first]] of copiesIn(world)) {
    if (!key.startsWith('counter/')) continue;
    const countOf = (type: string) => all.filter((event) => event.key === key && event.type === type).length;
    const [count, least, most] = [countIn(entriesOf(first!)), countOf('ok'), countOf('invoke') - countOf('fail')];
    if (count < least || count > most) return `${key} has ${count}, and must have ${least}..${most}.`;
  }
  return null;
}

/**
 * Checks that an added element is present unless its removal was requested, and absent if it was removed afterwards.
 */
export function misplaced<V extends ProtocolTypes>(world: World<V, Part>): string | null {
  const copies = copiesIn(world);
  const [added, asked, removed, metByRemoval] = [new Set(), new Set(), new Set(), new Set()];
  const history = world
    .history()
    .map(({ type, f, key, value }) => ({ type, f, key: `${key}`, element: `${key} ${value}` }));
  for (const { type, f, element } of history) {
    if (type === 'ok' && f === 'add') added.add(element);
    if (type === 'invoke' && f === 'remove') asked.add(element);
    if (type === 'invoke' && f === 'remove' && added.has(element)) metByRemoval.add(element);
    if (type === 'ok' && f === 'remove' && metByRemoval.has(element)) removed.add(element);
  }
  const present = new Set<string>();
  for (const [key, [first]] of copies)
    if (key.startsWith('set/'))
      for (const entry of entriesOf(first!)) present.add(`${key} ${new TextDecoder().decode(entry)}`);
  for (const { type, f, key, element } of history) {
    if (type !== 'ok' || f !== 'add' || key.includes('peace/')) continue;
    if (!present.has(element) && !asked.has(element)) return `Element ${element} was added, and is lost.`;
    if (present.has(element) && removed.has(element)) return `Element ${element} was removed, and is back.`;
  }
  return null;
}

export const prefixes: QuorumCluster['prefixes'] = { 'counter/': 'counter', 'set/': 'set' };

export const system: System<QuorumTypes, Part> = {
  name: 'quorum-merging',
  protocol: quorum({ cluster: 'sim', nodes: NODES, prefixes }),
  nodes: NODES.map(({ id }) => id),
  options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: NODES.findIndex((node) => node.id === id) }),
  workload,
  monitors: [noExtraIncrements],
  checkAfterRecovery: (world) => replicasDiffer(world) ?? miscounted(world) ?? misplaced(world),
};

/** Frames are never duplicated, because a duplicate increment would count twice. */
export const options: Omit<SimulateOptions, 'seed' | 'record'> = {
  ...RUN,
  tolerated: { spacing: SPACING, mixes: [{ repeatOneIn: 0 }] },
};
