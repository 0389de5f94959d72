/** Anti-entropy, rebalancing and the refill of a lost disk: which records are sent, and when the work is complete. */
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../src/anti-entropy/digest.ts';
import { leafHashes, leafOf } from '../../src/anti-entropy/merkle-tree.ts';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { BOTH, KNOWN, MOVED, MOVING, NEW } from '../../src/rebalancing/ring-transition.ts';
import { isRefilling } from '../../src/topology/pre-epoch-refill.ts';
import { PreEpochHarness } from '../harness.ts';
import {
  ADVANCE,
  advanceTo,
  decide,
  durable,
  exchange,
  firstRing,
  five,
  inject,
  inStep,
  keyWhere,
  leafCount,
  membersOf,
  positionAt,
  QUIET_RELEASES,
  QuietHarness,
  report,
  ringsOf,
  ringWith,
  sentIn,
  store,
  three,
  ticket,
  timeoutAt,
  versions,
} from './fixtures.ts';

const digest = (key, record) => ({ key, digest: digestOf(key, record) });
const hold = (harness, id, key, more = {}) =>
  exchange(harness, id === 'n2' ? 'n3' : 'n2', id, store(key, versions('a'), more));

describe('anti-entropy', () => {
  test('a round starts once per interval, with each peer in turn', () => {
    const harness = three();
    expect(timeoutAt(harness, 'n1', 4999)).toEqual([]);
    for (let round = 0; round < 2; round++) harness.wake('n1');
    expect([harness.now, ...harness.mail.map(({ to }) => to).sort()]).toEqual([10_000, 'n2', 'n3']);
  });

  test('a node without peers, or one that has not joined, starts no round', () => {
    const harness = new QuietHarness({ nodes: membersOf('n1') });
    expect([harness.core('n1').deadline(), timeoutAt(harness, 'n1', 5000)]).toEqual([null, []]);
    harness.join('n2');
    expect(sentIn(timeoutAt(harness, 'n2', 5000), 'sums')).toEqual([]);
  });

  test('one round descends to the differing leaves and exchanges their records in both directions', () => {
    const harness = three();
    hold(harness, 'n1', 'mine');
    hold(harness, 'n3', 'theirs');
    harness.drop();
    harness.wake('n1');
    harness.settle();
    expect([durable(harness, 'n3', 'mine'), durable(harness, 'n1', 'theirs')]).toEqual([versions('a'), versions('a')]);
    expect(sentIn(harness.node('n1').outputs, 'sums')).toHaveLength(1);
  });

  test('only keys whose digests differ are sent and requested', () => {
    const harness = three();
    hold(harness, 'n1', 'k');
    const leaf = leafOf('k');
    const compare = (...keys) => inject(harness, 'n2', 'n1', { type: 'keys', leaf, keys });
    expect(compare(digest('k', versions('a')))).toEqual([]);
    expect(compare(digest('k', versions('b', 2)))).toMatchObject([{ type: 'store' }, { type: 'want', keys: ['k'] }]);
  });

  test('a peer gets only existing records that it replicates', () => {
    const harness = five();
    const key = keyWhere((each) => harness.home(each).includes('n1') && !harness.home(each).includes('n3'));
    hold(harness, 'n1', key);
    const missing = keyWhere((each) => harness.home(each).includes('n3'), 'j');
    expect(inject(harness, 'n3', 'n1', { type: 'want', keys: [key, missing] })).toEqual([]);
  });

  test('a round examines at most 16 branches, and not always the same ones', () => {
    const harness = three();
    const sums = Array.from({ length: 64 }, (_, place) => ({ place, sum: 1 }));
    const round = () => inject(harness, 'n2', 'n1', { type: 'sums', branch: null, sums }).map(({ branch }) => branch);
    const rounds = [round(), round(), round()];
    expect(rounds.map(({ length }) => length)).toEqual([16, 16, 16]);
    expect(new Set(rounds.flat()).size).toBeGreaterThan(16);
  });
});

/** n1 is about to transfer keys to n4. Each key has two replicas. */
function growing(Cluster) {
  const harness = new Cluster({ n: 2 });
  const now = firstRing(harness);
  const next = ringWith(now, 'n1 n2 n3 n4');
  const homes = (ring, key) => [...preferenceListOf(ring, key)].sort().join(' ');
  const keyFor = (before, after, prefix) =>
    keyWhere((key) => homes(now, key) === before && homes(next, key) === after, prefix);
  const lacks = (from, { ticket }, keys) =>
    exchange(harness, from, 'n1', inStep(harness, from, 'n1', { type: 'lacks', ticket, keys }));
  const begin = () => {
    advanceTo(harness, 'n1', next, MOVING);
    if (Cluster === PreEpochHarness)
      for (const peer of ['n2', 'n3', 'n4']) report(harness, peer, 'n1', { now, next, step: MOVING });
    return sentIn(harness.node('n1').outputs, 'offer');
  };
  return { harness, now, next, keyFor, lacks, begin };
}

const offered = (offers) => offers.map(({ to, keys }) => `${to} ${keys.map(({ key }) => key)}`).sort();
const isTransferring = (harness) => harness.state('n1').rebalance !== null;

/** Takes n1 to the step `new` of a change in which it loses one key and keeps another. */
function almostDone(Cluster) {
  const all = growing(Cluster);
  const { harness, next, keyFor, lacks, begin } = all;
  const [gone, kept] = [keyFor('n1 n2', 'n2 n4'), keyFor('n1 n2', 'n1 n2')];
  for (const key of [gone, kept]) hold(harness, 'n1', key);
  for (const offer of begin()) lacks(offer.to, offer, []);
  advanceTo(harness, 'n1', next, NEW);
  return { ...all, held: () => [gone, kept].map((key) => durable(harness, 'n1', key) !== null), gone };
}

describe.each(QUIET_RELEASES)('rebalancing in $release', ({ Cluster }) => {
  test('a key is offered to its other new replicas only if its preference list changes', () => {
    const { harness, keyFor, begin } = growing(Cluster);
    const [moves, stays] = [keyFor('n1 n2', 'n1 n4'), keyFor('n1 n2', 'n1 n2')];
    for (const key of [moves, stays]) hold(harness, 'n1', key);
    expect(offered(begin())).toEqual([`n4 ${moves}`]);
  });

  test('a key is offered if its preference list only grows', () => {
    const harness = new Cluster({ nodes: membersOf('n1 n2') });
    hold(harness, 'n1', 'k');
    advanceTo(harness, 'n1', ringWith(firstRing(harness), 'n1 n2 n3'), MOVING);
    expect(offered(sentIn(harness.node('n1').outputs, 'offer'))).toEqual(['n2 k', 'n3 k']);
  });

  test('only the missing records are transferred, and the node is done once they are acknowledged', () => {
    const { harness, keyFor, lacks, begin } = growing(Cluster);
    const keys = [keyFor('n1 n2', 'n1 n4', 'a'), keyFor('n1 n2', 'n1 n4', 'b')];
    for (const key of keys) hold(harness, 'n1', key);
    const [offer] = begin();
    expect(lacks('n2', offer, keys)).toEqual([]);
    expect(lacks('n4', { ticket: { ...offer.ticket, boot: 2 } }, keys)).toEqual([]);
    const moves = lacks('n4', offer, [keys[1]]);
    expect(moves).toMatchObject([{ type: 'move', to: 'n4', key: keys[1] }]);
    expect(isTransferring(harness)).toBe(true);
    lacks('n4', moves[0], [keys[1]]);
    expect(isTransferring(harness)).toBe(false);
  });

  test.each([
    [1, 64],
    [61_440, 2],
  ])('one offer holds up to 64 keys, and with values of %i bytes, %i transfers are in flight', (bytes, count) => {
    const harness = new Cluster({ nodes: membersOf('n1 n2') });
    const keys = Array.from({ length: 64 }, (_, i) => `k${i}`);
    const record = versions('a'.repeat(bytes));
    for (const key of keys) inject(harness, 'n2', 'n1', store(key, record, { ticket: null }));
    advanceTo(harness, 'n1', ringWith(firstRing(harness), 'n1 n3'), MOVING);
    const offers = sentIn(harness.node('n1').outputs, 'offer');
    expect(offers.map((offer) => offer.keys.length)).toEqual([64]);
    const lacks = inStep(harness, 'n3', 'n1', { type: 'lacks', ticket: offers[0].ticket, keys });
    expect(inject(harness, 'n3', 'n1', lacks).length).toBe(count);
  });

  test('an unanswered offer is repeated after the request timeout, also after a restart, until its receiver is lost', () => {
    const { harness, now, next, keyFor, begin } = growing(Cluster);
    const offersAt = (at) => sentIn(timeoutAt(harness, 'n1', at), 'offer').length;
    hold(harness, 'n1', keyFor('n1 n2', 'n1 n4'));
    begin();
    expect([1999, 2000].map(offersAt)).toEqual([0, 1]);
    harness.drop();
    harness.restart('n1');
    expect(harness.waiting({ type: 'offer' })).toHaveLength(1);
    if (Cluster === PreEpochHarness) report(harness, 'n2', 'n1', { now, next, step: MOVING, lost: ['n4'] });
    else decide(harness, 'n1', { type: 'change', members: now.members, lost: ['n4'], replace: false });
    expect(offersAt(2000)).toBe(0);
  });

  test('a new replica requests only the keys whose digests differ, and acknowledges a transfer once it is durable', () => {
    const harness = three({}, Cluster);
    for (const key of ['same', 'older']) hold(harness, 'n1', key);
    const keys = [digest('same', versions('a')), digest('older', versions('b', 2)), digest('new', versions('a'))];
    expect(inject(harness, 'n2', 'n1', { type: 'offer', ticket: ticket(1), keys })[0].keys).toEqual(['older', 'new']);
    const move = { type: 'move', ticket: ticket(2), key: 'new', record: versions('a') };
    expect(inject(harness, 'n2', 'n1', move)).toEqual([]);
    harness.flush('n1');
    expect(harness.mail.at(-1).message).toMatchObject({ type: 'lacks', ticket: ticket(2) });
  });
});

describe('the deletion of old copies', () => {
  /** Starts the cleaning epoch on n1, and returns its offers. */
  const clean = (harness) => decide(harness, 'n1', ADVANCE).filter(({ type }) => type === 'offer');

  test('a hint goes to all new replicas, including this node, and is dropped only while cleaning', () => {
    const { harness, next, keyFor, lacks, begin } = growing(QuietHarness);
    const key = keyFor('n1 n2', 'n1 n2');
    const held = () => [durable(harness, 'n1', key), durable(harness, 'n1', key, 'n2')];
    hold(harness, 'n1', key, { home: 'n2' });
    const offers = begin();
    expect(offered(offers)).toEqual([`n2 ${key}`]);
    lacks('n2', offers[0], []);
    expect([held(), isTransferring(harness)]).toEqual([[versions('a'), versions('a')], false]);
    advanceTo(harness, 'n1', next, NEW);
    lacks('n2', clean(harness)[0], []);
    expect([held(), isTransferring(harness)]).toEqual([[versions('a'), null], false]);
  });

  test('an old copy is dropped once all its new replicas have acknowledged it, without becoming a hint', () => {
    const { harness, held, lacks, gone } = almostDone(QuietHarness);
    harness.restart('n1');
    harness.flush('n1');
    expect([harness.state('n1').placement.version, leafCount(harness.state('n1').merkleTree)]).toEqual([2, 1]);
    const offers = clean(harness);
    expect(offered(offers)).toEqual([`n2 ${gone}`, `n4 ${gone}`]);
    for (const offer of offers) {
      expect(held()).toEqual([true, true]);
      lacks(offer.to, offer, []);
    }
    expect([held(), harness.state('n1').tables.size]).toEqual([[false, true], 1]);
  });

  test('an old copy is kept if a new replica of its key is lost', () => {
    const { harness, held, lacks } = almostDone(QuietHarness);
    decide(harness, 'n1', { type: 'change', members: membersOf('n1 n2 n3'), lost: ['n4'], replace: false });
    for (const offer of clean(harness)) lacks(offer.to, offer, []);
    expect([held(), isTransferring(harness)]).toEqual([[true, true], false]);
  });

  test.each([
    ['a full disk', (harness) => harness.wake('n1', 2000)],
    [
      'a full disk and a later write',
      (harness, key) => exchange(harness, 'n2', 'n1', inStep(harness, 'n2', 'n1', store(key, versions('a')))),
    ],
    ['a crash', (harness) => harness.restart('n1')],
  ])('the node is not done until the deletion is durable, and retries it after %s', (_what, recover) => {
    const { harness, held, lacks, keyFor } = almostDone(QuietHarness);
    const offers = clean(harness);
    harness.full.add('n1');
    for (const offer of offers) lacks(offer.to, offer, []);
    expect([held(), isTransferring(harness)]).toEqual([[true, true], true]);
    harness.full.clear();
    harness.drop();
    recover(harness, keyFor('n1 n3', 'n1 n3'));
    for (const { to, message } of harness.take({ type: 'offer' })) lacks(to, message, []);
    harness.wake('n1', 2001);
    harness.flush('n1');
    expect([held(), isTransferring(harness)]).toEqual([[false, true], false]);
  });
});

describe('the deletion of old copies in format version 1', () => {
  test('a hint goes to all new replicas, including this node, and is dropped before the node advances', () => {
    const { harness, keyFor, lacks, begin } = growing(PreEpochHarness);
    const key = keyFor('n1 n2', 'n1 n2');
    hold(harness, 'n1', key, { home: 'n2' });
    const offers = begin();
    expect(offered(offers)).toEqual([`n2 ${key}`]);
    expect([durable(harness, 'n1', key), durable(harness, 'n1', key, 'n2')]).toEqual([versions('a'), versions('a')]);
    lacks('n2', offers[0], []);
    expect([durable(harness, 'n1', key, 'n2'), harness.state('n1').rings.step]).toEqual([null, MOVED]);
  });

  test('a node does not finish its transfers while a full disk keeps it from dropping a hint', () => {
    const { harness, keyFor, lacks, begin } = growing(PreEpochHarness);
    hold(harness, 'n1', keyFor('n2 n3', 'n2 n3'), { home: 'n2' });
    const offers = begin();
    harness.full.add('n1');
    for (const offer of offers) lacks(offer.to, offer, []);
    expect(harness.state('n1').latestRings.step).toBe(MOVING);
  });

  test('old copies are dropped only when the change ends, without becoming hints', () => {
    const { harness, next, held } = almostDone(PreEpochHarness);
    harness.restart('n1');
    harness.flush('n1');
    expect(held()).toEqual([true, true]);
    expect([harness.state('n1').placement.version, leafCount(harness.state('n1').merkleTree)]).toEqual([2, 1]);
    report(harness, 'n2', 'n1', { now: next });
    expect([held(), harness.state('n1').tables.size]).toEqual([[false, true], 1]);
  });

  test('an old copy is kept if all new replicas of its key are lost', () => {
    const { harness, next, held } = almostDone(PreEpochHarness);
    report(harness, 'n3', 'n1', { now: next, lost: ['n2', 'n4'] });
    expect([ringsOf(harness, 'n1'), held()]).toEqual(['member v2 rest', [true, true]]);
  });

  test.each([
    ['a full disk', (harness) => harness.wake('n1', 2000)],
    ['a full disk and a later write', (harness, key) => [hold(harness, 'n1', key), harness.wake('n1', 2000)]],
    ['a crash', (harness) => harness.restart('n1')],
  ])('dropping old copies is retried after %s', (_what, recover) => {
    const { harness, now, next, held, keyFor } = almostDone(PreEpochHarness);
    harness.full.add('n1');
    report(harness, 'n2', 'n1', { now: next });
    expect(held()).toEqual([true, true]);
    harness.full.clear();
    advanceTo(harness, 'n2', ringWith(now, 'n1 n2 n3 n4'), NEW);
    recover(harness, keyFor('n1 n3', 'n1 n3'));
    harness.flush('n1');
    expect(held()).toEqual([false, true]);
  });
});

describe('a refill in format version 1', () => {
  /** n1 has a new disk. n2 has the only copy of one key. */
  function refilling() {
    const harness = three({}, PreEpochHarness);
    hold(harness, 'n2', 'k');
    harness.replace('n1', { incarnation: 2 });
    const now = firstRing(harness);
    const leaf = leafOf('k');
    const branch = leaf >> 8;
    const sums = leafHashes(harness.state('n2').merkleTree, 'n1', branch);
    const join = () => report(harness, 'n2', 'n1', { now });
    const hashes = (from, of, list = [], more = {}) =>
      inject(harness, from, 'n1', { type: 'sums', branch: of, sums: list, ...more }).filter(
        (each) => each.branch === null,
      );
    const unverified = (peer) => harness.state('n1').refill.unverified.get(peer);
    const others = Array.from({ length: 256 }, (_, i) => i).filter((each) => each !== branch);
    return { harness, now, branch, sums, join, hashes, unverified, others };
  }

  test('runs only on a node that has lost its disk', () => {
    const harness = three({}, PreEpochHarness);
    harness.replace('n1', { incarnation: 2 });
    harness.restart('n2');
    expect(['n1', 'n2'].map((id) => harness.state(id).refill !== null)).toEqual([true, false]);
  });

  test('also runs after corruption', () => {
    const harness = three({}, PreEpochHarness);
    harness.corrupt('n1', 1);
    expect(harness.state('n1').refill).not.toBeNull();
  });

  test('starts when the node has learned the ring', () => {
    const { harness, join } = refilling();
    expect([isRefilling(harness.state('n1')), harness.waiting({ type: 'sums' })]).toEqual([false, []]);
    expect(join().filter(({ type }) => type === 'sums')).toMatchObject([{ to: 'n2' }]);
    expect([isRefilling(harness.state('n1')), harness.deadline('n1') <= 250]).toEqual([true, true]);
  });

  test('turns to the next peer when a round times out', () => {
    const { harness, join } = refilling();
    join();
    const peersAt = (at) => sentIn(timeoutAt(harness, 'n1', at), 'sums').map(({ to }) => to);
    expect([peersAt(249), peersAt(250)]).toEqual([[], ['n3']]);
  });

  test('starts the next round when the current peer has responded and its records are durable', () => {
    const { harness, branch, sums, join, hashes, unverified, others } = refilling();
    join();
    expect(hashes('n2', branch, sums)).toEqual([]);
    expect(others.slice(0, 15).flatMap((each) => hashes('n2', each))).toEqual([]);
    inject(harness, 'n2', 'n1', store('k', versions('a'), { ticket: null }));
    expect(unverified('n2').has(branch)).toBe(true);
    harness.drop();
    harness.flush('n1');
    expect(unverified('n2').size).toBe(240);
    const [{ to, message }] = harness.take({ type: 'sums' });
    expect([to, message.sums.length]).toEqual(['n2', 241]);
  });

  test('responses of another peer verify its branches, but neither end nor extend the current round', () => {
    const { harness, branch, sums, join, hashes, unverified, others } = refilling();
    join();
    harness.now = 100;
    hashes('n2', branch, sums);
    harness.now = 200;
    expect([...others, branch].flatMap((each) => hashes('n3', each))).toEqual([]);
    expect(unverified('n3')).toBeUndefined();
    expect(harness.state('n1').refill).toMatchObject({ responsesDue: 15, requested: [branch], retryAt: 350 });
    expect(hashes('n3', branch)).toEqual([]);
  });

  test('a verified branch or leaf stays verified when the peer’s hashes change', () => {
    const { branch, sums, join, hashes, unverified, others } = refilling();
    join();
    hashes('n2', others[0]);
    hashes('n2', others[0], sums);
    hashes('n2', branch, sums);
    hashes('n2', branch, [{ place: sums[0].place ^ 1, sum: 5 }]);
    expect([unverified('n2').has(others[0]), unverified('n2').has(branch)]).toEqual([false, false]);
  });

  test('a peer’s own anti-entropy round is not taken for a response', () => {
    const { harness, join, hashes } = refilling();
    join();
    hashes('n2', null);
    expect(harness.state('n1').refill).toMatchObject({ responsesDue: 16, requested: [] });
  });

  test('ignores hashes for another ring, does not wait for lost peers, and starts again on the next ring', () => {
    const { harness, now, join, hashes, unverified } = refilling();
    const next = ringWith(now, 'n1 n2 n3 n4');
    join();
    advanceTo(harness, 'n1', next, BOTH);
    advanceTo(harness, 'n1', next, MOVED);
    hashes('n2', 0, [], { at: positionAt(now, next, NEW) });
    expect(unverified('n2').size).toBe(256);
    report(harness, 'n4', 'n1', { now, next, step: KNOWN, lost: ['n2', 'n3'] });
    expect([isRefilling(harness.state('n1')), harness.state('n1').refill === null]).toEqual([false, false]);
    report(harness, 'n4', 'n1', { now, next, step: MOVED, lost: ['n2', 'n3'] });
    expect([...harness.state('n1').refill.unverified.keys()]).toEqual(['n4']);
  });
});
