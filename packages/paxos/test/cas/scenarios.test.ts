/** Scripted scenarios for the known pitfalls of CASPaxos. Each ID in a title has a mutant in `test/cas/mutants.ts`. */
import { expect, test } from 'vitest';
import { newTurn, sendParts } from '../../src/cas/batch.ts';
import type { CasState } from '../../src/cas/state.ts';
import { Harness } from './harness.ts';

/** Sets `a` to 1 on all nodes through n1. */
function begun(...given: ConstructorParameters<typeof Harness>): Harness {
  const harness = new Harness(...given);
  expect(harness.done('n1', 'set', '1')).toBe('1');
  return harness;
}

test('the first change takes two round trips, and later ones take one (CASPaxos §2.2.1)', () => {
  const harness = new Harness();
  const first = harness.ask('n1', 'set', '1');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  harness.flush('n1');
  harness.deliver({ from: 'n2' });
  expect(harness.outcome(first)).toBeNull();
  harness.settle();
  const second = harness.ask('n1', 'append', '2');
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.flush('n1');
  harness.deliver({ from: 'n2' });
  expect([harness.outcome(first), harness.outcome(second)]).toEqual(['1', '12']);
});

test('all pending requests for a key are batched into one ballot, in order', () => {
  const harness = begun();
  const asked = ['2', '3', '4'].map((text) => harness.ask('n1', 'append', text));
  harness.settle();
  expect(asked.map((ref) => harness.outcome(ref))).toEqual(['12', '123', '1234']);
  expect(harness.state('n2').slots.get('a')!.saved.vote!.ballot.round).toBe(3);
});

test('P2: an acceptor sends no promise or vote before it is durable', () => {
  const harness = new Harness();
  harness.ask('n1', 'set', '1');
  harness.deliver({ to: 'n2', type: 'prepare' });
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
  harness.flush('n2');
  harness.flush('n1');
  harness.deliver({ from: 'n2', type: 'promise' });
  harness.deliver({ to: 'n2', type: 'accept' });
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2', type: 'accepted' })).toHaveLength(1);
  harness.restart('n2');
  expect(harness.state('n2').slots.get('a')!.saved.vote!.value).toEqual(Uint8Array.of(0x31));
});

/** n1 has proposed 12 and received no response. Only n2 has accepted it. */
function halfDone(): { readonly harness: Harness; readonly asked: number } {
  const harness = begun();
  const asked = harness.ask('n1', 'append', '2');
  harness.take({ to: 'n3' });
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.take();
  return { harness, asked };
}

test('P7: once a read returns a value, later reads cannot return an older one', () => {
  const { harness } = halfDone();
  const read = harness.ask('n2', 'get');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(read)).toBe('12');
  // n2, the only node that had the value before the read, is down. So is n1, which lost the write.
  harness.restart('n1');
  const later = harness.ask('n3', 'get');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(later)).toBe('12');
});

test('P11: a change that another proposer adopted is not applied again', () => {
  const { harness, asked } = halfDone();
  expect(harness.done('n2', 'append', '3')).toBe('123');
  expect(harness.answered('n1', asked)).toBe('12');
  expect(harness.done('n3', 'get')).toBe('123');
});

test('P11: a change that another proposer did not adopt is retried', () => {
  const harness = begun();
  const asked = harness.ask('n1', 'append', '2');
  harness.take();
  const read = harness.ask('n2', 'append', '3');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(read)).toBe('13');
  expect(harness.answered('n1', asked)).toBe('132');
});

test('P14: a node on a replacement disk serves requests but does not vote', () => {
  const harness = begun();
  harness.replace('n3', { incarnation: 2 });
  expect(harness.answered('n3', harness.ask('n3', 'append', '2'))).toBe('12');
  const alone = harness.ask('n1', 'get');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(alone)).toBeNull();
});

test('P15: a node with a corrupted log never votes, even after another restart', () => {
  const harness = begun();
  harness.corrupt('n3', harness.node('n3').records.length);
  harness.flush('n3');
  harness.restart('n3');
  const alone = harness.ask('n1', 'get');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(alone)).toBeNull();
});

test('P16: a tombstone is kept until all nodes have accepted it', () => {
  const harness = begun();
  const deleted = harness.ask('n1', 'delete');
  harness.settle(['n1', 'n2']);
  expect(harness.outcome(deleted)).toBe('no value');
  // n3 still has the old value, so n2 must still have the tombstone.
  const read = harness.ask('n3', 'get');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(read)).toBe('no value');
});

test('P16: a delayed message from before a delete does not resurrect the value', () => {
  const harness = begun();
  harness.ask('n2', 'set', 'old');
  harness.settle(['n2']);
  harness.wake('n2');
  harness.flush('n2');
  harness.deliver({ to: 'n1', type: 'prepare' });
  harness.flush('n1');
  harness.deliver({ from: 'n1', to: 'n2' });
  const late = harness.take({ from: 'n2', type: 'accept' });
  expect(late).toHaveLength(2);
  harness.restart('n2');
  expect(harness.done('n1', 'delete')).toBe('no value');
  expect([...harness.state('n1').slots.keys(), ...harness.state('n3').slots.keys()]).toEqual([]);
  for (const envelope of late) harness.deliver(envelope);
  harness.settle();
  expect(harness.done('n3', 'get')).toBe('no value');
});

test('P16: the ballot floor of a collected tombstone survives compaction and restart', () => {
  const harness = begun({ maxObsoleteRecords: 1 });
  expect(harness.done('n1', 'delete')).toBe('no value');
  const { floor } = harness.state('n2');
  for (let i = 0; i < 9; i++) harness.done('n1', 'set', `${i}`, 'b');
  expect(harness.node('n2').records.length).toBeLessThan(8);
  harness.restart('n2');
  expect(harness.state('n2').floor).toEqual(floor);
  expect([...harness.state('n2').slots.keys()]).toEqual(['b']);
});

test('P16: a change that may have preceded a collected delete returns unknown', () => {
  const { harness, asked } = halfDone();
  harness.ask('n2', 'delete');
  while (harness.waiting({ type: 'forget' }).length === 0) {
    for (const id of ['n1', 'n2', 'n3']) harness.flush(id);
    harness.deliver();
  }
  // n1 misses that the tombstone was chosen, and its next ballot reaches only nodes that have collected it.
  harness.drop({ to: 'n1' });
  harness.settle();
  harness.wake('n1');
  harness.deliver({ type: 'prepare' });
  for (const id of ['n2', 'n3']) harness.flush(id);
  harness.deliver({ to: 'n1' });
  expect(harness.answered('n1', asked)).toBe('unknown');
  expect(harness.done('n3', 'get')).toBe('no value');
});

test('P16: a lost change to an empty key is retried', () => {
  const harness = new Harness();
  expect(harness.done('n1', 'set', '0')).toBe('0');
  expect(harness.done('n1', 'delete')).toBe('no value');
  expect(harness.state('n2').slots.size).toBe(0);
  const asked = harness.ask('n1', 'append', '1');
  harness.take();
  harness.restart('n3');
  expect(harness.answered('n1', asked)).toBe('1');
  expect(harness.done('n2', 'get')).toBe('1');
});

test('a tombstone abandoned by its proposer is eventually collected', () => {
  const harness = begun({ tombstoneGcIntervalMs: 10 });
  harness.ask('n1', 'delete');
  harness.settle(['n1', 'n2']);
  harness.restart('n1');
  for (let i = 0; i < 12 && harness.state('n2').slots.size > 0; i++) {
    for (const id of ['n1', 'n2', 'n3']) harness.wake(id);
    harness.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => harness.state(id).slots.size)).toEqual([0, 0, 0]);
});

test.each([
  ['keeps running', false],
  ['restarts', true],
])('keys requested without a majority are collected once it returns, if their node %s', (_, isRestarted) => {
  const harness = new Harness({ maxTombstones: 2, requestTimeoutMs: 1_000 });
  for (const key of ['a', 'b'])
    expect(harness.answered('n1', harness.ask('n1', 'get', '', key), ['n1'])).toBe('unavailable');
  expect(harness.done('n1', 'set', '1', 'c')).toBe('too-many-keys');
  harness.take();
  if (isRestarted) harness.restart('n1');
  for (let i = 0; i < 12 && harness.state('n1').tombstoneGcAtMs !== null; i++) {
    harness.wake('n1');
    harness.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => harness.state(id).slots.size)).toEqual([0, 0, 0]);
  expect(harness.done('n1', 'set', '1', 'c')).toBe('1');
});

test('collecting a key that one node has only promised preserves its value on the others', () => {
  const harness = new Harness({ requestTimeoutMs: 1_000 });
  const set = harness.ask('n2', 'set', '1');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(set)).toBe('1');
  harness.take();
  expect(harness.answered('n1', harness.ask('n1', 'get'), ['n1'])).toBe('unavailable');
  harness.take();
  for (let i = 0; i < 12 && harness.state('n1').tombstoneGcAtMs !== null; i++) {
    harness.wake('n1');
    harness.settle();
  }
  expect(harness.state('n1').tombstones.size).toBe(0);
  expect(harness.done('n3', 'get')).toBe('1');
});

test('a tombstone is collected although a node promised a higher ballot to an earlier boot of its proposer', () => {
  const harness = begun({ tombstoneGcIntervalMs: 10 });
  harness.restart('n1');
  harness.ask('n1', 'get');
  for (let ballots = 0; ballots < 5; ballots++) {
    harness.deliver({ to: 'n2', type: 'prepare' });
    harness.flush('n2');
    harness.take();
    harness.wake('n1');
  }
  harness.take();
  harness.restart('n1');
  const deleted = harness.ask('n1', 'delete');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(deleted)).toBe('no value');
  for (let i = 0; i < 40 && harness.state('n1').slots.size > 0; i++) {
    for (const id of ['n1', 'n2', 'n3']) harness.wake(id);
    harness.settle();
  }
  expect(['n1', 'n2', 'n3'].map((id) => harness.state(id).slots.size)).toEqual([0, 0, 0]);
});

test('P18: responses for unknown keys and ballots are ignored', () => {
  const harness = begun();
  const before = harness.state('n1').slots.get('a');
  const ballot = { round: 9, incarnation: 1, boot: 7, id: 'n1' };
  for (const key of ['a', 'unheard'])
    for (const part of [
      { type: 'promise', key, ballot, vote: null, floor: null },
      { type: 'accepted', key, ballot },
      { type: 'refused', key, ballot, promised: ballot },
      { type: 'forget', key, ballot },
    ] as const)
      harness.deliver({ from: 'n2', to: 'n1', message: { parts: [part] } });
  expect(harness.state('n1').slots.get('a')).toBe(before);
  expect(harness.done('n1', 'get')).toBe('1');
});

test('P19: dueling proposers use randomized exponential backoff', () => {
  const harness = begun({ retryMs: { min: 10, max: 1_000 } });
  const pauses = new Set<number>();
  harness.ask('n1', 'append', '2');
  for (let i = 0; i < 6; i++) {
    // Another proposer is always a ballot ahead.
    const ballot = { round: 100 * (i + 1), incarnation: 1, boot: 1, id: 'n3' };
    for (const to of ['n1', 'n2', 'n3'])
      harness.deliver({ from: 'n3', to, message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
    harness.settle();
    pauses.add(harness.state('n1').proposals.get('a')!.atMs - harness.now);
    harness.wake('n1');
  }
  expect(pauses.size).toBeGreaterThan(3);
});

test('P22: messages are split to fit the frame limit', () => {
  const harness = new Harness({ batchBytes: 1_000 });
  for (let i = 0; i < 20; i++) harness.ask('n1', 'set', 'x'.repeat(200), `k${i}`);
  harness.settle();
  // n2 requests all keys in one step, so the promises carry all values.
  harness.restart('n2');
  for (let i = 0; i < 20; i++) harness.ask('n2', 'get', '', `k${i}`);
  const prepares = harness.take({ to: 'n3' });
  const parts = prepares.flatMap(({ message }) => message.parts);
  harness.take();
  harness.deliver({ from: 'n2', to: 'n3', message: { parts } });
  harness.flush('n3');
  const answers = harness.waiting({ from: 'n3', type: 'promise' });
  expect(answers.flatMap(({ message }) => message.parts)).toHaveLength(20);
  expect(Math.max(...answers.map(({ message }) => message.parts.length))).toBeLessThan(5);
});

test('P22: messages are split at the decoder’s limit on parts', () => {
  const s = new Harness({ batchBytes: 16 << 20 }).state('n3');
  const ballot = { round: 1, incarnation: 1, boot: 1, id: 'n2' };
  const parts = Array.from({ length: 70_000 }, () => ({ type: 'accepted', key: 'a', ballot }) as const);
  const turn = { ...newTurn(0), toOne: new Map([['n2', parts]]) };
  sendParts(s as CasState, turn);
  expect(turn.out.map((output) => output.type === 'send' && output.message.parts.length)).toEqual([65_536, 4_464]);
});

test('a key with a pending change counts once toward maxKeys', () => {
  const harness = new Harness({ maxKeys: 4 });
  const refs = ['k1', 'k2', 'k3', 'k4', 'k5'].map((key) => harness.ask('n1', 'set', 'x', key));
  harness.settle();
  expect(refs.map((ref) => harness.outcome(ref))).toEqual(['x', 'x', 'x', 'x', 'too-many-keys']);
});

test('when the rounds are exhausted, requests time out and the node keeps running', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  const ballot = { round: 2 ** 48, incarnation: 1, boot: 1, id: 'n3' };
  const forged = { type: 'refused', key: 'b', ballot, promised: ballot } as const;
  harness.deliver({ from: 'n3', to: 'n1', message: { parts: [forged] } });
  expect(harness.answered('n1', harness.ask('n1', 'set', '1', 'b'))).toBe('unavailable');
  expect(harness.done('n1', 'append', '2')).toBe('12');
});

test('a node with a full disk does not vote, but decides with the votes of its peers', () => {
  const harness = begun();
  harness.full.add('n1');
  expect(harness.done('n1', 'append', '2')).toBe('12');
  expect(harness.state('n1').slots.get('a')!.saved.vote!.value).toEqual(Uint8Array.of(0x31));
  harness.full.clear();
  expect(harness.done('n1', 'append', '3')).toBe('123');
});

test.each([
  ['nothing', 0],
  ['all', 1],
])('a promise survives a power failure during compaction, with %s of the write on disk', (_what, count) => {
  const harness = begun({ maxObsoleteRecords: 1 });
  const ballot = { round: 50, incarnation: 1, boot: 1, id: 'n3' };
  harness.deliver({ from: 'n3', to: 'n2', message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
  harness.flush('n2');
  const isCompacting = () => harness.state('n2').inFlight.some(({ compactTo }) => compactTo !== null);
  for (let i = 0; !isCompacting(); i++) {
    expect(i).toBeLessThan(20);
    harness.ask('n1', 'set', `${i}`, 'b');
    harness.deliver({ to: 'n2' });
    if (!isCompacting()) harness.settle();
  }
  while (harness.state('n2').inFlight[0]!.compactTo === null) harness.flush('n2', 1);
  harness.tear('n2', count);
  for (const i of [1, 2]) {
    expect(harness.state('n2').slots.get('a')!.saved.promised, `restart ${i}`).toEqual(ballot);
    harness.flush('n2');
    for (let j = 0; j < 9; j++) harness.done('n1', 'set', `${j}`, 'b');
    harness.restart('n2');
  }
});
