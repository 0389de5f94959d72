/** How a coordinator counts responses, retries and gives up. */
import { describe, expect, test } from 'vitest';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { BOTH, KNOWN } from '../../src/rebalancing/ring-transition.ts';
import { hasQuorum } from '../../src/replication/quorums.ts';
import {
  advanceTo,
  durable,
  exchange,
  firstRing,
  five,
  inject,
  inStep,
  keyWhere,
  membersOf,
  QuietHarness,
  register,
  ringWith,
  sentIn,
  store,
  timeoutAt,
  versions,
} from './fixtures.ts';

/** n1 coordinates a key of which it is not a replica. The test plays the replicas `a`, `b` and `c`. */
function remote(prefix = 'k') {
  const harness = five();
  const key = keyWhere((each) => !harness.home(each).includes('n1'), prefix);
  const [a, b, c] = harness.home(key);
  const requests = () => {
    const sent = harness.take({ from: 'n1' }).map(({ to, message }) => ({ to, ...message }));
    return sent.filter(({ type }) => type !== 'progress');
  };
  const reply = (from, { ticket }, body) =>
    inject(harness, from, 'n1', inStep(harness, from, 'n1', { ticket, ...body }));
  return {
    ...{ harness, key, a, b, c, requests },
    found: (from, request, record, above = 0) => reply(from, request, { type: 'found', record, above }),
    stored: (from, request, newer = null) => reply(from, request, { type: 'stored', newer }),
    refused: (from, request, reason) => reply(from, request, { type: 'refused', reason }),
  };
}

const targets = (messages) => messages.map(({ type, to }) => `${type} ${to}`);

describe('quorums', () => {
  const heard = (...ids) => ids.map((id) => [id, null]);

  test('a majority of four replicas is three', () => {
    const state = new QuietHarness({ nodes: membersOf('n1 n2 n3 n4'), n: 4 }).state('n1');
    const request = { key: 'k', needed: 0, to: [], covered: [] };
    expect(hasQuorum(state, request, heard('n1', 'n2'))).toBe(false);
    expect(hasQuorum(state, request, heard('n1', 'n2', 'n3'))).toBe(true);
  });

  test('a fallback node counts only if the request was sent to it, and only in place of its replica', () => {
    const { harness, key, a, b, c } = remote();
    const isQuorum = (to, covered) => hasQuorum(harness.state('n1'), { key, needed: 2, to, covered }, heard(a, 'n1'));
    expect(isQuorum([a, b, c], [])).toBe(false);
    expect(isQuorum([a, b, c, 'n1'], [b])).toBe(true);
    expect(isQuorum([a, b, c, 'n1'], [a])).toBe(false);
  });

  test('during a membership change, both preference lists need a quorum', () => {
    const harness = new QuietHarness({ n: 1 });
    const next = ringWith(firstRing(harness), 'n1 n2 n3 n4');
    const key = keyWhere((each) => preferenceListOf(next, each)[0] === 'n4');
    const [old] = harness.home(key);
    advanceTo(harness, 'n1', next, BOTH);
    const request = { key, needed: 1, to: [old, 'n4'], covered: [] };
    const isQuorum = (...ids) => hasQuorum(harness.state('n1'), request, heard(...ids));
    expect([isQuorum(old), isQuorum('n4'), isQuorum(old, 'n4')]).toEqual([false, false, true]);
  });
});

describe('reads', () => {
  test('a repeated response counts once and replaces the earlier one', () => {
    const { harness, key, a, b, c, requests, found } = remote();
    const answer = harness.get('n1', key, { r: 3 });
    const [request] = requests();
    found(a, request, null);
    found(b, request, versions('b', 1, 'y'));
    found(a, request, versions('a'));
    expect(answer()).toBeNull();
    found(c, request, null);
    expect(answer().values).toHaveLength(2);
  });

  test('a response from another boot, incarnation or node, or of the wrong kind, does not count', () => {
    const { harness, key, a, b, c, requests, found, stored, refused } = remote();
    const answer = harness.get('n1', key);
    const [request] = requests();
    const outsider = harness.state('n1').placement.ids.find((id) => ![a, b, c, 'n1'].includes(id));
    found(a, { ticket: { ...request.ticket, boot: 2 } }, null);
    found(a, { ticket: { ...request.ticket, incarnation: 2 } }, null);
    found(outsider, request, null);
    found(a, request, register('wrong type'));
    stored(a, request);
    refused(a, request, 'siblings');
    expect(answer()).toBeNull();
    found(a, request, null);
    expect(answer()).toMatchObject({ outcome: 'found', values: [] });
  });

  test('read repair starts when all replicas have responded, and goes to the stale ones only', () => {
    const { harness, key, a, b, c, requests, found } = remote();
    harness.get('n1', key);
    const [request] = requests();
    expect([...found(a, request, versions('a')), ...found(b, request, null)]).toEqual([]);
    expect(found(c, request, versions('a'))).toMatchObject([{ type: 'store', to: b, record: versions('a') }]);
    expect(harness.state('n1').requests.size).toBe(0);
  });

  test('an answered read is not resent, and repairs the replicas that responded when it expires', () => {
    const { harness, key, a, b, requests, found } = remote();
    harness.get('n1', key);
    const [request] = requests();
    found(a, request, versions('a'));
    found(b, request, null);
    expect(targets(sentIn(timeoutAt(harness, 'n1', 1000)))).toEqual([`store ${b}`]);
  });

  test('a read is resent to silent replicas after half of the timeout, and fails after all of it', () => {
    const { harness, key, a, b, c, requests, found } = remote();
    const answer = harness.get('n1', key, { r: 2 });
    found(a, requests()[0], null);
    expect(timeoutAt(harness, 'n1', 999)).toEqual([]);
    harness.wake('n1');
    expect([harness.now, ...targets(requests())]).toEqual([1000, `read ${b}`, `read ${c}`]);
    expect(answer()).toBeNull();
    harness.wake('n1');
    expect([harness.now, answer()]).toEqual([2000, { outcome: 'unavailable' }]);
    expect([...harness.state('n1').suspected]).toEqual([b, c]);
  });

  test('a linearizable read writes back to the replicas that lack the newest value before it responds', () => {
    const { harness, key, a, b, c, requests, found, stored } = remote('lin/');
    const answer = harness.get('n1', key);
    const [request] = requests();
    found(a, request, register('new', 2));
    const writeBack = found(b, request, register('old', 1));
    expect(targets(writeBack)).toEqual([`store ${b}`, `store ${c}`]);
    expect(answer()).toBeNull();
    stored(b, writeBack[0], 7);
    expect(answer()).toMatchObject({ outcome: 'found', values: [register('new').value] });
  });

  test('a linearizable read responds at once if a majority has the newest value', () => {
    const { harness, key, a, b, requests, found } = remote('lin/');
    const answer = harness.get('n1', key);
    const [request] = requests();
    expect([a, b].flatMap((id) => found(id, request, register('a')))).toEqual([]);
    expect(answer()).toMatchObject({ outcome: 'found', seen: [] });
  });

  test('a late response to an answered linearizable read causes read repair, not a write-back', () => {
    const { harness, key, a, b, c, requests, found } = remote('lin/');
    harness.get('n1', key);
    const [request] = requests();
    for (const id of [a, b]) found(id, request, register('old'));
    expect(found(c, request, register('new', 2))).toMatchObject([{ ticket: null }, { ticket: null }]);
  });

  test('concurrent writes of the same value are reported once', () => {
    const { harness, key, a, b, requests, found } = remote();
    const answer = harness.get('n1', key, { r: 2 });
    const [request] = requests();
    found(a, request, versions('same'));
    found(b, request, versions('same', 1, 'y'));
    expect(answer().values).toHaveLength(1);
  });

  test('a linearizable read whose write-back times out is unavailable, because it wrote nothing new', () => {
    const { harness, key, a, b, requests, found } = remote('lin/');
    const answer = harness.get('n1', key);
    const [request] = requests();
    found(a, request, register('a'));
    found(b, request, null);
    for (let half = 0; half < 2; half++) harness.wake('n1');
    expect(answer()).toEqual({ outcome: 'unavailable' });
  });
});

describe('writes', () => {
  test('one replica assigns the dot, and the write is acknowledged at W copies', () => {
    const { harness, key, a, b, c, requests, found, stored } = remote();
    const answer = harness.put('n1', key, 'a', { w: 2 });
    const updates = requests();
    expect(targets(updates)).toEqual([`update ${a}`]);
    expect([...found(a, updates[0], null), ...stored(a, updates[0])]).toEqual([]);
    const stores = found(a, updates[0], versions('a'));
    expect(targets(stores)).toEqual([`store ${b}`, `store ${c}`]);
    found(b, stores[0], versions('a'));
    expect(answer()).toBeNull();
    stored(b, stores[0]);
    expect(answer()).toEqual({ outcome: 'stored' });
    expect(harness.state('n1').requests.size).toBe(1);
    stored(c, stores[0]);
    expect(harness.state('n1').requests.size).toBe(0);
  });

  test('a coordinator that is a replica assigns the dot itself', () => {
    const harness = five();
    harness.put(
      'n1',
      keyWhere((key) => harness.home(key)[1] === 'n1'),
      'a',
    );
    expect(harness.mail).toEqual([]);
  });

  test('a full replica passes the update to the next one, and the write is unavailable if all are full', () => {
    const { harness, key, a, b, c, requests, refused } = remote();
    const answer = harness.put('n1', key, 'a');
    for (const id of [a, b, c]) {
      const updates = requests();
      expect(targets(updates)).toEqual([`update ${id}`]);
      refused(id, updates[0], 'full');
    }
    expect(answer()).toEqual({ outcome: 'unavailable', reason: 'node-full' });
  });

  test('an update that exceeds the sibling limit fails without trying another replica', () => {
    const { harness, key, a, requests, refused } = remote();
    const answer = harness.put('n1', key, 'a');
    expect(refused(a, requests()[0], 'siblings')).toEqual([]);
    expect(answer()).toEqual({ outcome: 'too-many-siblings', reason: 'sibling-limit' });
  });

  test('an update is never resent, and later writes avoid its replica until that responds again', () => {
    const { harness, key, a, b, requests, found } = remote();
    const answer = harness.put('n1', key, 'a', { standIns: true });
    const [first] = requests();
    harness.wake('n1');
    harness.put('n1', key, 'b');
    expect(targets(requests())).toEqual([`update ${b}`]);
    harness.wake('n1');
    expect(answer()).toEqual({ outcome: 'unknown' });
    found(a, first, versions('late'));
    harness.put('n1', key, 'c');
    expect(targets(requests())).toEqual([`update ${a}`]);
  });

  test('one full replica does not fail a write that the others can store', () => {
    const { harness, key, a, b, requests, stored, refused } = remote('lww/');
    const answer = harness.put('n1', key, 'a');
    const [request] = requests();
    refused(a, request, 'full');
    stored(b, request);
    expect(answer()).toEqual({ outcome: 'stored' });
  });

  test('an acknowledged write expires silently, and a later rejection is ignored', () => {
    const { harness, key, a, b, requests, stored, refused } = remote('lww/');
    harness.put('n1', key, 'a');
    const [request] = requests();
    stored(a, request);
    expect(timeoutAt(harness, 'n1', 1000)).toEqual([]);
    harness.wake('n1');
    expect(refused(b, request, 'full')).toEqual([]);
  });

  test('a last-write-wins write retries above a later timestamp, but not once it is acknowledged', () => {
    const { harness, key, a, b, requests, stored } = remote('lww/');
    const answer = harness.put('n1', key, 'a', { timeMs: 10 });
    const [retry] = stored(a, requests()[0], 50);
    expect([retry.record.stamp.count, answer()]).toEqual([51, null]);
    stored(a, retry);
    expect(stored(b, retry, 90)).toEqual([]);
    expect(answer()).toEqual({ outcome: 'stored' });
  });

  test.each([
    [4, 0, 5],
    [4, 8, 9],
  ])('a linearizable write after count %i and collected count %i has count %i', (count, above, expected) => {
    const { harness, key, a, b, requests, found, stored } = remote('lin/');
    const answer = harness.put('n1', key, 'a');
    const [request] = requests();
    found(a, request, register('old', count), above);
    const [write] = found(b, request, null);
    expect(write.record.stamp.count).toBe(expected);
    expect([...stored(a, write, 99), ...stored(b, write)]).toEqual([]);
    expect(answer()).toEqual({ outcome: 'stored' });
  });

  test('a write that times out while it reads is unavailable, and repairs nothing', () => {
    const { harness, key, a, b, requests, found } = remote('set/');
    const answer = harness.put('n1', key, 'a', { w: 3 });
    const [request] = requests();
    found(a, request, versions('a'));
    found(b, request, null);
    harness.wake('n1');
    requests();
    harness.wake('n1');
    expect([answer(), requests()]).toEqual([{ outcome: 'unavailable' }, []]);
  });

  test('a node that has not joined rejects requests', () => {
    const harness = five();
    harness.join('n6');
    const answers = [harness.get('n6', 'k')(), harness.put('n6', 'k', 'a')()];
    expect(answers).toEqual([{ outcome: 'unavailable' }, { outcome: 'unavailable' }]);
  });
});

describe('sloppy quorums', () => {
  const next = (harness) => ringWith(firstRing(harness), 'n1 n2 n3 n4 n5 n6');

  test.each([
    ['are used for a write that allows them', true, KNOWN, true],
    ['are not used for a write that does not', false, KNOWN, false],
    ['are not used while two rings are in use', true, BOTH, false],
  ])('%s', (_what, standIns, step, hasHints) => {
    const { harness, key, requests } = remote('lww/');
    advanceTo(harness, 'n1', next(harness), step);
    harness.put('n1', key, 'a', { standIns });
    harness.wake('n1', 1000);
    expect(requests().some(({ home }) => home !== null)).toBe(hasHints);
  });

  test.each([
    ['proceeds with the replicas that responded', true, KNOWN, 1, true],
    ['waits if no replica responded', true, KNOWN, 0, false],
    ['waits if it is strict', false, KNOWN, 1, false],
    ['waits while two rings are in use', true, BOTH, 1, false],
  ])('a CRDT update that lacks a read quorum %s', (_what, standIns, step, responses, proceeds) => {
    const { harness, key, a, requests, found } = remote('set/');
    advanceTo(harness, 'n1', next(harness), step);
    harness.put('n1', key, 'a', { w: 3, standIns });
    const [request] = requests();
    if (responses > 0) found(a, request, null);
    harness.wake('n1', 1000);
    expect(new Set(requests().map(({ type }) => type))).toEqual(new Set([proceeds ? 'update' : 'read']));
  });
});

test('a sloppy write sends one hint for each silent replica', () => {
  const { harness, key, a, b, c, requests, stored } = remote('lww/');
  harness.put('n1', key, 'a', { w: 3, standIns: true });
  const [request] = requests();
  for (const id of [a, b]) stored(id, request);
  harness.wake('n1');
  harness.flush('n1');
  const hints = requests().filter(({ home }) => home === c).length + (durable(harness, 'n1', key, c) === null ? 0 : 1);
  expect([hints, harness.state('n1').tables.has(a)]).toEqual([1, false]);
});

test('while two rings are in use, a request goes to the replicas of both', () => {
  const harness = new QuietHarness({ n: 1 });
  const next = ringWith(firstRing(harness), 'n1 n2 n3 n4');
  advanceTo(harness, 'n1', next, BOTH);
  harness.get(
    'n1',
    keyWhere((key) => preferenceListOf(next, key)[0] === 'n4' && harness.home(key)[0] === 'n2'),
  );
  expect(harness.waiting({ type: 'read' }).map(({ to }) => to)).toEqual(['n2', 'n4']);
});

describe('hinted handoff', () => {
  function withHint() {
    const all = remote();
    exchange(all.harness, all.b, 'n1', store(all.key, versions('a'), { home: all.a }));
    all.requests();
    return all;
  }

  test('a hint is sent once per interval, and deleted when its replica has stored it', () => {
    const { harness, key, a, requests, stored } = withHint();
    expect(timeoutAt(harness, 'n1', 1999)).toEqual([]);
    harness.wake('n1');
    const sent = requests();
    expect([harness.now, ...targets(sent)]).toEqual([2000, `store ${a}`]);
    stored(a, sent[0]);
    harness.flush('n1');
    expect(durable(harness, 'n1', key, a)).toBeNull();
    expect(harness.deadline('n1')).toBe(5000);
  });

  test('a hint that changed after it was sent is kept', () => {
    const { harness, key, a, b, requests, stored } = withHint();
    harness.wake('n1');
    const [sent] = requests();
    inject(harness, b, 'n1', store(key, versions('b', 2), { home: a }));
    stored(a, sent);
    harness.flush('n1');
    expect(durable(harness, 'n1', key, a)).toEqual(versions('b', 2));
  });

  test('a rejected hint is kept, and its request ends', () => {
    const { harness, key, a, requests, refused } = withHint();
    harness.wake('n1');
    refused(a, requests()[0], 'full');
    expect([durable(harness, 'n1', key, a), harness.state('n1').requests.size]).toEqual([versions('a'), 0]);
  });

  test('an unresponsive replica is probed with one hint at a time', () => {
    const { harness, a, b, requests } = withHint();
    const other = keyWhere((key) => harness.home(key).includes(a), 'j');
    exchange(harness, b, 'n1', store(other, versions('a'), { home: a }));
    requests();
    harness.wake('n1', 2000);
    expect(requests()).toHaveLength(2);
    harness.wake('n1', 4000);
    expect(requests()).toHaveLength(1);
  });

  test.each([
    [KNOWN, 1],
    [BOTH, 0],
  ])('at step %i of a membership change, %i hints are sent', (step, count) => {
    const { harness } = withHint();
    advanceTo(harness, 'n1', ringWith(firstRing(harness), 'n1 n2 n3 n4 n5 n6'), step);
    expect(sentIn(timeoutAt(harness, 'n1', 2000), 'store')).toHaveLength(count);
  });
});

test('when the preference lists change, pending reads and stores start again, but updates and answered reads do not', () => {
  const { harness, key, a, requests, found } = remote();
  const next = ringWith(firstRing(harness), 'n1 n2 n3 n4 n5 n6');
  harness.get('n1', key);
  found(a, requests()[0], null);
  const pending = harness.get('n1', key, { r: 3 });
  harness.put('n1', key, 'a');
  harness.put('n1', 'lww/k', 'a', { w: 3 });
  requests();
  advanceTo(harness, 'n1', next, KNOWN);
  expect(requests()).toEqual([]);
  advanceTo(harness, 'n1', next, BOTH);
  const phases = () => Array.from(harness.state('n1').requests.values(), ({ phase }) => phase);
  expect(phases()).toEqual(['updating', 'reading', 'storing']);
  expect([...new Set(requests().map(({ type }) => type))]).toEqual(['read', 'store']);
  advanceTo(harness, 'n1', next, BOTH + 1);
  expect([requests(), pending()]).toEqual([[], null]);
});
