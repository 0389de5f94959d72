/** Regression scenarios for bugs that lose writes or resurrect values during a membership change. */
import { describe, expect, test } from 'vitest';
import { checkCluster, preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { RELEASES } from '../harness.ts';

const asNodes = (ids) => ids.map((id) => ({ id }));
const THREE = ['n1', 'n2', 'n3'];
const FOUR = [...THREE, 'n4'];

/** Finds a key whose preference list changes in the given way. */
function keyThat(nodes, next, n, isIt) {
  const before = checkCluster({ cluster: 'test', nodes: asNodes(nodes), n });
  const after = ringAfter(before, asNodes(next));
  for (let i = 0; ; i++) if (isIt(preferenceListOf(before, `${i}`), preferenceListOf(after, `${i}`))) return `${i}`;
}

/** Sets up one replica per key. `key` moves from n1 to the joining node n4. */
function withOneCopy(Cluster, ids = FOUR) {
  const key = keyThat(THREE, ids, 1, ([from], [to]) => from === 'n1' && to === 'n4');
  const harness = new Cluster({ n: 1, nodes: asNodes(THREE) });
  harness.join('n4');
  harness.write('n1', key, 'one');
  return { harness, key, change: () => harness.change('n2', ids) };
}

describe.each(RELEASES)('in $release', ({ Cluster }) => {
  test('Q7: a write during a transfer reaches the new replica before it is acknowledged', () => {
    const { harness, key, change } = withOneCopy(Cluster);
    change();
    harness.until(() => harness.state('n4').tables.get('n4').has(key));
    expect(harness.state('n1').rings.step).toBe(3);
    const write = harness.put('n1', key, 'two', { context: [{ by: '1.1.0@n1', count: 1 }] });
    harness.flush('n1');
    expect(harness.take({ to: 'n4', type: 'store' })).toHaveLength(1); // the message is dropped
    harness.pass(5_000);
    expect(write()).toEqual({ outcome: 'stored' });
    expect(harness.read('n2', key).values).toEqual(['two']);
  });

  test('Q7: a read does not report a key as missing when its replicas change during the read', () => {
    const { harness, key, change } = withOneCopy(Cluster);
    change();
    harness.untilStep(2);
    const read = harness.get('n3', key);
    harness.until(() => harness.waiting({ from: 'n1', to: 'n3', type: 'found' }).length === 1);
    harness.take({ from: 'n1', to: 'n3', type: 'found' }); // dropped
    harness.pass(3_000);
    expect(read().values.map((value) => new TextDecoder().decode(value))).toEqual(['one']);
  });

  test('Q7: no old copy is dropped before all new replicas have the key', () => {
    const { harness, key, change } = withOneCopy(Cluster);
    change();
    harness.until(() => {
      harness.drop({ from: 'n1', type: 'offer' });
      return harness.now >= 1_000;
    });
    harness.pass(10_000);
    expect(harness.state('n1').rings.now.version).toBe(2);
    expect(harness.read('n2', key).values).toEqual(['one']);
  });

  test('Q1: a node that regains a key applies no write before it has its own earlier writes', () => {
    const { harness, key, change } = withOneCopy(Cluster);
    change();
    harness.pass(1_000);
    harness.change('n2', THREE);
    harness.untilStep(2);
    expect(harness.state('n1').tables.get('n1').has(key)).toBe(false);
    harness.put('n1', key, 'two');
    harness.pass(5_000);
    expect(harness.read('n3', key).values).toEqual(['one', 'two']);
    expect(harness.events('n1').filter(({ type }) => type === 'forgot')).toEqual([]);
  });

  test('Q2: a tombstone is not collected while a future replica has the old value', () => {
    const key = keyThat(FOUR, [...FOUR, 'n5'], 3, (before, after) => after.includes('n5') && before.includes('n1'));
    const harness = new Cluster({ nodes: asNodes(FOUR) }, { tombstoneGcIntervalMs: 1_000, antiEntropyIntervalMs: 300 });
    harness.join('n5');
    harness.write('n1', key, 'one', { w: 3 });
    harness.change('n1', [...FOUR, 'n5']);
    harness.until(() => harness.state('n5').tables.get('n5').has(key));
    harness.partition('n5');
    const stays = harness.home(key).find((id) => preferenceListOf(harness.state(id).rings.next, key).includes(id));
    const { seen } = harness.state(stays).tables.get(stays).get(key);
    expect(harness.write(stays, key, null, { context: seen })).toBe('stored');
    harness.pass(10_000);
    harness.heal();
    harness.pass(10_000);
    expect(harness.state('n1').rings.now.version).toBe(2);
    for (const id of FOUR) expect(harness.read(id, key, { r: 3 }).values).toEqual([]);
  });

  test('Q2: a delayed hint is rejected once its receiver is about to start its transfers', () => {
    const harness = new Cluster({ nodes: asNodes(FOUR) });
    harness.change('n1', THREE);
    harness.untilStep(1, ['n1']);
    const [home] = harness.home('x');
    const fallbackId = FOUR.find((id) => !harness.home('x').includes(id));
    const from = FOUR.find((id) => id !== fallbackId);
    const record = { type: 'versions', seen: [{ by: '1.1.0@n1', count: 1 }], siblings: [] };
    const ticket = { incarnation: 1, boot: 1, number: 1 };
    const said = { type: 'store', ticket: null, sentAt: ticket, home, key: 'x', record };
    const late = harness.placed(from, said);
    harness.until(() => harness.state(fallbackId).rings.step === 2 && harness.state(fallbackId).latestRings.step === 3);
    harness.step(fallbackId, { type: 'receive', from, message: late });
    harness.flush(fallbackId);
    expect(harness.state(fallbackId).tables.get(home)?.has('x') ?? false).toBe(false);
  });
});
