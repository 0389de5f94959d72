/** Multi-Paxos rules at their boundaries. Where a state takes many steps to reach, the test edits a copy of one. */
import { describe, expect, test } from 'vitest';
import { multiPaxos } from '../../src/index.ts';
import { onPrepare } from '../../src/multi/acceptor.ts';
import { MAX_SLOTS } from '../../src/multi/codec/limits.ts';
import { becomeFollower, isBehind } from '../../src/multi/election/follower.ts';
import { hasCapacity, onLeaderTimeout } from '../../src/multi/election/leader.ts';
import type { Peer } from '../../src/multi/election/leader-state.ts';
import { followTransfer } from '../../src/multi/election/leadership-transfer.ts';
import { campaign, maybeLead, onElectionTimeout, onPromise } from '../../src/multi/election/phase1.ts';
import { type ConfigurationEpoch, checkMembers, type LogMembers } from '../../src/multi/membership/configuration.ts';
import { updateTransportPeers } from '../../src/multi/membership/membership.ts';
import type { Change } from '../../src/multi/membership/membership-change.ts';
import { cancelChange, settleMembers } from '../../src/multi/membership/membership-change.ts';
import { advanceChosen, onAccepted, sendHeartbeats } from '../../src/multi/replication/replication.ts';
import { SlotLog } from '../../src/multi/replication/slot-log.ts';
import { onSnapshotted, takeSnapshot } from '../../src/multi/snapshots/snapshots.ts';
import { cloneState, type LogState, type Outputs } from '../../src/multi/state.ts';
import { onRefused } from '../../src/multi/storage/durability.ts';
import { Harness } from './harness.ts';
import { accepted, ballotOf, commit, led, prepare, promise, receive, sent, THREE, voteOf } from './scripted.ts';

const copyOf = (harness: Harness, id: string, fields: Partial<LogState> = {}): LogState =>
  Object.assign(cloneState(harness.state(id) as LogState), fields);

const editPeer = (s: LogState, id: string, fields: Partial<Peer>): Peer =>
  Object.assign(s.leading!.peers.get(id)!, fields);

const membersOf = (...ids: string[]): LogMembers =>
  checkMembers({ voters: ids.map((id) => ({ id, incarnation: 1, address: id })) }).members;

const eraOf = (from: number, ...ids: string[]): ConfigurationEpoch => ({
  from,
  index: from - 1,
  members: membersOf(...ids),
});

function outputsOf(action: (out: Outputs) => void): Outputs {
  const out: Outputs = [];
  action(out);
  return out;
}

/** Returns a cluster whose leader has compacted slots 1 to 3. */
function compacted(): Harness {
  const harness = led();
  commit(harness, ['b', 'c']);
  harness.takeSnapshot('n1');
  harness.settle();
  harness.state('n1').log.trimTo(3);
  return harness;
}

test('a new leader releases a read index only once its recovered slots are chosen', () => {
  const harness = led();
  harness.propose('n1', 'b');
  harness.flush('n1');
  harness.restart('n1');
  harness.drop();
  harness.elect('n1', ['n2']);
  const { recoveredIndex } = harness.state('n1').leading!;
  receive(harness, 'n3', 'n1', { type: 'readIndex', boot: 1, number: 1 });
  for (const _round of [1, 2]) receive(harness, 'n2', 'n1', accepted(harness, 1));
  // The follower would treat the index as chosen.
  expect(sent(harness, { type: 'readable' })).toEqual([]);
  harness.flush('n1');
  receive(harness, 'n2', 'n1', accepted(harness, recoveredIndex));
  expect(sent(harness, { type: 'readable' })).toMatchObject([{ index: recoveredIndex }]);
});

test('recovery yields per record, not per vote', () => {
  const yields = [1, 100].map((length) => {
    const harness = led();
    harness.propose('n1', ...Array.from({ length }, () => 'b'));
    harness.settle();
    const { begin } = harness.protocol.recover as unknown as { begin: (...given: unknown[]) => Iterable<unknown> };
    const recovery = { id: 'n1', boot: 2, appliedIndex: 0, nextPosition: 9, snapshots: [], damage: null };
    return [...begin({}, recovery, harness.node('n1').records)].length;
  });
  expect(yields[1]).toBe(yields[0]);
});

describe('leadership transfer', () => {
  test('fails exactly one election timeout after it began if no leader has emerged', () => {
    const harness = led();
    const ref = harness.transfer('n1', 'n2');
    const outcomes = [299, 1].map((ms) => {
      harness.now += ms;
      harness.read('n1');
      return harness.outcome(ref);
    });
    expect(outcomes).toEqual([null, 'not-transferred']);
  });

  test.each<[string, (s: LogState) => unknown]>([
    ['is no longer a voter', (s) => Object.assign(s, { epochs: [eraOf(1, 'n1', 'n3')] })],
    ['is not yet a replication peer', (s) => s.leading!.peers.delete('n2')],
    ['has another disk generation', (s) => editPeer(s, 'n2', { disk: 2 })],
    ['lacks the last slot', (s) => editPeer(s, 'n2', { matchIndex: 0 })],
    ['missed the latest round', (s) => editPeer(s, 'n2', { ackedRound: s.leading!.quorumRound - 1 })],
    ['has a slot that is not chosen', (s) => Object.assign(s, { chosenIndex: 0 })],
  ])('waits if the target %s', (_, edit) => {
    const harness = led();
    const s = copyOf(harness, 'n1', { transfer: { ref: 1, to: 'n2', until: harness.now + 1 } });
    edit(s);
    expect(outputsOf((out) => followTransfer(s, harness.now, out))).toEqual([]);
  });
});

describe('transport peers', () => {
  test('are not replaced while an address is unknown', () => {
    const harness = new Harness();
    harness.protocol = multiPaxos({ cluster: 'test', members: THREE.map((id) => ({ id })) });
    harness.replace('n1');
    expect(harness.node('n1').peers).toEqual([]);
  });

  test('include a removed leader at its address in the oldest configuration', () => {
    const s = copyOf(led(), 'n2', { havePeersChanged: true, epochs: [eraOf(1, ...THREE), eraOf(2, 'n2', 'n3')] });
    expect(outputsOf((out) => updateTransportPeers(s, out))).toEqual([
      { type: 'peers', peers: ['n1', 'n3'].map((id) => ({ id, address: id })) },
    ]);
  });
});

describe('phase 1', () => {
  test.each<[string, Partial<LogState>, string]>([
    ['was removed', { epochs: [eraOf(2, 'n1', 'n3')] }, 'candidate'],
    ['is not in the initial configuration', { epochs: [eraOf(1, 'n1', 'n3')] }, 'follower'],
    ['is listed with another disk generation', { epochs: [eraOf(2, ...THREE)], diskGeneration: 2 }, 'follower'],
  ])('a non-voter campaigns only after its removal: it %s', (_, fields, role) => {
    const s = copyOf(led(), 'n2', fields);
    onElectionTimeout(s, s.electionAt, []);
    expect(s.role).toBe(role);
  });

  test.each([
    [MAX_SLOTS, []],
    [MAX_SLOTS + 1, [{ message: { type: 'behind' } }]],
  ])('an acceptor with %i chosen slots rejects a candidate only if it misses too many', (chosenIndex, expected) => {
    const s = copyOf(led(), 'n2', { chosenIndex });
    const message = { ...prepare(ballotOf(2, 'n3'), 1), mark: s.configurationHash, disk: 1 };
    const outputs = outputsOf((out) => onPrepare(s, 'n3', message, 1_000, out));
    expect(outputs.filter(({ type }) => type === 'send')).toMatchObject(expected);
  });

  /** Returns candidate n2 after n3's promise. */
  function promisedByOne(fields: Partial<LogState> = {}): LogState {
    const s = copyOf(led(), 'n2', fields);
    campaign(s, 1_000, []);
    onPromise(s, 'n3', { ...promise(s.attempt!.ballot), mark: s.configurationHash, disk: 1 }, 1_000, []);
    return s;
  }

  test('a candidate with an unlisted disk generation does not count itself', () => {
    expect([1, 2].map((disk) => promisedByOne({ diskGeneration: disk }).promised!.id)).toEqual(['n2', 'n1']);
  });

  test('a candidate does not lead without promises from a configuration that it has learned meanwhile', () => {
    const s = promisedByOne();
    s.durable = { ...s.durable, promised: s.promised };
    s.epochs = [...s.epochs, eraOf(5, 'n4', 'n5', 'n6')];
    maybeLead(s, 1_000, []);
    expect(s.role).toBe('candidate');
  });
});

describe('the leader', () => {
  test.each([
    [1, 1],
    [2, 0],
  ])('with disk generation %i and one acknowledgement chooses up to slot %i', (disk, chosenIndex) => {
    const s = copyOf(led(), 'n1', { diskGeneration: disk, chosenIndex: 0 });
    editPeer(s, 'n3', { matchIndex: 0 });
    advanceChosen(s);
    expect(s.chosenIndex).toBe(chosenIndex);
  });

  test.each([
    [1, 'leader'],
    [2, 'follower'],
  ])('with disk generation %i and only one replication peer is %s after a timeout', (disk, role) => {
    const harness = led();
    const s = copyOf(harness, 'n1', { diskGeneration: disk });
    s.leading!.peers.delete('n2');
    onLeaderTimeout(s, harness.now, []);
    expect(s.role).toBe(role);
  });

  test('accepts progress beyond its log only if it recovered part of the log', () => {
    const harness = led();
    const heard = [null, 1].map((stopIndex) => {
      const s = copyOf(harness, 'n1');
      s.leading = { ...s.leading!, stopIndex };
      const peer = editPeer(s, 'n2', { matchIndex: 0 });
      onAccepted(s, 'n2', { ...accepted(harness, 5), mark: s.configurationHash, disk: 1 }, harness.now, []);
      return peer.matchIndex;
    });
    expect(heard).toEqual([0, 1]);
  });

  test('backs off if the disk rejects a write that is no longer in flight', () => {
    const s = copyOf(led(), 'n1');
    onRefused(s, s.lastId, 0);
    expect(s).toMatchObject({ isDiskFull: true, isEssentialRefused: false, writeRetryAt: 50 });
  });

  test('has room for up to 2^20 unchosen slots', () => {
    const harness = led();
    const withUnchosen = (count: number) => {
      const log = Object.assign(new SlotLog({ index: 1 + count, timeMs: 0 }), { bytesBetween: () => 0 });
      return hasCapacity(copyOf(harness, 'n1', { log }));
    };
    expect([2 ** 20, 2 ** 20 + 1].map(withUnchosen)).toEqual([true, false]);
  });
});

describe('snapshots', () => {
  test('a heartbeat starts a transfer only if the next slot is compacted', () => {
    const harness = compacted();
    const isSending = (nextIndex: number) => {
      const s = copyOf(harness, 'n1');
      const peer = editPeer(s, 'n3', { nextIndex });
      sendHeartbeats(s, harness.now, []);
      return peer.sending !== null;
    };
    expect([3, 4].map(isSending)).toEqual([true, false]);
  });

  test('slots are retained for a follower until it has been silent for 20 election timeouts', () => {
    const harness = led({ keepBytes: 0 });
    commit(harness, ['b']);
    const baseAfterSnapshot = (now: number) => {
      const s = copyOf(harness, 'n1');
      editPeer(s, 'n3', { matchIndex: 1, nextIndex: 2, heardAt: 0 });
      takeSnapshot(s, []);
      const { name } = s.taking!;
      onSnapshotted(s, name, { name, bytes: 1_000, checksum: '0'.repeat(16) }, now, []);
      return s.log.baseIndex;
    };
    expect([5_999, 6_000].map(baseAfterSnapshot)).toEqual([1, 2]);
  });

  test('no snapshot is taken of a state machine that is ahead of the chosen index', () => {
    const harness = led();
    const count = (chosenIndex: number) =>
      outputsOf((out) => takeSnapshot(copyOf(harness, 'n2', { chosenIndex }), out)).length;
    expect([0, 1].map(count)).toEqual([0, 1]);
  });

  test('a follower is behind only while it receives a snapshot beyond its log', () => {
    const harness = led();
    const isBehindWith = (index: number) =>
      isBehind(copyOf(harness, 'n2', { receiving: { point: { index } } as LogState['receiving'] }));
    expect([1, 2].map(isBehindWith)).toEqual([false, true]);
  });

  test('the base of a compacted log has the latest timestamp of the discarded slots only', () => {
    const log = new SlotLog();
    for (const [i, timeMs] of [20, 10, 30].entries()) log.put(voteOf(i + 1, ballotOf(1, 'n1'), 'x', timeMs));
    log.trimTo(2);
    expect(log.base).toEqual({ index: 2, timeMs: 20 });
  });
});

describe('membership changes', () => {
  /** Returns a copy of the leader with a change to these voters that began when slot 1, its probe, was chosen. */
  function changing(harness: Harness, voters: string[], fields: Partial<Change> = {}): LogState {
    const s = copyOf(harness, 'n1');
    const target = membersOf(...voters);
    const probe = { index: 1, matched: 0 };
    const change = { ref: 1, target, endIndex: 1, progress: 0, movedAt: harness.now, isProposed: false, probe };
    Object.assign(s.leading!, { change: { ...change, ...fields }, isSettling: true });
    return s;
  }

  function isProposed(s: LogState, now: number): boolean {
    settleMembers(s, now, []);
    return s.leading!.change!.isProposed;
  }

  test('a new voter has not caught up while it needs compacted slots', () => {
    const harness = compacted();
    const withMatch = (matchIndex: number) => {
      const s = changing(harness, [...THREE, 'n4']);
      settleMembers(s, harness.now, []);
      editPeer(s, 'n4', { disk: 1, matchIndex });
      return isProposed(s, harness.now);
    };
    expect([2, 3].map(withMatch)).toEqual([false, true]);
  });

  test('a voter that the new quorum needs must have responded within an election timeout', () => {
    const harness = led();
    expect([299, 300].map((ms) => isProposed(changing(harness, ['n1', 'n2']), harness.now + ms))).toEqual([
      true,
      false,
    ]);
  });

  test('a leader whose disk generation the target does not list is not counted as available', () => {
    const harness = led();
    const s = Object.assign(changing(harness, ['n1', 'n2']), { diskGeneration: 2 ** 26 + 1 });
    expect(isProposed(s, harness.now)).toBe(false);
  });

  test.each([
    [1, true],
    [2 ** 26 + 1, false],
  ])('a leader with disk generation %i counts toward knowing the configuration: %s', (disk, isKnown) => {
    const harness = led();
    const s = Object.assign(changing(harness, ['n2', 'n3']), { diskGeneration: disk, epochs: [eraOf(2, ...THREE)] });
    s.durable = { ...s.durable, inForce: 2 };
    editPeer(s, 'n2', { inForce: 2 });
    expect(isProposed(s, harness.now)).toBe(isKnown);
  });

  test('a leaving member that is added again stops leaving', () => {
    const harness = led();
    const s = changing(harness, THREE);
    editPeer(s, 'n3', { leavingSince: 0 });
    settleMembers(s, harness.now, []);
    expect(s.leading!.peers.get('n3')!.leavingSince).toBeNull();
  });

  test('an automatic readmission cannot be cancelled, and has no caller to notify', () => {
    const harness = led();
    const s = changing(harness, THREE, { ref: null });
    expect(outputsOf((out) => cancelChange(s, 7, out))).toMatchObject([{ ref: 7, answer: { reason: 'no-change' } }]);
    const outputs = outputsOf((out) => becomeFollower(s, null, 'no quorum', harness.now, out));
    expect(outputs.filter(({ type }) => type === 'answer')).toEqual([]);
  });
});
