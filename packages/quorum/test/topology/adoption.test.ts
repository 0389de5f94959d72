/** What a single node does when it learns an epoch. The epochs are built by hand, and no message is delivered. */
import { describe, expect, test } from 'vitest';
import { SHARDS } from '../../src/storage/shards.ts';
import { voteOf } from '../../src/topology/acceptor.ts';
import { advanceCommandOf, candidatesOf, peersOf, unfinishedIn } from '../../src/topology/barrier.ts';
import { hasStableRing, needsPreEpochChange, tooOldMembers } from '../../src/topology/first-epoch.ts';
import { idsOf } from '../../src/topology/topology.ts';
import { versions } from '../rules/fixtures.ts';
import { admit, advances, after, change, FOUR, firstTopology, THREE, TWO } from './fixtures.ts';
import { Store } from './store.ts';

const BALLOT = { round: 1, incarnation: 1, boot: 1, id: 'n2' };

/** Passes an epoch to a node, and returns what the node sends once that epoch is durable. */
function teach(store, id, topology, from = 'n2') {
  store.drop();
  const at = { stage: 6, mark: 0n, epoch: topology.epoch, diskId: 1 };
  store.inject({ from, to: id, message: { type: 'decided', at, topology } });
  store.flush(id);
  return store.take().map(({ message }) => message.type);
}

/** Returns a function that applies commands to the node's epoch, and passes the result to that node. */
const teacherOf =
  (store, id) =>
  (...commands) =>
    teach(store, id, after(store.topology(id), ...commands));

/** Returns a store in which only n1 has started, so that it has no epoch. */
function withoutEpoch({ options, keys = [], isRestarted = false } = {}) {
  const store = Store.stopped();
  store.boot('n1', options);
  store.flush('n1');
  for (const key of keys) store.write('n1', key, 'value');
  if (isRestarted) store.restart('n1', options);
  return store;
}

/** Returns the first epoch, in which the running disk of n1 takes part. */
function firstWith(store, fields) {
  const { disks, ...first } = firstTopology(THREE);
  return {
    ...first,
    disks: disks.with(0, { ...disks[0], diskId: store.state('n1').durableMembership.diskId, ...fields }),
  };
}

describe('a pending read', () => {
  const replaced = [admit('n3', 33)];
  test.each([
    ['an announced change', [], [change(FOUR)], false],
    ['the step both', [change(FOUR)], advances(1), true],
    ['the step moving', [change(FOUR), ...advances(1)], advances(1), false],
    ['the step new', [change(FOUR), ...advances(3)], advances(1), true],
    ['a replaced disk', [], replaced, true],
    ['a refilling disk', replaced, advances(1), false],
    ['a filled disk', [...replaced, ...advances(1)], advances(1), true],
    ['a lost node', [], [change(TWO, { lost: ['n3'] })], true],
  ])('is started over only if necessary, for %s', (_, before, commands, restarts) => {
    const store = new Store();
    const learn = teacherOf(store, 'n1');
    learn(...before);
    const read = store.get('n1', 'key', { r: 3 });
    store.list('n1');
    const sent = learn(...commands);
    expect([sent.includes('read'), sent.includes('list'), read()]).toEqual([restarts, true, null]);
  });

  test.each([
    ['the first epoch', [], {}, false],
    ['a first epoch with a lost node', [change(TWO, { lost: ['n3'] })], { epoch: 1 }, true],
    ['a later epoch', [], { epoch: 2 }, true],
  ])('on a node without an epoch is started over only if necessary, for %s', (_, commands, fields, restarts) => {
    const store = withoutEpoch();
    store.get('n1', 'key', { r: 3 });
    const sent = teach(store, 'n1', { ...after(firstWith(store), ...commands), ...fields });
    expect(sent.includes('read')).toBe(restarts);
  });
});

describe('a node without an epoch', () => {
  const lost = after(firstTopology(THREE), change(['n2', 'n3'], { lost: ['n1'] }));
  const removed = after(lost, ...advances(6));
  const used = { keys: ['key'], isRestarted: true };
  test.each([
    ['is lost', lost, {}, 'left'],
    ['is lost, and has a replacement disk', lost, { options: { incarnation: 2 } }, 'new'],
    ['is removed, and restarts with keys', removed, used, 'left'],
    ['is removed, and restarts without keys', removed, { isRestarted: true }, 'new'],
    ['is removed, and has accepted keys since its first start', removed, { keys: ['key'] }, 'new'],
    ['takes part with another disk', firstTopology(THREE), used, 'new'],
  ])('gets the right standing if it %s', (_, topology, node, standing) => {
    const store = withoutEpoch(node);
    teach(store, 'n1', topology);
    expect(store.standing('n1')).toBe(standing);
    expect(store.events('n1').filter(({ type }) => type !== 'forgot')).toEqual(
      standing === 'new' ? [] : [{ type: 'left' }, expect.objectContaining({ type: 'ring' })],
    );
  });

  test.each([
    [0, false],
    [1, true],
  ])('that has lost writes trusts its disk only if an epoch has admitted it: since %i', (since, isTrusted) => {
    const store = withoutEpoch();
    store.corrupt('n1', 2);
    store.flush('n1');
    teach(store, 'n1', firstWith(store, { since }));
    expect(store.status('n1').countsForLinearizable).toBe(isTrusted);
  });

  test.each([
    ['a single member', ['n1'], {}],
    ['a node with a higher incarnation', THREE, { incarnation: 2 }],
  ])('holds no requests if it is %s', (_, ids, options) => {
    const store = Store.stopped(ids);
    store.boot('n1', { diskId: 5, ...options });
    expect(store.get('n1', 'key')()).not.toBeNull();
  });

  test('takes no part in the first epoch during a change in format version 1', () => {
    const state = withoutEpoch().state('n1');
    const changing = { ...state.rings, step: 1 };
    expect([hasStableRing(state), needsPreEpochChange(state)]).toEqual([true, false]);
    expect(hasStableRing({ ...state, latestRings: changing })).toBe(false);
    expect(hasStableRing({ ...state, rings: changing, latestRings: changing })).toBe(false);
    expect(needsPreEpochChange({ ...state, latestRings: changing })).toBe(true);
  });

  test('disregards an older release on a node that is lost, or once it has voted', () => {
    const state = { ...withoutEpoch().state('n1'), versions: new Map([['n3', 1]]) };
    const vote = { ballot: BALLOT, value: firstTopology(THREE) };
    expect(tooOldMembers(state)).toEqual(['n3']);
    expect(tooOldMembers({ ...state, latestRings: { ...state.rings, lost: ['n3'] } })).toEqual([]);
    expect(tooOldMembers({ ...state, latestMembership: { ...state.durableMembership, vote } })).toEqual([]);
  });
});

test('a vote for another ring is void only before the first epoch', () => {
  const { latestRings } = withoutEpoch().state('n1');
  const counts = (topology, ids) =>
    voteOf({ latestRings, latestMembership: { topology, vote: { ballot: BALLOT, value: firstTopology(ids) } } }) !==
    null;
  expect([counts(null, THREE), counts(null, TWO), counts(firstTopology(THREE), TWO)]).toEqual([true, false, true]);
});

test('a node that restarts with an epoch and no keys holds no requests', () => {
  const store = new Store();
  store.restart('n1', { diskId: 5 });
  expect(store.state('n1').control).toMatchObject({ held: null, isUnconfirmed: false });
});

test('a node that has left stays so in later epochs, emits nothing, and scans nothing', () => {
  const store = new Store();
  const learn = teacherOf(store, 'n1');
  learn(change(['n2', 'n3'], { lost: ['n1'] }));
  const events = [...store.events('n1')];
  learn(...advances(2));
  expect([store.standing('n1'), store.events('n1'), store.state('n1').rebalance]).toEqual(['left', events, null]);
});

test('a joining node reports its admission without a loss, and leaves if another disk replaces it', () => {
  const store = new Store();
  store.wipe('n4');
  const joining = after(store.topology('n1'), change(FOUR), admit('n4', store.state('n4').durableMembership.diskId));
  teach(store, 'n4', joining);
  expect(store.events('n4')).toEqual([{ type: 'ring', version: 2, step: 'known' }]);
  teacherOf(store, 'n4')(admit('n4', 44));
  expect(store.standing('n4')).toBe('left');
});

test('a replacement disk reports the loss when it is admitted, and every later step or ring', () => {
  const store = new Store();
  store.wipe('n1');
  teach(store, 'n1', store.topology('n2'));
  const learn = teacherOf(store, 'n1');
  learn(admit('n1', store.state('n1').durableMembership.diskId));
  learn(...advances(2), change(FOUR), ...advances(6));
  learn(change(THREE));
  learn(...advances(1));
  expect(store.events('n1').map(({ reason, version, step }) => reason ?? `${version} ${step}`)).toEqual([
    'replaced',
    '2 rest',
    '3 known',
    '3 both',
  ]);
});

test('a new epoch keeps what the failure detector knows of the remaining peers, and schedules no removal of peers', () => {
  const store = new Store();
  store.state('n1').suspected.add('n3');
  teacherOf(store, 'n1')(change(FOUR));
  expect(store.state('n1')).toMatchObject({ suspected: new Set(['n3']), forgetPeersAt: null });
});

test('a node that is not admitted also contacts the configured members, and a member only the current ones', () => {
  const addressed = (ids) => ids.map((id) => ({ id, address: `${id}:1` }));
  const store = new Store(THREE, { nodes: addressed(THREE) });
  const later = after(store.topology('n1'), { ...change([]), members: addressed(TWO) }, ...advances(6));
  store.wipe('n4');
  for (const id of ['n1', 'n4']) {
    expect(teach(store, id, later).includes('progress')).toBe(id === 'n4');
    store.restart(id);
  }
  expect(['n1', 'n4'].map((id) => peersOf(store.state(id)))).toEqual([['n2'], THREE]);
  expect(['n1', 'n4'].map((id) => idsOf(store.node(id).peers))).toEqual([TWO, THREE]);
});

describe('the barrier', () => {
  /** Returns the state of n1 with these fields in the reports of its peers. */
  function withReports(commands, fields) {
    const store = new Store();
    teacherOf(store, 'n1')(...commands);
    const topology = store.topology('n1');
    const state = store.state('n1');
    for (const { id, diskId } of topology.disks.slice(1))
      state.control.reports.set(id, { base: topology, diskId, isDone: true, candidate: 0, ...fields });
    return { state, topology };
  }

  test('waits for this node until its epoch is durable', () => {
    const { state, topology } = withReports([change(TWO)]);
    expect(unfinishedIn(state, topology)).toEqual([]);
    expect(unfinishedIn(state, { ...topology })).toEqual(['n1']);
  });

  test("passes on a peer's finding that the reserved prefix is in use", () => {
    const { state, topology } = withReports([{ type: 'addPrefix', range: ['a/', 'set'] }], { isPrefixUsed: true });
    expect(advanceCommandOf(state, topology)).toEqual({ type: 'advance', isPrefixUsed: true });
  });

  test('does not treat an admitted disk as a candidate', () => {
    const { state, topology } = withReports([], { candidate: 1 });
    expect(candidatesOf(state, topology)).toEqual([]);
  });
});

describe('a leaving node whose peers have been silent for ten timeouts', () => {
  function cleaning(...commands) {
    const store = new Store();
    teacherOf(store, 'n1')(change(['n2', 'n3']), ...advances(5), ...commands);
    for (const id of ['n2', 'n3']) store.state('n1').unansweredSince.set(id, 0);
    return store;
  }
  const leaves = (store) => {
    store.wake('n1', 20_000);
    return store.state('n1').latestMembership.hasLeft;
  };

  test('leaves, and returns if a later epoch wants its disk again', () => {
    const store = cleaning();
    expect(leaves(store)).toBe(true);
    teacherOf(store, 'n1')(change(THREE));
    expect(store.standing('n1')).toBe('member');
  });

  test('stays if it is in the target', () => {
    expect(leaves(cleaning(change(THREE)))).toBe(false);
  });

  test('stays while its transfers are in progress', () => {
    const store = cleaning();
    store.state('n1').rebalance = {
      tasks: [],
      sent: new Map([[1, { at: 30_000 }]]),
      load: 1,
      phase: 'offer',
      shard: SHARDS,
    };
    expect(leaves(store)).toBe(false);
  });

  test('stays if it has kept a copy', () => {
    const store = cleaning();
    store.state('n1').tables.get('n1').set('key', versions('a'));
    expect(leaves(store)).toBe(false);
  });
});

test('a request is answered by the version of its ring if the node skips the epoch that finished the change', () => {
  const store = new Store();
  const answer = store.change('n1', TWO);
  store.reach('n1', 'new');
  teacherOf(store, 'n1')(...advances(2), change(['n1']));
  expect(answer()).toEqual({ outcome: 'changed' });
});

test('a request for a prefix fails if the node skips the epoch that rejected it, and another prefix is reserved', () => {
  const store = new Store();
  const answer = store.addPrefix('n1', 'a/', 'set');
  store.until(() => store.topology('n1').reserved !== null);
  teacherOf(store, 'n1')({ type: 'advance', isPrefixUsed: true }, { type: 'addPrefix', range: ['b/', 'set'] });
  expect(answer()).toEqual({ outcome: 'prefix-in-use' });
});

test('a rollback is reported as finished only once it has been cleaned up', () => {
  const store = new Store();
  store.change('n1', TWO);
  store.reach('n1', 'moving');
  const answer = store.change('n1', THREE, { instead: true });
  store.finish(answer);
  expect(store.stepOf('n1')).toBe('rest');
});

test('a clone of a node has its own held requests', () => {
  const store = new Store();
  store.wipe('n1');
  const clone = store.core('n1').clone();
  store.get('n1', 'key');
  expect(clone.state.control.held).toEqual([]);
});

test('a node refuses requests until its admission is durable', () => {
  const store = new Store();
  store.wipe('n1');
  teach(store, 'n1', store.topology('n2'));
  const topology = after(store.topology('n1'), admit('n1', store.state('n1').durableMembership.diskId));
  store.inject({ from: 'n2', to: 'n1', message: { type: 'decided', topology } });
  expect(store.change('n1', TWO)()).toEqual({ outcome: 'unavailable' });
});

test('a node that has left in format version 1 stays so when it learns an epoch', () => {
  const store = withoutEpoch();
  const state = store.state('n1');
  state.latestRings = { ...state.rings, standing: 'left' };
  teach(store, 'n1', firstTopology(THREE));
  expect(store.standing('n1')).toBe('left');
});
