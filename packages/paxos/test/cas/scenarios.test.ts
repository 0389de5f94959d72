/** The traps of CASPaxos, by hand. The numbers are those of the bug museum: `test/cas/mutants.ts` has a mutant for each. */
import { expect, test } from 'vitest';
import { newTurn, sendParts } from '../../src/cas/batch.js';
import type { CasState } from '../../src/cas/state.js';
import { Hand } from './harness.js';

/** The register `a` has the value 1 on all nodes, by n1. */
function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  expect(hand.done('n1', 'set', '1')).toBe('1');
  return hand;
}

test('the first change takes two round trips, and each after it one (CASPaxos §2.2.1)', () => {
  const hand = new Hand();
  const first = hand.ask('n1', 'set', '1');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  hand.flush('n1');
  hand.deliver({ from: 'n2' });
  expect(hand.outcome(first)).toBeNull();
  hand.settle();
  const second = hand.ask('n1', 'append', '2');
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.flush('n1');
  hand.deliver({ from: 'n2' });
  expect([hand.outcome(first), hand.outcome(second)]).toEqual(['1', '12']);
});

test('all requests of a key that wait go into one ballot, in their order', () => {
  const hand = begun();
  const asked = ['2', '3', '4'].map((text) => hand.ask('n1', 'append', text));
  hand.settle();
  expect(asked.map((ref) => hand.outcome(ref))).toEqual(['12', '123', '1234']);
  expect(hand.state('n2').slots.get('a')!.saved.vote!.ballot.round).toBe(3);
});

test('P2: an acceptor that crashes before its promise or vote is durable has told nobody of it', () => {
  const hand = new Hand();
  hand.ask('n1', 'set', '1');
  hand.deliver({ to: 'n2', type: 'prepare' });
  expect(hand.waiting({ from: 'n2' })).toEqual([]);
  hand.flush('n2');
  hand.flush('n1');
  hand.deliver({ from: 'n2', type: 'promise' });
  hand.deliver({ to: 'n2', type: 'accept' });
  expect(hand.waiting({ from: 'n2' })).toEqual([]);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'accepted' })).toHaveLength(1);
  hand.restart('n2');
  expect(hand.state('n2').slots.get('a')!.saved.vote!.value).toEqual(Uint8Array.of(0x31));
});

/** n1 has asked for a vote on 12 and heard nothing; n2 alone has it. */
function halfDone(): { readonly hand: Hand; readonly asked: number } {
  const hand = begun();
  const asked = hand.ask('n1', 'append', '2');
  hand.take({ to: 'n3' });
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.take();
  return { hand, asked };
}

test('P7: a read that has found a value leaves it to all later ones', () => {
  const { hand } = halfDone();
  const read = hand.ask('n2', 'get');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('12');
  // n2, which alone had the value before, is away. So is n1, whose disk has lost the write.
  hand.restart('n1');
  const later = hand.ask('n3', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(later)).toBe('12');
});

test('P11: a change that another proposer took over is not made again', () => {
  const { hand, asked } = halfDone();
  expect(hand.done('n2', 'append', '3')).toBe('123');
  expect(hand.answered('n1', asked)).toBe('12');
  expect(hand.done('n3', 'get')).toBe('123');
});

test('P11: a change that another proposer has passed over is made again', () => {
  const hand = begun();
  const asked = hand.ask('n1', 'append', '2');
  hand.take();
  const read = hand.ask('n2', 'append', '3');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('13');
  expect(hand.answered('n1', asked)).toBe('132');
});

test('P14: a node on a new disk serves requests, and never votes', () => {
  const hand = begun();
  hand.replace('n3', 2);
  expect(hand.answered('n3', hand.ask('n3', 'append', '2'))).toBe('12');
  const alone = hand.ask('n1', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(alone)).toBeNull();
});

test('P15: a node whose disk has lost records never votes, also after the next restart', () => {
  const hand = begun();
  hand.restart('n3', { resumeAt: 100 });
  hand.flush('n3');
  hand.restart('n3');
  const alone = hand.ask('n1', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(alone)).toBeNull();
});

test('P16: a deleted key stays until all nodes have voted for that', () => {
  const hand = begun();
  const deleted = hand.ask('n1', 'delete');
  hand.settle(['n1', 'n2']);
  expect(hand.outcome(deleted)).toBe('no value');
  // n3 has the old value still, and n2 must know better.
  const read = hand.ask('n3', 'get');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('no value');
});

test('P16: a message from before the deletion, however late, brings no value back', () => {
  const hand = begun();
  hand.ask('n2', 'set', 'old');
  hand.settle(['n2']);
  hand.wake('n2');
  hand.flush('n2');
  hand.deliver({ to: 'n1', type: 'prepare' });
  hand.flush('n1');
  hand.deliver({ from: 'n1', to: 'n2' });
  const late = hand.take({ from: 'n2', type: 'accept' });
  expect(late).toHaveLength(2);
  hand.restart('n2');
  expect(hand.done('n1', 'delete')).toBe('no value');
  expect([...hand.state('n1').slots.keys(), ...hand.state('n3').slots.keys()]).toEqual([]);
  for (const letter of late) hand.deliverOne(letter);
  hand.settle();
  expect(hand.done('n3', 'get')).toBe('no value');
});

test('P16: a node that has dropped a key knows so after a compaction and a restart', () => {
  const hand = begun({ maxObsoleteRecords: 1 });
  expect(hand.done('n1', 'delete')).toBe('no value');
  const { floor } = hand.state('n2');
  for (let i = 0; i < 9; i++) hand.done('n1', 'set', `${i}`, 'b');
  expect(hand.recordCount('n2')).toBeLessThan(8);
  hand.restart('n2');
  expect(hand.state('n2').floor).toEqual(floor);
  expect([...hand.state('n2').slots.keys()]).toEqual(['b']);
});

test('P16: nobody can say whether a change came before the deletion of its key', () => {
  const { hand, asked } = halfDone();
  expect(hand.done('n2', 'delete')).toBe('no value');
  expect(hand.state('n1').slots.has('a')).toBe(false);
  expect(hand.answered('n1', asked)).toBe('unknown');
  expect(hand.done('n3', 'get')).toBe('no value');
});

test('P16: a change that got lost on its way to a key without a value is made again', () => {
  const hand = new Hand();
  expect(hand.done('n1', 'get')).toBe('no value');
  expect(hand.state('n2').slots.size).toBe(0);
  const asked = hand.ask('n1', 'append', '1');
  hand.take();
  hand.restart('n3');
  expect(hand.answered('n1', asked)).toBe('1');
  expect(hand.done('n2', 'get')).toBe('1');
});

test('a deleted key that its proposer has left behind is dropped in time', () => {
  const hand = begun({ tombstoneGcIntervalMs: 10 });
  hand.ask('n1', 'delete');
  hand.settle(['n1', 'n2']);
  hand.restart('n1');
  for (let i = 0; i < 12 && hand.state('n2').slots.size > 0; i++) {
    for (const id of ['n1', 'n2', 'n3']) hand.wake(id);
    hand.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => hand.state(id).slots.size)).toEqual([0, 0, 0]);
});

test.each([
  ['goes on', false],
  ['starts again', true],
])('keys that were asked for without a majority are dropped once it is back, if their node %s', (_, isRestarted) => {
  const hand = new Hand({ maxKeys: 2, requestTimeoutMs: 1_000 });
  for (const key of ['a', 'b']) expect(hand.answered('n1', hand.ask('n1', 'get', '', key), ['n1'])).toBe('unavailable');
  expect(hand.done('n1', 'set', '1', 'c')).toBe('too-many-keys');
  hand.take();
  if (isRestarted) hand.restart('n1');
  for (let i = 0; i < 12 && hand.state('n1').sweepAtMs !== null; i++) {
    hand.wake('n1');
    hand.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => hand.state(id).slots.size)).toEqual([0, 0, 0]);
  expect(hand.done('n1', 'set', '1', 'c')).toBe('1');
});

test('a key that a node has only promised keeps the value that the others have', () => {
  const hand = new Hand({ requestTimeoutMs: 1_000 });
  const set = hand.ask('n2', 'set', '1');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(set)).toBe('1');
  hand.take();
  expect(hand.answered('n1', hand.ask('n1', 'get'), ['n1'])).toBe('unavailable');
  hand.take();
  for (let i = 0; i < 12 && hand.state('n1').sweepAtMs !== null; i++) {
    hand.wake('n1');
    hand.settle();
  }
  expect(hand.state('n1').deleted.size).toBe(0);
  expect(hand.done('n3', 'get')).toBe('1');
});

test('a deleted key is dropped, though a node has promised a higher ballot to a start of its proposer that is gone', () => {
  const hand = begun({ tombstoneGcIntervalMs: 10 });
  hand.restart('n1');
  hand.ask('n1', 'get');
  for (let ballots = 0; ballots < 5; ballots++) {
    hand.deliver({ to: 'n2', type: 'prepare' });
    hand.flush('n2');
    hand.take();
    hand.wake('n1');
  }
  hand.take();
  hand.restart('n1');
  const deleted = hand.ask('n1', 'delete');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(deleted)).toBe('no value');
  for (let i = 0; i < 40 && hand.state('n1').slots.size > 0; i++) {
    for (const id of ['n1', 'n2', 'n3']) hand.wake(id);
    hand.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => hand.state(id).slots.size)).toEqual([0, 0, 0]);
});

test('P18: answers about keys and ballots that a node doesn’t know change nothing', () => {
  const hand = begun();
  const before = hand.state('n1').slots.get('a');
  const ballot = { round: 9, incarnation: 1, boot: 7, id: 'n1' };
  for (const key of ['a', 'unheard'])
    for (const part of [
      { type: 'promise', key, ballot, vote: null, floor: null },
      { type: 'accepted', key, ballot },
      { type: 'refused', key, ballot, promised: ballot },
      { type: 'forget', key, ballot },
    ] as const)
      hand.deliverOne({ from: 'n2', to: 'n1', message: { parts: [part] } });
  expect(hand.state('n1').slots.get('a')).toBe(before);
  expect(hand.done('n1', 'get')).toBe('1');
});

test('P19: two proposers that refuse each other wait random times, which grow', () => {
  const hand = begun({ retryMs: { min: 10, max: 1_000 } });
  const pauses = new Set<number>();
  hand.ask('n1', 'append', '2');
  for (let i = 0; i < 6; i++) {
    // Another proposer is always a ballot ahead.
    const ballot = { round: 100 * (i + 1), incarnation: 1, boot: 1, id: 'n3' };
    for (const to of ['n1', 'n2', 'n3'])
      hand.deliverOne({ from: 'n3', to, message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
    hand.settle();
    pauses.add(hand.state('n1').works.get('a')!.atMs - hand.now);
    hand.wake('n1');
  }
  expect(pauses.size).toBeGreaterThan(3);
});

test('P22: a message has no more keys than fit a frame', () => {
  const hand = new Hand({ batchBytes: 1_000 });
  for (let i = 0; i < 20; i++) hand.ask('n1', 'set', 'x'.repeat(200), `k${i}`);
  hand.settle();
  // n2 asks for all keys in one turn: the promises that come back have all values.
  hand.restart('n2');
  for (let i = 0; i < 20; i++) hand.ask('n2', 'get', '', `k${i}`);
  const prepares = hand.take({ to: 'n3' });
  const parts = prepares.flatMap(({ message }) => message.parts);
  hand.take();
  hand.deliverOne({ from: 'n2', to: 'n3', message: { parts } });
  hand.flush('n3');
  const answers = hand.waiting({ from: 'n3', type: 'promise' });
  expect(answers.flatMap(({ message }) => message.parts)).toHaveLength(20);
  expect(Math.max(...answers.map(({ message }) => message.parts.length))).toBeLessThan(5);
});

test('P22: a message has no more keys than a node reads', () => {
  const s = new Hand({ batchBytes: 16 << 20 }).state('n3');
  const ballot = { round: 1, incarnation: 1, boot: 1, id: 'n2' };
  const parts = Array.from({ length: 70_000 }, () => ({ type: 'accepted', key: 'a', ballot }) as const);
  const turn = { ...newTurn(0), toOne: new Map([['n2', parts]]) };
  sendParts(s as CasState, turn);
  expect(turn.out.map((output) => output.type === 'send' && output.message.parts.length)).toEqual([65_536, 4_464]);
});

test('a key that is being changed counts once against the limit', () => {
  const hand = new Hand({ maxKeys: 4 });
  const refs = ['k1', 'k2', 'k3', 'k4', 'k5'].map((key) => hand.ask('n1', 'set', 'x', key));
  hand.settle();
  expect(refs.map((ref) => hand.outcome(ref))).toEqual(['x', 'x', 'x', 'x', 'too-many-keys']);
});

test('without a ballot that is left, requests are given up, and the node goes on', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ballot = { round: 2 ** 48, incarnation: 1, boot: 1, id: 'n3' };
  const forged = { type: 'refused', key: 'b', ballot, promised: ballot } as const;
  hand.deliverOne({ from: 'n3', to: 'n1', message: { parts: [forged] } });
  expect(hand.answered('n1', hand.ask('n1', 'set', '1', 'b'))).toBe('unavailable');
  expect(hand.done('n1', 'append', '2')).toBe('12');
});

test('a full disk refuses votes, and the node goes on with the others’', () => {
  const hand = begun();
  hand.full.add('n1');
  expect(hand.done('n1', 'append', '2')).toBe('12');
  expect(hand.state('n1').slots.get('a')!.saved.vote!.value).toEqual(Uint8Array.of(0x31));
  hand.full.clear();
  expect(hand.done('n1', 'append', '3')).toBe('123');
});

test.each([
  ['nothing', 0],
  ['all', 1],
])(
  'a promise survives power that fails while a compaction writes it again, of which %s is on the disk',
  (_what, count) => {
    const hand = begun({ maxObsoleteRecords: 1 });
    const ballot = { round: 50, incarnation: 1, boot: 1, id: 'n3' };
    hand.deliverOne({ from: 'n3', to: 'n2', message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
    hand.flush('n2');
    const isCompacting = () => hand.state('n2').inFlight.some(({ compactTo }) => compactTo !== null);
    for (let i = 0; !isCompacting(); i++) {
      expect(i).toBeLessThan(20);
      hand.ask('n1', 'set', `${i}`, 'b');
      hand.deliver({ to: 'n2' });
      if (!isCompacting()) hand.settle();
    }
    while (hand.state('n2').inFlight[0]!.compactTo === null) hand.flush('n2', 1);
    hand.tear('n2', count);
    for (const i of [1, 2]) {
      expect(hand.state('n2').slots.get('a')!.saved.promised, `restart ${i}`).toEqual(ballot);
      hand.flush('n2');
      for (let j = 0; j < 9; j++) hand.done('n1', 'set', `${j}`, 'b');
      hand.restart('n2');
    }
  },
);
