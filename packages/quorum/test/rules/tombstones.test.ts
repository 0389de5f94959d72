/** The conditions under which a node agrees to collect a tombstone, and the coordinator's four phases. */
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../src/anti-entropy/digest.ts';
import { KNOWN } from '../../src/rebalancing/ring-transition.ts';
import {
  advanceTo,
  durable,
  exchange,
  firstRing,
  five,
  inject,
  keyWhere,
  register,
  ringWith,
  sentIn,
  store,
  three,
  ticket,
  timeoutAt,
  versions,
} from './fixtures.ts';

const TOMBSTONE = versions(null, 2);

const collect = (step, key, record = TOMBSTONE, fences = []) => ({
  type: 'collect',
  ticket: ticket(1),
  step,
  keys: [{ key, digest: digestOf(key, record) }],
  fences,
});
const agreed = (harness, message) => inject(harness, 'n2', 'n1', message)[0].keys;

function holding(key, record, options = {}) {
  const harness = three(options);
  exchange(harness, 'n2', 'n1', store(key, record));
  harness.drop();
  return harness;
}

describe('a participant', () => {
  test('agrees only to the exact tombstone that it has on disk', () => {
    const harness = holding('k', TOMBSTONE);
    exchange(harness, 'n2', 'n1', store('live', versions('a')));
    expect(agreed(harness, collect('have', 'k'))).toEqual(['k']);
    expect(agreed(harness, collect('have', 'k', versions(null, 1)))).toEqual([]);
    expect(agreed(harness, collect('have', 'live', versions('a')))).toEqual([]);
    expect(agreed(harness, collect('have', 'missing'))).toEqual([]);
    inject(harness, 'n2', 'n1', store('k', versions('pending', 3)));
    expect(agreed(harness, collect('have', 'k'))).toEqual([]);
  });

  test('agrees to a key that it does not replicate, and writes nothing for it when it is dropped', () => {
    const harness = five();
    const key = keyWhere((each) => !harness.home(each).includes('n1'));
    expect(agreed(harness, collect('stop', key))).toEqual([key]);
    inject(harness, 'n2', 'n1', collect('drop', key));
    expect(harness.node('n1').writing).toEqual([]);
  });

  test('does not agree to stop while it coordinates a request for the key', () => {
    const harness = holding('k', TOMBSTONE);
    expect(agreed(harness, collect('stop', 'k'))).toEqual(['k']);
    harness.get('n1', 'k', { r: 3 });
    expect([agreed(harness, collect('have', 'k')), agreed(harness, collect('stop', 'k'))]).toEqual([['k'], []]);
  });

  test('does not agree to stop from the moment a hint arrives until its removal is durable', () => {
    const harness = holding('k', TOMBSTONE);
    const stop = () => agreed(harness, collect('stop', 'k'));
    inject(harness, 'n2', 'n1', store('k', versions('old'), { home: 'n3', ticket: null }));
    expect(stop()).toEqual([]);
    harness.flush('n1');
    harness.wake('n1');
    const [{ message }] = harness.take({ type: 'store' });
    inject(harness, 'n3', 'n1', { type: 'stored', ticket: message.ticket, newer: null });
    expect(stop()).toEqual([]);
    harness.flush('n1');
    expect(stop()).toEqual(['k']);
  });

  test('does not take part during a membership change', () => {
    const harness = holding('k', TOMBSTONE);
    advanceTo(harness, 'n1', ringWith(firstRing(harness), 'n1 n2'), KNOWN);
    expect(exchange(harness, 'n2', 'n1', collect('drop', 'k'))).toEqual([]);
    expect(durable(harness, 'n1', 'k')).toEqual(TOMBSTONE);
  });

  test('confirms a fence once it is durable, and then rejects that sender’s earlier records, also after a restart', () => {
    const harness = holding('k', TOMBSTONE);
    const fence = (id, number) => collect('fence', 'k', TOMBSTONE, [{ id, upTo: ticket(number) }]);
    expect(inject(harness, 'n2', 'n1', fence('n3', 5))).toEqual([]);
    harness.flush('n1');
    expect(harness.take({ type: 'collected' })).toHaveLength(1);
    for (const other of [fence('n3', 2), fence('n1', 99), fence('n9', 1)]) exchange(harness, 'n2', 'n1', other);
    harness.restart('n1');
    expect(harness.state('n1').gcState.fences.map(({ id }) => id)).toEqual(['n1', 'n3']);
    const responses = (from, message) => exchange(harness, from, 'n1', message).length;
    const sentAt = (number) => store('j', versions('a'), { sentAt: ticket(number) });
    expect([responses('n3', sentAt(5)), responses('n3', sentAt(6)), responses('n2', sentAt(5))]).toEqual([0, 1, 1]);
    const update = (number, over) => ({
      type: 'update',
      ticket: ticket(number),
      key: 'j',
      value: null,
      context: [],
      over,
    });
    const updates = [update(5, versions('a')), update(6, versions('a')), update(5, null)];
    expect(updates.map((each) => responses('n3', each))).toEqual([0, 1, 1]);
    exchange(harness, 'n2', 'n1', fence('n3', 6));
    expect(responses('n3', sentAt(6))).toBe(0);
  });

  test('does not apply its own fence to the writes that it coordinates', () => {
    const harness = three();
    exchange(harness, 'n2', 'n1', store('set/k', versions('a')));
    exchange(harness, 'n2', 'n1', collect('fence', 'k', TOMBSTONE, [{ id: 'n1', upTo: ticket(99) }]));
    const answers = [harness.put('n1', 'lww/k', 'a'), harness.put('n1', 'set/k', null)];
    harness.flush('n1');
    expect(answers.map((answer) => answer()?.outcome)).toEqual(['stored', 'stored']);
  });

  test('compacts its log even if it writes only fences', () => {
    const harness = three({ compactAfterBytes: 1000 });
    for (let number = 1; number <= 20; number++)
      exchange(harness, 'n2', 'n1', collect('drop', 'k', TOMBSTONE, [{ id: 'n2', upTo: ticket(number) }]));
    expect(harness.node('n1').records.length).toBeLessThan(30);
  });

  test('removes a dropped key durably, and counts its later writes above the removed ones', () => {
    const harness = three();
    harness.write('n1', 'k', 'a');
    harness.write('n1', 'k', null, { context: harness.read('n1', 'k').seen });
    const tombstone = durable(harness, 'n1', 'k');
    exchange(harness, 'n2', 'n1', collect('drop', 'k', tombstone));
    expect(harness.state('n1').tombstones.size).toBe(0);
    harness.restart('n1');
    expect(durable(harness, 'n1', 'k')).toBeNull();
    harness.put('n1', 'k', 'again');
    harness.flush('n1');
    expect(durable(harness, 'n1', 'k').seen).toEqual([{ ...tombstone.seen[0], count: 3 }]);
  });

  test.each([
    ['lin/k', 7],
    ['lww/k', 0],
  ])('after dropping %s at count 7, requires linearizable writes to exceed %i', (key, above) => {
    const harness = holding(key, register(null, 7));
    exchange(harness, 'n2', 'n1', collect('drop', key, register(null, 7)));
    expect(inject(harness, 'n2', 'n1', { type: 'read', ticket: ticket(1), key: 'lin/j' })).toMatchObject([{ above }]);
  });
});

describe('the coordinator', () => {
  const INTERVAL = { tombstoneGcIntervalMs: 640 };
  const keyOf = (harness, isPrimary, prefix) =>
    keyWhere((key) => (harness.home(key)[0] === 'n1') === isPrimary, prefix);

  function collecting() {
    const harness = three(INTERVAL);
    const keys = [keyOf(harness, true, 'a'), keyOf(harness, true, 'b')];
    for (const key of [...keys, keyOf(harness, false, 'c')]) exchange(harness, 'n2', 'n1', store(key, TOMBSTONE));
    harness.wake('n1');
    const [{ message }] = harness.take({ type: 'collect' });
    const agree = (from, request, to = keys) =>
      exchange(harness, from, 'n1', { type: 'collected', ticket: request.ticket, keys: to, upTo: ticket(3) });
    return { harness, keys, request: message, agree };
  }

  test('runs the phases in order for the keys whose primary it is, each after all nodes have responded', () => {
    const { harness, keys, request: first, agree } = collecting();
    expect([harness.now, first.keys.map(({ key }) => key)]).toEqual([640, keys]);
    let request = first;
    const phases = [];
    for (let phase = 0; phase < 3; phase++) {
      expect(harness.deadline('n1')).toBe(1280);
      expect(agree('n2', request)).toEqual([]);
      [request] = agree('n3', request);
      phases.push(`${request.step} ${request.fences.length}`);
    }
    expect(phases).toEqual(['stop 0', 'fence 3', 'drop 3']);
    expect([harness.state('n1').gcRound, harness.deadline('n1')]).toEqual([null, 650]);
  });

  test('ignores responses to an earlier phase or boot', () => {
    const { request, agree } = collecting();
    agree('n2', request);
    expect(agree('n3', { ticket: { ...request.ticket, boot: 2 } })).toEqual([]);
    expect(agree('n3', request)).toHaveLength(2);
    expect([...agree('n2', request), ...agree('n3', request)]).toEqual([]);
  });

  test('continues with the keys to which all nodes agreed, and stops if there are none', () => {
    const { harness, keys, request, agree } = collecting();
    agree('n2', request, [keys[1]]);
    const [stop] = agree('n3', request);
    expect(stop.keys).toMatchObject([{ key: keys[1] }]);
    agree('n2', stop);
    expect(agree('n3', stop, [])).toEqual([]);
    expect(harness.state('n1').gcRound).toBeNull();
    expect(agree('n3', stop)).toEqual([]);
  });

  test('starts no other collection until the current phase has timed out', () => {
    const { harness } = collecting();
    expect(sentIn(timeoutAt(harness, 'n1', 2639), 'collect')).toEqual([]);
    expect(sentIn(timeoutAt(harness, 'n1', 2640), 'collect')).toHaveLength(2);
  });

  test('starts no collection before it is due, or without a tombstone of its own', () => {
    const harness = three(INTERVAL);
    const send = (...message) => exchange(harness, 'n2', 'n1', store(...message));
    const key = keyOf(harness, true, 'k');
    send(key, TOMBSTONE, { home: 'n3' });
    send('j', versions('a'));
    expect(harness.deadline('n1')).toBe(2000);
    expect(timeoutAt(harness, 'n1', 640)).toEqual([]);
    send(key, TOMBSTONE);
    send(key, versions('hint', 3), { home: 'n3' });
    expect([harness.deadline('n1'), timeoutAt(harness, 'n1', 639)]).toEqual([640, []]);
    send(key, versions('again', 3));
    expect(harness.deadline('n1')).toBe(2000);
  });

  test('limits the total size of the keys in one collection', () => {
    const harness = three(INTERVAL);
    for (let i = 0; i < 12; i++) {
      const key = keyOf(harness, true, `${i}`.padEnd(1000, '.'));
      exchange(harness, 'n2', 'n1', store(key, TOMBSTONE));
    }
    expect(sentIn(timeoutAt(harness, 'n1', 640), 'collect')[0].keys).toHaveLength(10);
  });
});
