/** The CRDTs: counters, sets and maps. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import {
  amountEntry,
  countIn,
  elementsIn,
  encodePut,
  encodeRemove,
  fieldEntry,
  fieldName,
  fieldsIn,
  withChange,
} from '../../src/records/crdt.ts';
import { entriesOf } from '../../src/records/record.ts';
import { mergeVersions } from '../../src/records/version-vector.ts';
import { Harness } from '../harness.ts';

const PARTS = ['milk', 'bread', 'eggs'];
const bytes = (text) => new TextEncoder().encode(text);
const textOf = (value) => new TextDecoder().decode(value);

/** Random updates and merges on three replicas. */
const steps = fc.array(
  fc.record({
    at: fc.nat(2),
    from: fc.nat(2),
    kind: fc.constantFrom('put', 'put', 'remove', 'merge', 'clear'),
    part: fc.constantFrom(...PARTS),
    timeMs: fc.nat(3),
  }),
  { maxLength: 25 },
);

const CHANGES = {
  counter: ({ timeMs }) => encodePut(amountEntry(timeMs - 1)),
  set: ({ kind, part }) => (kind === 'put' ? encodePut(bytes(part)) : encodeRemove(bytes(part))),
  map: ({ kind, part, timeMs }, i) =>
    kind === 'put'
      ? encodePut(fieldEntry({ name: part, timeMs, value: bytes(`${i}`) }))
      : encodeRemove(fieldName(part)),
};

/**
 * Runs the steps against a reference model, in which an update survives until an update that has seen it replaces it.
 */
function play(rule, all) {
  const replicas = [null, null, null];
  const stand = [new Set(), new Set(), new Set()];
  const known = [new Set(), new Set(), new Set()];
  for (const [i, step] of all.entries()) {
    const { at, from, kind, part } = step;
    if (kind === 'merge') {
      if (replicas[from] !== null)
        replicas[at] = replicas[at] === null ? replicas[from] : mergeVersions(replicas[at], replicas[from]);
      const both = [...stand[at], ...stand[from]];
      const isGone = (change) =>
        [at, from].some((replica) => known[replica].has(change) && !stand[replica].has(change));
      stand[at] = new Set(both.filter((change) => !isGone(change)));
      known[at] = new Set([...known[at], ...known[from]]);
      continue;
    }
    if (rule === 'counter' && kind === 'remove') continue;
    const change = kind === 'clear' ? null : CHANGES[rule](step, i);
    replicas[at] = withChange(replicas[at], rule, { by: `1.1.0@n${at}`, change, floor: 0 });
    stand[at] = new Set(
      [...stand[at]].filter((other) => kind !== 'clear' && (rule === 'counter' || other.part !== part)),
    );
    if (kind !== 'put') continue;
    const made = { ...step, i };
    stand[at].add(made);
    known[at].add(made);
  }
  return { replicas, stand };
}

describe.each(['counter', 'set', 'map'])('a %s', (rule) => {
  test('merges commutatively, associatively and idempotently', async () => {
    await fc.assert(
      fc.property(steps, (all) => {
        const replicas = play(rule, all).replicas.filter((each) => each !== null);
        for (const a of replicas)
          for (const b of replicas) {
            const merged = mergeVersions(a, b);
            expect(mergeVersions(b, a)).toEqual(merged);
            expect(mergeVersions(merged, b)).toBe(merged);
            for (const c of replicas) expect(mergeVersions(merged, c)).toEqual(mergeVersions(a, mergeVersions(b, c)));
          }
      }),
      { seed: 1, numRuns: 60 },
    );
  });
});

test('a counter equals the sum of all increments', async () => {
  await fc.assert(
    fc.property(steps, (given) => {
      const all = given.filter(({ kind }) => kind !== 'clear');
      const merged = play('counter', all).replicas.filter((each) => each !== null);
      const added = all.filter(({ kind }) => kind === 'put').reduce((sum, { timeMs }) => sum + timeMs - 1, 0);
      expect(merged.length === 0 ? 0 : countIn(entriesOf(merged.reduce(mergeVersions)))).toBe(added);
    }),
    { seed: 2, numRuns: 150 },
  );
});

test('Q5: a set or map update replaces only the entries of its own element that its replica has seen', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const set = play('set', all);
      const map = play('map', all);
      for (const at of [0, 1, 2]) {
        const elements = elementsIn(entriesOf(set.replicas[at])).map(textOf);
        expect(elements.sort()).toEqual([...new Set([...set.stand[at]].map(({ part }) => part))].sort());
        const fields = fieldsIn(entriesOf(map.replicas[at]));
        expect([...fields.keys()].sort()).toEqual(elements);
        for (const [name, value] of fields) {
          const ofPart = [...map.stand[at]].filter(({ part }) => part === name);
          const latest = Math.max(...ofPart.map(({ timeMs }) => timeMs));
          expect(ofPart.filter(({ timeMs }) => timeMs === latest).map(({ i }) => `${i}`)).toContain(textOf(value));
        }
      }
    }),
    { seed: 3, numRuns: 150 },
  );
});

describe('on running nodes', () => {
  const prefixes = { 'likes/': 'counter', 'cart/': 'set', 'profile/': 'map' };
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id }));
  async function withThree(run) {
    const network = memoryNetwork();
    const started = await Promise.all(
      nodes.map(({ id }) =>
        QuorumNode.bootstrap({
          cluster: 'shop',
          nodes,
          prefixes,
          id,
          transport: network.join(id),
          storage: openMemory(),
        }),
      ),
    );
    try {
      return await run(started);
    } finally {
      for (const node of started) await node.close();
    }
  }

  test('concurrent updates of a counter, a set and a map on all nodes are all kept', () =>
    withThree(async (all) => {
      await Promise.all(
        all.flatMap((node, i) => [
          ...Array.from({ length: 20 }, () => node.getCounter('likes/1').add(i + 1)),
          node.getSet('cart/1').add(bytes(`item ${i}`)),
          node.getMap('profile/1').set(`field ${i}`, bytes(`${i}`)),
        ]),
      );
      for (const node of all) {
        expect(await node.getCounter('likes/1').read()).toEqual({ outcome: 'found', count: 120 });
        const { elements } = await node.getSet('cart/1').read();
        expect(elements.map(textOf).sort()).toEqual(['item 0', 'item 1', 'item 2']);
        const { fields } = await node.getMap('profile/1').read();
        expect([...fields].map(([name, value]) => `${name}: ${textOf(value)}`).sort()).toEqual([
          'field 0: 0',
          'field 1: 1',
          'field 2: 2',
        ]);
      }
    }));

  test('a removal on one node is visible on the others', () =>
    withThree(async ([a, b, c]) => {
      await a.getSet('cart/1').add(bytes('milk'));
      await b.getSet('cart/1').remove(bytes('milk'));
      expect((await c.getSet('cart/1').read()).elements).toEqual([]);
      await a.getMap('profile/1').set('name', bytes('Ada'));
      await c.getMap('profile/1').remove('name');
      expect((await b.getMap('profile/1').read()).fields.size).toBe(0);
      await a.getCounter('likes/1').add(5);
      await b.delete('likes/1');
      expect((await c.getCounter('likes/1').read()).count).toBe(0);
    }));

  test.each([
    [
      'a counter handle for a plain key',
      (node) => node.getCounter('x'),
      'key must be under a prefix with the rule counter',
    ],
    ['a set handle for a counter', (node) => node.getSet('likes/1'), 'key must be under a prefix with the rule set'],
    ['a plain read of a counter', (node) => node.get('likes/1'), 'key must be under a non-CRDT rule'],
    ['a fractional increment', (node) => node.getCounter('likes/1').add(0.5), 'amount must be an integer'],
    ['an element that is not bytes', (node) => node.getSet('cart/1').add('milk'), 'element must be a Uint8Array'],
    ['a field without a name', (node) => node.getMap('profile/1').set('', bytes('x')), 'name must be 1 to 1024 bytes'],
  ])('%s is rejected', (_what, ask, message) =>
    withThree(async ([node]) => {
      await expect((async () => ask(node))()).rejects.toMatchObject({
        code: 'bad-option',
        message: expect.stringContaining(message),
      });
    }),
  );
});

test('a set holds 256 elements, and allows removals after a merge has exceeded that limit', () => {
  const harness = new Harness({ prefixes: { '': 'set' } });
  const fill = (id, count) => {
    const by = `1.1.0@former ${id}`;
    const siblings = Array.from({ length: count }, (_, i) => ({ by, count: i + 1, value: bytes(`${id} ${i}`) }));
    const record = { type: 'versions', seen: [{ by, count }], siblings };
    const message = {
      type: 'store',
      ticket: null,
      sentAt: { incarnation: 1, boot: 1, number: 1 },
      home: null,
      key: 'x',
      record,
    };
    for (const to of ['n1', 'n2', 'n3']) harness.step(to, { type: 'receive', from: id, message });
    harness.settle();
  };
  const change = (made) => {
    const answer = harness.ask('n3', {
      type: 'put',
      key: 'x',
      value: made,
      context: [],
      timeMs: 0,
      w: 2,
      standIns: false,
    });
    harness.settle();
    return answer().outcome;
  };
  fill('n1', 255);
  expect([change(encodePut(bytes('a'))), change(encodePut(bytes('b')))]).toEqual(['stored', 'too-many-siblings']);
  fill('n2', 255);
  expect([change(encodeRemove(bytes('n1 7'))), change(encodePut(bytes('b')))]).toEqual(['stored', 'too-many-siblings']);
  expect(harness.read('n1', 'x').values).toHaveLength(510);
});

test.each([
  ['the deletion of a counter', { before: 10, after: null, sum: 0 }],
  ['an increment of a deleted counter', { before: null, after: 1, sum: 1 }],
])('%s applies to the state of a majority, even on a stale node', (_what, { before, after, sum }) => {
  const late = 'n3';
  const harness = new Harness({ prefixes: { likes: 'counter' } });
  const change = (id, amount, w = 2) => {
    const value = amount === null ? null : encodePut(amountEntry(amount));
    const answer = harness.ask(id, { type: 'put', key: 'likes', value, context: [], timeMs: 0, w, standIns: false });
    harness.settle();
    expect(answer()).toEqual({ outcome: 'stored' });
  };
  change(late, 5, 3);
  harness.partition(late);
  change('n1', before);
  harness.heal();
  change(late, after);
  const answer = harness.get('n1', 'likes', { r: 3 });
  harness.settle();
  expect(countIn(answer().values)).toBe(sum);
});

test('a sloppy quorum adds a set element while two of three replicas are down', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
  const harness = new Harness({ nodes, prefixes: { '': 'set' } });
  const [first, ...away] = harness.home('cart');
  harness.partition(...away);
  const add = (item, standIns) => {
    const input = { type: 'put', key: 'cart', value: encodePut(bytes(item)), context: [], timeMs: 0, w: 2, standIns };
    const answer = harness.ask(first, input);
    harness.pass(3_000);
    return answer().outcome;
  };
  expect([add('bread', false), add('milk', true)]).toEqual(['unavailable', 'stored']);
  harness.stop(first);
  harness.heal();
  harness.pass(10_000);
  expect(harness.read(away[0], 'cart', { r: 2 }).values).toEqual(['milk']);
});
