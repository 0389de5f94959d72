/** Scripted scenarios for the known pitfalls of CASPaxos. Each ID in a title has a mutant in `test/cas/mutants.ts`. */
import { expect, test } from 'vitest';
import { newTurn, sendParts } from '../../src/cas/batch.js';
import type { CasState } from '../../src/cas/state.js';
import { Hand } from './harness.js';

/** Sets `a` to 1 on all nodes through n1. */
function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  expect(hand.done('n1', 'set', '1')).toBe('1');
  return hand;
}

test('the first change takes two round trips, and later ones take one (CASPaxos §2.2.1)', () => {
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

test('all pending requests for a key are batched into one ballot, in order', () => {
  const hand = begun();
  const asked = ['2', '3', '4'].map((text) => hand.ask('n1', 'append', text));
  hand.settle();
  expect(asked.map((ref) => hand.outcome(ref))).toEqual(['12', '123', '1234']);
  expect(hand.state('n2').slots.get('a')!.saved.vote!.ballot.round).toBe(3);
});

test('P2: an acceptor sends no promise or vote before it is durable', () => {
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

/** n1 has proposed 12 and received no response. Only n2 has accepted it. */
function halfDone(): { readonly hand: Hand; readonly asked: number } {
  const hand = begun();
  const asked = hand.ask('n1', 'append', '2');
  hand.take({ to: 'n3' });
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.take();
  return { hand, asked };
}

test('P7: once a read returns a value, later reads cannot return an older one', () => {
  const { hand } = halfDone();
  const read = hand.ask('n2', 'get');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('12');
  // n2, the only node that had the value before the read, is down. So is n1, which lost the write.
  hand.restart('n1');
  const later = hand.ask('n3', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(later)).toBe('12');
});

test('P11: a change that another proposer adopted is not applied again', () => {
  const { hand, asked } = halfDone();
  expect(hand.done('n2', 'append', '3')).toBe('123');
  expect(hand.answered('n1', asked)).toBe('12');
  expect(hand.done('n3', 'get')).toBe('123');
});

test('P11: a change that another proposer did not adopt is retried', () => {
  const hand = begun();
  const asked = hand.ask('n1', 'append', '2');
  hand.take();
  const read = hand.ask('n2', 'append', '3');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('13');
  expect(hand.answered('n1', asked)).toBe('132');
});

test('P14: a node on a replacement disk serves requests but does not vote', () => {
  const hand = begun();
  hand.replace('n3', 2);
  expect(hand.answered('n3', hand.ask('n3', 'append', '2'))).toBe('12');
  const alone = hand.ask('n1', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(alone)).toBeNull();
});

test('P15: a node with a corrupted log never votes, even after another restart', () => {
  const hand = begun();
  hand.restart('n3', { resumeAt: 100 });
  hand.flush('n3');
  hand.restart('n3');
  const alone = hand.ask('n1', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(alone)).toBeNull();
});

test('P16: a tombstone is kept until all nodes have accepted it', () => {
  const hand = begun();
  const deleted = hand.ask('n1', 'delete');
  hand.settle(['n1', 'n2']);
  expect(hand.outcome(deleted)).toBe('no value');
  // n3 still has the old value, so n2 must still have the tombstone.
  const read = hand.ask('n3', 'get');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('no value');
});

test('P16: a delayed message from before a delete does not resurrect the value', () => {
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

test('P16: the ballot floor of a collected tombstone survives compaction and restart', () => {
  const hand = begun({ maxObsoleteRecords: 1 });
  expect(hand.done('n1', 'delete')).toBe('no value');
  const { floor } = hand.state('n2');
  for (let i = 0; i < 9; i++) hand.done('n1', 'set', `${i}`, 'b');
  expect(hand.recordCount('n2')).toBeLessThan(8);
  hand.restart('n2');
  expect(hand.state('n2').floor).toEqual(floor);
  expect([...hand.state('n2').slots.keys()]).toEqual(['b']);
});

test('P16: a change that may have preceded a collected delete returns unknown', () => {
  const { hand, asked } = halfDone();
  expect(hand.done('n2', 'delete')).toBe('no value');
  expect(hand.state('n1').slots.has('a')).toBe(false);
  expect(hand.answered('n1', asked)).toBe('unknown');
  expect(hand.done('n3', 'get')).toBe('no value');
});

test('P16: a lost change to an empty key is retried', () => {
  const hand = new Hand();
  expect(hand.done('n1', 'get')).toBe('no value');
  expect(hand.state('n2').slots.size).toBe(0);
  const asked = hand.ask('n1', 'append', '1');
  hand.take();
  hand.restart('n3');
  expect(hand.answered('n1', asked)).toBe('1');
  expect(hand.done('n2', 'get')).toBe('1');
});

test('a tombstone abandoned by its proposer is eventually collected', () => {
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
  ['keeps running', false],
  ['restarts', true],
])('keys requested without a majority are collected once it returns, if their node %s', (_, isRestarted) => {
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

test('collecting a key that one node has only promised preserves its value on the others', () => {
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

test('a tombstone is collected although a node promised a higher ballot to an earlier boot of its proposer', () => {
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

test('P18: responses for unknown keys and ballots are ignored', () => {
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

test('P19: dueling proposers use randomized exponential backoff', () => {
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

test('P22: messages are split to fit the frame limit', () => {
  const hand = new Hand({ batchBytes: 1_000 });
  for (let i = 0; i < 20; i++) hand.ask('n1', 'set', 'x'.repeat(200), `k${i}`);
  hand.settle();
  // n2 requests all keys in one step, so the promises carry all values.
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

test('P22: messages are split at the decoder’s limit on parts', () => {
  const s = new Hand({ batchBytes: 16 << 20 }).state('n3');
  const ballot = { round: 1, incarnation: 1, boot: 1, id: 'n2' };
  const parts = Array.from({ length: 70_000 }, () => ({ type: 'accepted', key: 'a', ballot }) as const);
  const turn = { ...newTurn(0), toOne: new Map([['n2', parts]]) };
  sendParts(s as CasState, turn);
  expect(turn.out.map((output) => output.type === 'send' && output.message.parts.length)).toEqual([65_536, 4_464]);
});

test('a key with a pending change counts once toward maxKeys', () => {
  const hand = new Hand({ maxKeys: 4 });
  const refs = ['k1', 'k2', 'k3', 'k4', 'k5'].map((key) => hand.ask('n1', 'set', 'x', key));
  hand.settle();
  expect(refs.map((ref) => hand.outcome(ref))).toEqual(['x', 'x', 'x', 'x', 'too-many-keys']);
});

test('when the rounds are exhausted, requests time out and the node keeps running', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ballot = { round: 2 ** 48, incarnation: 1, boot: 1, id: 'n3' };
  const forged = { type: 'refused', key: 'b', ballot, promised: ballot } as const;
  hand.deliverOne({ from: 'n3', to: 'n1', message: { parts: [forged] } });
  expect(hand.answered('n1', hand.ask('n1', 'set', '1', 'b'))).toBe('unavailable');
  expect(hand.done('n1', 'append', '2')).toBe('12');
});

test('a node with a full disk does not vote, but decides with the votes of its peers', () => {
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
])('a promise survives a power failure during compaction, with %s of the write on disk', (_what, count) => {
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
});
