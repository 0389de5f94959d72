/** Restarts, replication and compaction during corruption recovery, and state machines that are ahead of the log. */
import { describe, expect, test } from 'vitest';
import { type RaftCore, type RaftRecord, raft } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { append, behind, entry } from '../message-builders.ts';

describe('a durable state machine that is ahead of a corrupted log', () => {
  const protocol = raft({ cluster: 'c' });
  const voters = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 1, address: '' }));
  const bootstrap = { voters, outgoing: null, learners: [] };
  const identity: RaftRecord = { type: 'identity', identity: { cluster: 'c', group: 0, id: 'n1', incarnation: 1 } };
  /** The state machine has applied 8 entries. The remaining log has entries with these terms. */
  const recover = (term: number, terms: readonly number[], acceptLoss = false) => {
    const left: RaftRecord[] = [
      identity,
      { type: 'hardState', term, votedFor: null },
      { type: 'entries', entries: terms.map((of, i) => entry(1 + i, of)) },
    ];
    const records = protocol.encodeRecords(left).map((bytes, i) => ({ position: 1 + i, bytes }));
    const recovery = { id: 'n1', boot: 2, appliedIndex: 8, nextPosition: 20, snapshots: [], damage: { resumeAt: 20 } };
    return protocol.recover({ bootstrap, acceptLoss }, recovery, records, 0);
  };

  test('R42: can restart before the node is repaired', () => {
    const [first] = recover(3, [1, 1, 1]).outputs.filter((output) => output.type === 'persist');
    const records = protocol.encodeRecords(first!.writes).map((bytes, i) => ({ position: 20 + i, bytes }));
    const recovery = { id: 'n1', boot: 3, appliedIndex: 8, nextPosition: 30, snapshots: [], damage: null };
    const { core } = protocol.recover({ bootstrap }, recovery, records, 0);
    expect((core as RaftCore).state).toMatchObject({ appliedIndex: 8, recovery: { keptIndex: 3 } });
  });

  test('R42: does not commit entries that a lost truncation had removed', () => {
    const { core } = recover(3, [1, 2, 2]);
    const message = append(3, 1, 1, [3, 3, 3], { commitIndex: 8 });
    core.step({ type: 'receive', from: 'n2', message }, 1);
    expect((core as RaftCore).state.log.termAt(2)).toBe(3);
  });

  test('R36: takes no snapshot of entries that may be uncommitted', () => {
    const { core } = recover(2, [1, 1]);
    core.step({ type: 'receive', from: 'n2', message: append(2, 2, 1, [2, 2, 2, 2, 2, 2]) }, 1);
    expect((core as RaftCore).state.log.lastIndex).toBe(8);
    expect(core.step({ type: 'takeSnapshot' }, 2)).toEqual([]);
  });

  test('R42: is rejected with acceptLoss, because it would skip new entries', () => {
    expect(() => recover(3, [1, 1, 1], true)).toThrow('start with an empty state machine');
  });
});

test('R42: a snapshot acknowledgement from before the corruption does not prevent a resend', () => {
  const harness = behind({ chunkBytes: 1000 });
  harness.restart('n1');
  harness.elect('n1', ['n1', 'n2']);
  const isThere = ({ message }: (typeof harness.mail)[number]): boolean =>
    message.type === 'installSnapshotResult' && message.offset === null;
  const toThird = (): void => {
    harness.wake('n1');
    while (harness.mail.some(({ to }) => to === 'n3')) harness.deliver(harness.take('n1', 'n3'));
    harness.flush('n3');
  };
  const fromThird = (): void => {
    while (harness.mail.some(({ from }) => from === 'n3')) harness.deliver(harness.take('n3', 'n1'));
    harness.mail = harness.mail.filter(({ to }) => to === 'n3');
  };
  for (toThird(); !harness.mail.some(isThere); toThird()) fromThird();
  const late = harness.take('n3', 'n1', 'installSnapshotResult');
  harness.drop();
  harness.damage('n3', 0);
  harness.flush('n3');
  toThird();
  fromThird();
  expect(harness.state('n1').progress.get('n3')).toMatchObject({ doubt: { boot: 2 }, matchIndex: 0, mode: 'snapshot' });
  harness.drop();
  harness.deliver(late);
  for (let i = 0; i < 10; i++) harness.heartbeat('n1');
  expect(harness.applied('n3')).toEqual(harness.applied('n1'));
});

test('R42: entries are committed as soon as the node that completes their quorum is repaired', () => {
  const harness = new Harness(3);
  harness.elect('n1');
  harness.damage('n2', 2);
  harness.flush('n2');
  harness.wake('n1');
  harness.deliver(harness.take('n1', 'n2'));
  harness.drop({ to: 'n3' });
  harness.deliver(harness.take('n2', 'n1', 'inDoubt')); // n1 appends the repair point for n2.
  const needed = harness.take('n1', 'n3', 'appendEntries');
  const ref = harness.propose('n1', 'x');
  harness.settle(['n1', 'n2']); // n2 has both entries, but is still recovering.
  harness.deliver(needed);
  harness.flush('n3');
  for (const envelope of harness.mail.splice(0)) if (envelope.from === 'n3') harness.deliver(envelope); // The last messages from n3.
  for (let i = 0; i < 10; i++) harness.heartbeat('n1', ['n1', 'n2']);
  expect(harness.state('n2').recovery).toBeNull();
  expect(harness.outcome('n1', ref)).toBe('applied');
});

/** Returns a cluster in which all nodes have these commands and know that they are committed. */
function settled(...words: readonly string[]): Harness {
  const harness = new Harness(3);
  harness.elect('n1');
  for (const word of words) {
    harness.propose('n1', word);
    harness.settle();
  }
  harness.heartbeat('n1');
  return harness;
}

test('R42: a snapshot taken while a full disk delays the rewrite is followed only by later entries', () => {
  const harness = settled('a', 'b', 'c', 'd');
  harness.damage('n2', 6);
  harness.refuse('n2');
  harness.wake('n1');
  while (harness.mail.length > 0) harness.deliver(harness.mail.shift()!);
  harness.step('n2', { type: 'takeSnapshot' });
  expect(harness.state('n2').snapshot).toMatchObject({ index: 5 });
  harness.wake('n2'); // The disk has space again.
  harness.settle();
  harness.heartbeat('n1');
  harness.restart('n2');
  expect(harness.state('n2').log).toMatchObject({ baseIndex: 5, lastIndex: harness.state('n1').log.lastIndex });
});

test('R42: a node that accepted the loss of all entries but kept its term does not bootstrap again', () => {
  const harness = settled('a', 'b');
  // Corrupt the snapshot record. The identity and term records precede it.
  harness.step('n3', { type: 'takeSnapshot' });
  harness.flush('n3');
  harness.corrupt('n3', harness.node('n3').records.length - 1, { acceptLoss: true });
  harness.flush('n3');
  // A leader that still has the log from the first entry.
  harness.damage('n2', 4, { acceptLoss: true });
  harness.flush('n2');
  harness.restart('n1');
  harness.elect('n1');
  expect(harness.applied('n3')).toEqual(['a', 'b']);
  harness.restart('n3');
  expect(harness.state('n3').term).toBe(harness.state('n1').term);
});
