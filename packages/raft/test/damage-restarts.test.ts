/** Damaged disks that are started again, fed and compacted before all is well; and state machines that have more than they. */
import { describe, expect, test } from 'vitest';
import { type RaftCore, type RaftRecord, raft } from '../src/index.js';
import { Hand } from './harness.js';
import { append, behind, entry } from './message-builders.js';

describe('a durable state machine that is ahead of what damage has left', () => {
  const protocol = raft({ cluster: 'c' });
  const voters = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 1, address: '' }));
  const bootstrap = { voters, outgoing: null, learners: [] };
  const identity: RaftRecord = { type: 'identity', identity: { cluster: 'c', group: 0, id: 'n1', incarnation: 1 } };
  /** It has applied 8 entries; so many are left, of these terms. */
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

  test('R42: starts again before the node is whole', () => {
    const [first] = recover(3, [1, 1, 1]).outputs.filter((output) => output.type === 'persist');
    const records = protocol.encodeRecords(first!.writes).map((bytes, i) => ({ position: 20 + i, bytes }));
    const recovery = { id: 'n1', boot: 3, appliedIndex: 8, nextPosition: 30, snapshots: [], damage: null };
    const { core } = protocol.recover({ bootstrap }, recovery, records, 0);
    expect((core as RaftCore).state).toMatchObject({ appliedIndex: 8, doubt: { keptIndex: 3 } });
  });

  test('R42: does not make committed what a lost truncation had taken away', () => {
    const { core } = recover(3, [1, 2, 2]);
    const message = append(3, 1, 1, [3, 3, 3], { commitIndex: 8 });
    core.step({ type: 'receive', from: 'n2', message }, 1);
    expect((core as RaftCore).state.log.termAt(2)).toBe(3);
  });

  test('R36: is not asked for a snapshot of entries that nobody may have committed', () => {
    const { core } = recover(2, [1, 1]);
    core.step({ type: 'receive', from: 'n2', message: append(2, 2, 1, [2, 2, 2, 2, 2, 2]) }, 1);
    expect((core as RaftCore).state.log.lastIndex).toBe(8);
    expect(core.step({ type: 'takeSnapshot' }, 2)).toEqual([]);
  });

  test('R42: is refused where the loss is accepted: what comes next would never be applied', () => {
    expect(() => recover(3, [1, 1, 1], true)).toThrow('begin with an empty one');
  });
});

test('R42: a late word that a snapshot is there, of before the damage, does not keep it from being sent again', () => {
  const hand = behind({ chunkBytes: 1000 });
  hand.start('n1');
  hand.elect('n1', ['n1', 'n2']);
  const isThere = ({ message }: (typeof hand.wire)[number]): boolean =>
    message.type === 'installSnapshotResult' && message.offset === null;
  const toThird = (): void => {
    hand.timeout('n1');
    while (hand.wire.some(({ to }) => to === 'n3')) hand.deliver(hand.take('n1', 'n3'));
    hand.persist('n3');
  };
  const fromThird = (): void => {
    while (hand.wire.some(({ from }) => from === 'n3')) hand.deliver(hand.take('n3', 'n1'));
    hand.wire = hand.wire.filter(({ to }) => to === 'n3');
  };
  for (toThird(); !hand.wire.some(isThere); toThird()) fromThird();
  const late = hand.take('n3', 'n1', 'installSnapshotResult');
  hand.wire = [];
  hand.damage('n3', 0);
  hand.persist('n3');
  toThird();
  fromThird();
  expect(hand.state('n1').progress.get('n3')).toMatchObject({ doubt: { boot: 2 }, matchIndex: 0, mode: 'snapshot' });
  hand.wire = [];
  hand.deliver(late);
  for (let i = 0; i < 10; i++) hand.heartbeat('n1');
  expect(hand.applied('n3')).toEqual(hand.applied('n1'));
});

test('R42: what a node in doubt has been sent is committed once it is whole, though it was the last to have it', () => {
  const hand = new Hand(3);
  hand.elect('n1');
  hand.damage('n2', 2);
  hand.persist('n2');
  hand.timeout('n1');
  hand.deliver(hand.take('n1', 'n2'));
  hand.wire = hand.wire.filter(({ to }) => to !== 'n3');
  hand.deliver(hand.take('n2', 'n1', 'inDoubt')); // n1 appends the entry that n2 needs
  const needed = hand.take('n1', 'n3', 'appendEntries');
  const ref = hand.propose('n1', 'x');
  hand.settle(['n1', 'n2']); // n2 has both, and is in doubt
  hand.deliver(needed);
  hand.persist('n3');
  for (const letter of hand.wire.splice(0)) if (letter.from === 'n3') hand.deliver(letter); // its last words
  for (let i = 0; i < 10; i++) hand.heartbeat('n1', ['n1', 'n2']);
  expect(hand.state('n2').doubt).toBeNull();
  expect(hand.outcome('n1', ref)).toBe('applied');
});

/** All have two words and more, and know that they are committed. */
function settled(...words: readonly string[]): Hand {
  const hand = new Hand(3);
  hand.elect('n1');
  for (const word of words) {
    hand.propose('n1', word);
    hand.settle();
  }
  hand.heartbeat('n1');
  return hand;
}

test('R42: a snapshot that is taken while a full disk refuses what damage has left is followed by what is behind it', () => {
  const hand = settled('a', 'b', 'c', 'd');
  hand.damage('n2', 6);
  hand.refuse('n2');
  hand.timeout('n1');
  while (hand.wire.length > 0) hand.deliver(hand.wire.shift()!);
  hand.step('n2', { type: 'takeSnapshot' });
  expect(hand.state('n2').snapshot).toMatchObject({ index: 5 });
  hand.timeout('n2'); // There is room again.
  hand.settle();
  hand.heartbeat('n1');
  hand.start('n2');
  expect(hand.state('n2').log).toMatchObject({ baseIndex: 5, lastIndex: hand.state('n1').log.lastIndex });
});

test('R42: who accepted the loss of all entries, and not of its term, does not begin the cluster anew', () => {
  const hand = settled('a', 'b');
  // The record that names its snapshot rots; in front of it are identity and term.
  hand.step('n3', { type: 'takeSnapshot' });
  hand.persist('n3');
  const third = hand.nodes.get('n3')!;
  third.rottenFrom = third.records.at(-1)!.position;
  hand.start('n3', { acceptLoss: true });
  hand.persist('n3');
  // A leader that can feed it from the first entry on.
  hand.damage('n2', 4, { acceptLoss: true });
  hand.persist('n2');
  hand.start('n1');
  hand.elect('n1');
  expect(hand.applied('n3')).toEqual(['a', 'b']);
  hand.start('n3');
  expect(hand.state('n3').term).toBe(hand.state('n1').term);
});
