/**
 * Two clusters with the same name (G2): how the UID distinguishes them, and how a node behaves before it knows the UID.
 */
import { describe, expect, test } from 'vitest';
import type { RaftOptions } from '../../src/index.ts';
import { roundBefore, uidInRound } from '../../src/membership/cluster-uid.ts';
import { Harness, members } from '../harness.ts';

/** Nodes that are bootstrapped individually, each with its own member list and UID. */
class Apart extends Harness {
  constructor(count = 3, options: Partial<RaftOptions> = {}) {
    super(count, options, []);
  }

  begin(id: string, voters: string, initialClusterUid: number | null, options: Partial<RaftOptions> = {}): void {
    const bootstrap = { voters: members(voters), outgoing: null, learners: [] };
    this.restart(id, { bootstrap, initialClusterUid, ...options });
    this.flush(id);
  }

  /** Both logs end with the same index and term, but hold different data. */
  static bootstrappedTwice(options: Partial<RaftOptions> = {}): Apart {
    const harness = new Apart(3, options);
    harness.begin('n1', 'n1', 111);
    harness.elect('n1', ['n1']);
    harness.propose('n1', 'old');
    harness.settle(['n1']);
    for (const id of ['n2', 'n3']) harness.begin(id, 'n1 n2 n3', 200 + Number(id[1]));
    harness.elect('n2', ['n2', 'n3']);
    harness.propose('n2', 'new');
    harness.settle(['n2', 'n3']);
    harness.heartbeat('n2', ['n2', 'n3']);
    return harness;
  }

  refusals(id: string): unknown[] {
    return this.nodes
      .get(id)!
      .outputs.flatMap((output) =>
        output.type === 'event' && output.event.type === 'otherCluster' ? [output.event] : [],
      );
  }
}

describe('a cluster that was bootstrapped twice', () => {
  test('G2: a node rejects another cluster’s leader and its term, and emits one event', () => {
    const harness = Apart.bootstrappedTwice();
    expect(harness.state('n1').log.lastTerm).toBe(harness.state('n2').log.lastTerm);
    harness.transfer('n2', 'n3');
    harness.stabilize(['n2', 'n3']);
    expect(harness.state('n3').role).toBe('leader');
    for (let i = 0; i < 5; i++) harness.heartbeat('n3');
    expect(harness.refusals('n1')).toEqual([{ type: 'otherCluster', id: 'n3', clusterNumber: 202, own: 111 }]);
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term: 2 });
    expect(harness.applied('n1')).toEqual(['old']);
    expect(harness.applied('n2')).toEqual(['new']);
  });

  test('G2: a restarted node knows its cluster UID before it contacts any leader', () => {
    const harness = Apart.bootstrappedTwice();
    harness.restart('n3');
    expect(harness.state('n3')).toMatchObject({ settledUid: 202, commitIndex: 0 });
    harness.restart('n1');
    harness.heartbeat('n2');
    expect(harness.refusals('n1')).toHaveLength(1);
    expect(harness.state('n1').log.lastIndex).toBe(3);
  });

  test('G2: another cluster’s snapshot is rejected, and a local snapshot keeps the UID', () => {
    const harness = Apart.bootstrappedTwice({ keepBytes: 0 });
    for (const id of ['n1', 'n2']) harness.step(id, { type: 'takeSnapshot' });
    harness.settle(['n1', 'n2']);
    expect(harness.state('n1').snapshot!.name).toBe('taken-3-2-1-c111');
    harness.propose('n2', 'more');
    harness.settle(['n2', 'n3']);
    harness.restart('n1');
    expect(harness.state('n1').settledUid).toBe(111);
    const { snapshot, term, round } = harness.state('n2');
    const bytes = new Uint8Array(snapshot!.bytes);
    const chunk = { type: 'installSnapshot', term, incarnation: 1, offset: 0, isLast: true } as const;
    const message = { ...chunk, snapshot: { ...snapshot!, index: 9 }, bytes, round };
    harness.step('n1', { type: 'receive', from: 'n2', message });
    expect(harness.refusals('n1')).toHaveLength(1);
    expect(harness.state('n1')).toMatchObject({ leader: null, receiving: null });
  });

  test('a leader without a UID that is missing committed entries is rejected without a crash', () => {
    const harness = Apart.bootstrappedTwice();
    const { term, commitIndex } = harness.state('n1');
    const entry = { index: 3, term: term + 1, kind: 'noop', timeMs: 0, bytes: new Uint8Array(0) } as const;
    const message = { type: 'appendEntries', term: term + 1, incarnation: 1, commitIndex, round: 1 } as const;
    for (const sent of [
      { ...message, prevLogIndex: 3, prevLogTerm: term + 1, entries: [] },
      { ...message, prevLogIndex: 2, prevLogTerm: term, entries: [entry] },
    ]) {
      harness.step('n1', { type: 'receive', from: 'n2', message: sent });
      expect(harness.state('n1')).toMatchObject({
        role: 'leader',
        term,
        foreignLeader: { id: 'n2', clusterNumber: 0 },
      });
    }
  });
});

describe('initial members with different member lists', () => {
  test('G2: adopt their leader’s list and its log from the first entry', () => {
    const harness = new Apart();
    harness.begin('n1', 'n1 n2', 111);
    for (const id of ['n2', 'n3']) harness.begin(id, 'n1 n2 n3', 222);
    harness.elect('n2');
    expect(harness.state('n1').configuration.voters).toEqual(members('n1 n2 n3'));
    expect(harness.state('n1').commitIndex).toBe(2);
    harness.restart('n1');
    expect(harness.state('n1').configuration.voters).toEqual(members('n1 n2 n3'));
  });

  test('G2: a node stays with the first of two leaders in the same term', () => {
    const harness = new Apart(4);
    harness.begin('n1', 'n1 n3', 111);
    harness.begin('n2', 'n2 n3 n4', 222);
    harness.begin('n3', 'n1 n3', 333);
    harness.begin('n4', 'n2 n3 n4', 444);
    harness.elect('n2', ['n2', 'n4']);
    harness.now += 1000;
    harness.step('n1', { type: 'timeout' });
    harness.settle(['n1', 'n3']);
    expect([harness.state('n1').term, harness.state('n2').term]).toEqual([2, 2]);
    harness.wake('n3');
    harness.heartbeat('n2', ['n2', 'n3', 'n4']);
    expect(harness.state('n3')).toMatchObject({ leader: null, foreignLeader: { id: 'n2' } });
    expect(harness.state('n3').log.at(2).timeMs).toBe(111);
  });
});

describe('an initial member that has acknowledged only entry 1', () => {
  /** The disk of n3 stores the leader's term, and then hangs. */
  function withHungDisk(options: Partial<RaftOptions> = {}): Apart {
    const harness = new Apart(3, options);
    for (const id of harness.ids) harness.begin(id, 'n1 n2 n3', 111);
    harness.elect('n1', ['n1', 'n2']);
    harness.wake('n1');
    harness.deliver({ to: 'n3' });
    harness.flush('n3');
    for (let i = 0; i < 3; i++) {
      harness.wake('n1');
      while (harness.mail.length > 0) harness.deliver();
    }

    expect(harness.state('n1').progress.get('n3')!.matchIndex).toBe(1);
    return harness;
  }

  function restartAndWrite(harness: Apart): void {
    harness.restart('n3');
    harness.propose('n1', 'x');
    for (let i = 0; i < 5; i++) harness.heartbeat('n1');
  }

  test('R52: it catches up after a restart', () => {
    const harness = withHungDisk();
    restartAndWrite(harness);
    expect(harness.applied('n3')).toEqual(['x']);
  });

  test('R52: it catches up after a restart, although the leader has taken a snapshot', () => {
    const harness = withHungDisk({ keepBytes: 0 });
    harness.step('n1', { type: 'takeSnapshot' });
    harness.settle(['n1']);
    expect(harness.state('n1').snapshot).not.toBeNull();

    restartAndWrite(harness);
    expect(harness.applied('n3')).toEqual(['x']);
  });

  /** Restarts n3, and removes its rejection of entry 1 from the network. */
  function restartAndTakeRejection(harness: Apart) {
    harness.restart('n3');
    harness.wake('n1');
    harness.deliver({ to: 'n3' });
    harness.deliver({ from: 'n3' });
    harness.deliver({ to: 'n3' });
    const rejection = harness.take('n3', 'n1');
    expect(rejection.message).toMatchObject({ result: { rejectedIndex: 1 } });
    return rejection;
  }

  test('a late rejection of entry 1 has no effect once it has caught up', () => {
    const harness = withHungDisk();
    const rejection = restartAndTakeRejection(harness);
    restartAndWrite(harness);

    harness.inject(rejection);
    expect(harness.waiting({ type: 'appendEntries' })).toEqual([]);
  });

  test('a late rejection of entry 1 has no effect once the leader has compacted that entry', () => {
    const harness = withHungDisk({ keepBytes: 0 });
    const rejection = restartAndTakeRejection(harness);

    // The leader keeps no entries for a member that has been silent for long.
    for (let i = 0; i < 100; i++) harness.heartbeat('n1', ['n1', 'n2']);
    harness.step('n1', { type: 'takeSnapshot' });
    harness.settle(['n1']);
    expect(harness.state('n1').log.baseIndex).toBe(2);

    harness.inject(rejection);
    expect(harness.waiting({ type: 'appendEntries' })).toEqual([]);
    restartAndWrite(harness);
    expect(harness.applied('n3')).toEqual(['x']);
  });
});

describe('within one cluster', () => {
  test('an uncommitted UID is replaced by the committed one', () => {
    const harness = new Apart();
    for (const [i, id] of ['n1', 'n2', 'n3'].entries()) harness.begin(id, 'n1 n2 n3', 111 * (i + 1));
    harness.now += 1000;
    harness.step('n1', { type: 'timeout' });
    while (harness.state('n1').role !== 'leader') {
      harness.flush('n1');
      harness.flush('n2');
      for (const envelope of harness.mail.splice(0)) if (envelope.to !== 'n3') harness.deliver(envelope);
    }
    harness.drop();
    harness.flush('n1');
    harness.elect('n2', ['n2', 'n3']);
    expect(harness.state('n1').version.clusterNumber).toBe(111);
    harness.restart('n1');
    for (let i = 0; i < 3; i++) harness.heartbeat('n2');
    for (const id of harness.ids) expect(harness.state(id).settledUid).toBe(222);
    expect(harness.state('n1').log.at(2)).toEqual(harness.state('n2').log.at(2));
  });

  test('a cluster without a UID gets one from the first leader that has initialClusterUid', () => {
    const harness = new Harness(3);
    harness.elect('n1');
    harness.propose('n1', 'before');
    harness.settle();
    for (const id of harness.ids) harness.restart(id, { initialClusterUid: 5_000, entryBytes: 4_000 });
    harness.elect('n2');
    for (let i = 0; i < 3; i++) harness.heartbeat('n2');
    const { settledUid, log } = harness.state('n1');
    expect(settledUid).toBe(log.at(5).timeMs);
    expect(harness.state('n3').settledUid).toBe(settledUid);
    harness.elect('n3');
    expect(harness.state('n3').log.at(6).kind).toBe('noop');
  });

  test('G2: no UID is assigned while a member of the first release could drop it', () => {
    const harness = new Harness(3);
    harness.elect('n1');
    for (const id of ['n1', 'n2']) harness.restart(id, { initialClusterUid: 5_000, entryBytes: 4_000 });
    harness.elect('n2');
    for (let i = 0; i < 5; i++) harness.heartbeat('n2');
    expect(harness.state('n2').version.clusterNumber).toBe(0);
    harness.restart('n3', { initialClusterUid: 5_000, entryBytes: 4_000 });
    for (let i = 0; i < 3; i++) harness.heartbeat('n2');
    expect(harness.state('n3').settledUid).toBeGreaterThan(0);
  });

  test('G2: a leader that has lost the UID adopts it from its members', () => {
    const harness = new Apart(3, { keepBytes: 0, entryBytes: 4_000 });
    for (const id of harness.ids) harness.begin(id, 'n1 n2 n3', 111);
    harness.elect('n1');
    harness.step('n3', { type: 'takeSnapshot' });
    const { snapshot } = harness.state('n3');
    const { snapshots } = harness.node('n3');
    snapshots.set('taken-2', snapshots.get(snapshot!.name)!);
    harness.startWith('n3', { type: 'snapshot', snapshot: { ...snapshot!, name: 'taken-2' } });
    harness.now += 1000;
    harness.restart('n1');
    harness.restart('n3', { initialClusterUid: 999 });
    harness.elect('n3');
    for (let i = 0; i < 3; i++) harness.heartbeat('n3');
    for (const id of harness.ids)
      expect(harness.state(id)).toMatchObject({ settledUid: 111, leader: 'n3', foreignLeader: null });
    expect(uidInRound(harness.state('n3').round)).toBe(111);
  });

  test('a node relearns a UID that a snapshot of the first release dropped', () => {
    const harness = new Apart(3, { keepBytes: 0 });
    for (const id of harness.ids) harness.begin(id, 'n1 n2 n3', 111);
    harness.elect('n1');
    const { snapshots, records } = harness.node('n3');
    expect(records.length).toBeGreaterThan(0);
    harness.step('n3', { type: 'takeSnapshot' });
    const { snapshot, log } = harness.state('n3');
    snapshots.set('taken-2', snapshots.get(snapshot!.name)!);
    harness.startWith('n3', { type: 'snapshot', snapshot: { ...snapshot!, name: 'taken-2' } });
    expect([log.baseIndex, harness.state('n3').settledUid]).toEqual([2, 0]);
    harness.elect('n2');
    harness.heartbeat('n2');
    expect(harness.state('n3').settledUid).toBe(111);
  });

  test('a leader starts a new term before its rounds overflow into another UID', () => {
    const harness = new Apart(1);
    harness.begin('n1', 'n1', 111);
    harness.elect('n1');
    expect(uidInRound(harness.state('n1').round)).toBe(111);
    const last = roundBefore(112) - 1;
    expect([
      uidInRound(last),
      uidInRound(last + 1),
      Number.isSafeInteger(roundBefore(2 ** 20 - 1) + 2 ** 32 - 1),
    ]).toEqual([111, 112, true]);
    harness.state('n1').leading!.round = last - 1000;
    harness.wake('n1');
    expect(harness.state('n1').role).toBe('follower');
    harness.elect('n1');
    expect(harness.state('n1').round).toBeLessThan(roundBefore(111) + 10);
  });
});
