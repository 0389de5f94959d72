/** The first epoch of a new or upgraded store. */
import { describe, expect, test } from 'vitest';
import { FIRST_CODEC } from '../../src/codec/versioned-codec.ts';
import { mockUpgrade } from '../../src/entry-points/upgrade-testing.ts';
import { quorumOf } from '../../src/protocol.ts';
import { idsOf } from '../../src/topology/topology.ts';
import { FIVE, FOUR, THREE, TWO } from './fixtures.ts';
import { CHANGED, keysOf, Store } from './store.ts';

const UPGRADE_REQUIRED = { outcome: 'unavailable', reason: 'upgrade-required' };

/** Returns a new store of which only some members have started. */
function startedOnly(ids, members = THREE, cluster = {}) {
  const store = Store.stopped(members, cluster);
  store.wipe(...ids);
  store.pass(100);
  return store;
}

/** Returns a new store in which n3 runs the older release. */
function withOlderMember() {
  const store = Store.stopped();
  store.releases.set('n3', mockUpgrade(store.of).older);
  store.wipe(...TWO);
  store.boot('n3');
  store.pass(100);
  return store;
}

test('a new store decides its first epoch with the disks of all members', () => {
  const store = startedOnly(THREE);
  expect(store.topology('n2')).toMatchObject({ epoch: 1, forced: 0, lost: [] });
  expect(store.topology('n2').disks).toEqual(
    THREE.map((id) => ({
      id,
      diskId: store.state(id).durableMembership.diskId,
      incarnation: 1,
      since: 0,
      state: 'filled',
    })),
  );
});

test('a single node serves without an epoch, until an operator makes a request', () => {
  const store = startedOnly(['n1'], ['n1']);
  expect(store.write('n1', 'key', 'value')).toBe('stored');
  expect([store.topology('n1'), store.deadline('n1')]).toEqual([null, Number.POSITIVE_INFINITY]);
  store.wipe('n2');
  expect(store.finish(store.change('n1', TWO))).toEqual(CHANGED);
  expect(store.keysOn('n2')).toEqual(['key']);
});

describe('with a member that has never started', () => {
  test('the others serve requests, and decide the first epoch once it starts', () => {
    const store = startedOnly(TWO);
    expect(store.write('n1', 'key', 'value', { w: 2 })).toBe('stored');
    expect([store.topology('n1'), store.health('n1').ready]).toEqual([null, true]);
    store.wipe('n3');
    store.settleOn(THREE);
    expect(store.read('n3', 'key', { r: 2 }).values).toEqual(['value']);
  });

  test('a change waits for it, and names it', () => {
    const store = startedOnly(TWO);
    const answer = store.change('n1', TWO);
    store.pass(3_000);
    expect([answer(), store.status('n1').ring.waitingFor]).toEqual([null, ['n3']]);
  });

  test('a change that declares it lost decides the first epoch without it', () => {
    const store = startedOnly(TWO);
    expect(store.finish(store.change('n2', TWO, { lost: ['n3'] }))).toEqual(CHANGED);
    expect(store.topology('n2').forced).toBe(0);
    expect(idsOf(store.topology('n2').disks)).toEqual(TWO);
  });

  test('the first epoch is forced if the others are no majority', () => {
    const store = startedOnly(['n1']);
    expect(store.finish(store.change('n1', ['n1'], { lost: ['n2', 'n3'] }))).toEqual(CHANGED);
    expect(store.topology('n1').forced).toBe(1);
  });

  test('a node on an empty disk is not ready until a majority has responded', () => {
    const store = startedOnly(TWO, FIVE);
    expect(store.health('n1').reasons).toMatchObject([{ detail: expect.stringContaining('majority') }]);
    store.wipe('n3');
    store.pass(100);
    expect(store.health('n1').ready).toBe(true);
  });

  test('a node that restarts with keys serves requests at once', () => {
    const store = startedOnly(TWO);
    store.write('n1', 'key', 'value', { w: 2 });
    store.stop('n2');
    store.restart('n1', { diskId: 5 });
    expect(store.get('n1', 'key')().outcome).toBe('found');
  });

  test('a replaced disk is detected by a peer that has seen its predecessor', () => {
    const store = startedOnly(TWO);
    store.write('n1', 'key', 'old', { w: 2 });
    store.wipe('n1');
    expect(store.finish(store.put('n1', 'key', 'new', { w: 1 }))).toEqual({ outcome: 'stored' });
    store.pass(3_000);
    expect(store.events('n1')).toEqual([{ type: 'forgot', reason: 'replaced' }]);
    expect(store.events('n2')).toEqual([]);
    expect(store.read('n2', 'key').values).toEqual(['new', 'old']);
  });

  test('a replaced disk is refilled after the first epoch, and serves only ordinary keys meanwhile', () => {
    const store = startedOnly(TWO, THREE, { prefixes: { 'lock/': 'linearizable' } });
    const keys = ['key', 'lock/1'];
    for (const key of keys) store.write('n1', key, 'value', { w: 2 });
    store.wipe('n1');
    store.pass(100);
    store.wipe('n3');
    store.until(() => store.topology('n1') !== null);
    expect(store.diskState('n1', 'n1')).toBe('fencing');
    const responds = (key) => {
      store.get('n2', key);
      return store
        .deliver(store.waiting({ to: 'n1', type: 'read' }).at(-1))
        .some(({ message }) => message?.type === 'found');
    };
    expect(keys.map(responds)).toEqual([true, false]);
    store.settleOn(THREE);
    expect(store.keysOn('n1').sort()).toEqual(keys);
    expect(store.status('n1').countsForLinearizable).toBe(true);
  });
});

test('a member with keys that the first epoch declares lost leaves when it returns', () => {
  const store = startedOnly(THREE, FOUR);
  for (const key of keysOf(4)) store.write('n3', key, 'value', { w: 2 });
  const disk = store.stop('n3');
  store.finish(store.change('n1', TWO, { lost: ['n3', 'n4'] }));
  store.start('n3', disk);
  store.pass(3_000);
  expect(store.standing('n3')).toBe('left');
});

describe('with a member that runs the older release', () => {
  test('there is no epoch until it is upgraded', () => {
    const store = withOlderMember();
    const keys = store.fill(keysOf(4));
    store.pass(5_000);
    expect(THREE.map(store.topology)).toEqual([null, null, null]);
    store.upgrade('n3', store.protocol);
    store.settleOn(THREE);
    expect(store.misplaced('n3', keys)).toEqual([]);
  });

  test('that member counts toward the majority that a node on an empty disk waits for', () => {
    const store = withOlderMember();
    store.stop('n2');
    store.wipe('n1');
    store.pass(100);
    expect(store.health('n1').ready).toBe(true);
  });

  test('the other members can be rolled back', () => {
    const store = withOlderMember();
    store.fill(['key']);
    store.pass(5_000);
    store.upgrade('n1', quorumOf(store.of, FIRST_CODEC));
    expect(store.state('n1').durableMembership).toMatchObject({ promised: null, topology: null });
  });

  test('health() names it until it is upgraded', () => {
    const store = withOlderMember();
    expect(store.health('n1').warnings).toEqual([
      { code: 'peer-too-old', detail: expect.stringMatching(/^n3 .*Upgrade/) },
    ]);
    store.upgrade('n3', store.protocol);
    store.settleOn(THREE);
    expect(store.health('n1').warnings).toEqual([]);
  });

  test('a change fails with the reason upgrade-required, and succeeds after its upgrade', () => {
    const store = withOlderMember();
    const keys = store.fill(keysOf(4));
    expect(store.change('n1', TWO)()).toEqual(UPGRADE_REQUIRED);
    store.upgrade('n3', store.protocol);
    store.settleOn(THREE);
    expect(store.finish(store.change('n1', TWO))).toEqual(CHANGED);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('a change that it has started finishes without an epoch, and a new prefix must wait for it', () => {
    const store = withOlderMember();
    const keys = store.fill(keysOf(4));
    store.change('n3', TWO);
    store.until(() => store.status('n1').ring.step === 'both');
    store.upgrade('n3', store.protocol);
    store.until(() => store.state('n1').versions.get('n3') === 2);
    expect(store.addPrefix('n1', 'a/', 'set')()).toEqual({ outcome: 'other-change' });
    store.settleOn(TWO);
    expect(store.topology('n1')).toMatchObject({ epoch: 1, now: { version: 2 } });
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('a change that declares it lost decides the first epoch', () => {
    const store = withOlderMember();
    store.stop('n3');
    expect(store.finish(store.change('n1', TWO, { lost: ['n3'] }))).toEqual(CHANGED);
    expect(store.topology('n1').epoch).toBeGreaterThan(1);
  });

  test('a change that was requested before its release was known fails when it is', () => {
    const store = startedOnly(TWO);
    const answer = store.change('n1', TWO);
    store.pass(100);
    store.releases.set('n3', mockUpgrade(store.of).older);
    store.boot('n3');
    expect(store.finish(answer)).toEqual(UPGRADE_REQUIRED);
  });

  test('adding a prefix fails with the reason upgrade-required', () => {
    const store = withOlderMember();
    expect(store.addPrefix('n1', 'a/', 'set')()).toEqual(UPGRADE_REQUIRED);
  });

  test('a listing uses the upgraded members, and fails with the reason upgrade-required if they are too few', () => {
    const store = withOlderMember();
    store.fill(['key']);
    expect(store.finish(store.list('n1')).keys).toEqual(['key']);
    store.stop('n2');
    const answer = store.list('n1');
    expect(store.waiting({ type: 'list', to: 'n3' })).toEqual([]);
    expect(store.finish(answer)).toEqual(UPGRADE_REQUIRED);
  });
});

describe('a node of the older release that is added after the first epoch', () => {
  function withOlderNewNode() {
    const store = startedOnly(THREE);
    store.releases.set('n4', mockUpgrade(store.of).older);
    store.boot('n4');
    const answer = store.change('n1', FOUR);
    store.pass(10_000);
    return { store, answer, keys: store.fill(keysOf(8)) };
  }

  test('is named by the status, and joins once it is upgraded', () => {
    const { store, answer, keys } = withOlderNewNode();
    expect(answer()).toBeNull();
    expect(store.status('n1').ring).toMatchObject({ step: 'known', waitingFor: ['n4'] });

    store.upgrade('n4', store.protocol);
    expect(store.finish(answer)).toEqual(CHANGED);
    store.settleOn(FOUR);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('can be removed as lost', () => {
    const { store, keys } = withOlderNewNode();
    expect(store.finish(store.change('n1', THREE, { lost: ['n4'] }))).toEqual(CHANGED);
    store.settleOn(THREE);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });
});

describe('a member that loses its disk after the first epoch, and starts the older release', () => {
  function restartOlder(store, id) {
    store.stop(id);
    store.releases.set(id, mockUpgrade(store.of).older);
    store.boot(id, { incarnation: 2 });
    store.pass(5_000);
  }

  test('holds a change at its last step until it is upgraded', () => {
    const store = startedOnly(THREE);
    store.wipe('n4');
    const answer = store.change('n1', FOUR);
    store.until(() => store.status('n1').ring.step === 'new');
    restartOlder(store, 'n3');
    expect(answer()).toBeNull();
    expect(store.status('n1').ring).toMatchObject({ step: 'new', waitingFor: ['n3'] });

    store.releases.delete('n3');
    store.restart('n3', { incarnation: 2 });
    expect(store.finish(answer)).toEqual(CHANGED);
  });

  test("holds another member's refill until it is upgraded", () => {
    const store = startedOnly(FIVE, FIVE);
    store.wipe('n1');
    store.until(() => store.diskState('n3', 'n1') === 'fencing');
    restartOlder(store, 'n2');
    expect(store.status('n3').ring).toMatchObject({ refilling: ['n1'], waitingFor: ['n2'] });

    store.releases.delete('n2');
    store.restart('n2', { incarnation: 2 });
    store.settleOn(FIVE);
    expect(store.status('n3').ring.refilling).toEqual([]);
  });
});

test('two stores with the same name report a conflict once, and ignore each other', () => {
  const [store, other] = [new Store(), startedOnly(THREE)];
  other.finish(other.change('n1', TWO));
  const message = other.placed('n2', { type: 'decided', topology: other.topology('n1') });
  for (let i = 0; i < 2; i++) store.inject({ from: 'n2', to: 'n1', message });
  store.settle();
  expect(store.events('n1')).toEqual([{ type: 'conflict', version: 1, nodes: [THREE, TWO] }]);
  expect(store.status('n1').ring).toMatchObject({ epoch: 1, conflicts: [TWO] });
});
