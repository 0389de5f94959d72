import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import {
  decodeMessage,
  decodeSaved,
  encodeMessage,
  encodeSaved,
} from '../../../../examples/advanced/ping-counter/bytes.ts';
import type { PingMessage, Saved } from '../../../../examples/advanced/ping-counter/core.ts';
import { PING_DEFAULTS, pingCounter } from '../../../../examples/advanced/ping-counter/protocol.ts';

const options = { ...PING_DEFAULTS, timeoutMs: 100, spreadMs: 0 };
const recovery = { boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
const begin = (id: string) => pingCounter.recover(options, { ...recovery, id }, [], 0).core;

describe('messages', () => {
  const samples: PingMessage[] = [
    { type: 'ask', term: 1, count: 0 },
    { type: 'pong', term: Number.MAX_SAFE_INTEGER, count: 300 },
  ];
  for (const { name, check } of codecLaws({ encode: encodeMessage, decode: decodeMessage, samples })) test(name, check);
});

describe('records', () => {
  const samples: Saved[] = [
    { term: 0, votedFor: null, count: 0 },
    { term: 7, votedFor: 'n2', count: 128 },
  ];
  for (const { name, check } of codecLaws({ encode: encodeSaved, decode: decodeSaved, samples })) test(name, check);
});

test('a node that times out requests votes only once its own vote is durable', () => {
  const n1 = begin('n1');
  expect(n1.deadline()).toBe(100);
  const writes = { term: 1, votedFor: 'n1', count: 0 };
  expect(n1.step({ type: 'timeout' }, 100)).toEqual([{ type: 'persist', id: 1, writes, essential: true }]);
  expect(n1.step({ type: 'persisted', id: 1, position: 1 }, 101)).toEqual([
    { type: 'send', to: ['n2', 'n3'], message: { type: 'ask', term: 1, count: 0 } },
  ]);
});

test('a node sends its vote only once it is durable, and votes once per term', () => {
  const n2 = begin('n2');
  const ask: PingMessage = { type: 'ask', term: 1, count: 0 };
  const asked = n2.step({ type: 'receive', from: 'n1', message: ask }, 5);
  expect(asked).toEqual([{ type: 'persist', id: 1, writes: { term: 1, votedFor: 'n1', count: 0 }, essential: true }]);
  expect(n2.step({ type: 'receive', from: 'n3', message: ask }, 6)).toEqual([]);
  const vote = { type: 'send', to: 'n1', message: { type: 'vote', term: 1, count: 0 } };
  expect(n2.step({ type: 'persisted', id: 1, position: 1 }, 7)).toEqual([vote]);
  // A repeated request gets the vote that is on disk.
  expect(n2.step({ type: 'receive', from: 'n1', message: ask }, 8)).toEqual([vote]);
});

test('the leader commits a ping once it is durable on a majority that includes the leader', () => {
  const n1 = begin('n1');
  n1.step({ type: 'timeout' }, 100);
  n1.step({ type: 'persisted', id: 1, position: 1 }, 101);
  expect(n1.step({ type: 'receive', from: 'n2', message: { type: 'vote', term: 1, count: 7 } }, 102)).toEqual([
    { type: 'event', event: { type: 'elected', term: 1 } },
    { type: 'send', to: ['n2', 'n3'], message: { type: 'ping', term: 1, count: 7 } },
  ]);
  const bytes = Uint8Array.of(1);
  expect(n1.step({ type: 'propose', commands: [1, 2].map((ref) => ({ ref, bytes })) }, 103)).toEqual([
    { type: 'persist', id: 2, writes: { term: 1, votedFor: 'n1', count: 9 }, essential: true },
    { type: 'send', to: ['n2', 'n3'], message: { type: 'ping', term: 1, count: 9 } },
  ]);
  const pong = { type: 'receive', message: { type: 'pong', term: 1, count: 9 } } as const;
  expect(n1.step({ ...pong, from: 'n2' }, 104), 'not before the leader’s own write is durable').toEqual([]);
  expect(n1.step({ ...pong, from: 'n3' }, 105)).toEqual([]);
  const [applied] = n1.step({ type: 'persisted', id: 2, position: 2 }, 106);
  expect(applied).toMatchObject({ type: 'apply', index: 9, entries: [{ index: 8 }, { index: 9 }], refs: [1, 2] });
});

/** Returns n1 as leader with one ping in flight, at time 110. */
function counting() {
  const n1 = begin('n1');
  n1.step({ type: 'timeout' }, 100);
  n1.step({ type: 'persisted', id: 1, position: 1 }, 101);
  n1.step({ type: 'receive', from: 'n2', message: { type: 'vote', term: 1, count: 0 } }, 102);
  n1.step({ type: 'propose', commands: [{ ref: 5, bytes: Uint8Array.of(1) }] }, 110);
  return n1;
}
const unknown = { type: 'answer', ref: 5, answer: { outcome: 'unknown' } };

test('a leader that sees a higher term steps down, and its uncommitted pings resolve with unknown', () => {
  const [first] = counting().step({ type: 'receive', from: 'n3', message: { type: 'ping', term: 2, count: 4 } }, 120);
  expect(first).toEqual(unknown);
});

test('a leader whose disk hangs steps down, so that another can be elected (raft R28)', () => {
  const n1 = counting();
  let [now, outputs] = [110, [] as unknown[]];
  while (now < 210 && !outputs.some((output) => (output as { type: string }).type === 'answer')) {
    now = n1.deadline()!;
    outputs = n1.step({ type: 'timeout' }, now);
  }
  expect(outputs).toEqual([unknown]);
  expect(now, 'not before the followers’ election timeout').toBeGreaterThanOrEqual(210);
  // It issues no further writes meanwhile, and starts a new term once the disk recovers.
  expect(n1.step({ type: 'timeout' }, n1.deadline()!)).toEqual([]);
  n1.step({ type: 'persisted', id: 2, position: 2 }, 400);
  expect(n1.step({ type: 'timeout' }, n1.deadline()! + 400)).toMatchObject([
    { type: 'persist', id: 3, writes: { term: 2 } },
  ]);
});

test('the first write of each term, and of each thousand counts, compacts the log', () => {
  const n1 = counting();
  n1.step({ type: 'persisted', id: 2, position: 2 }, 111);
  const commands = Array.from({ length: 999 }, (_, ref) => ({ ref, bytes: new Uint8Array() }));
  expect(n1.step({ type: 'propose', commands }, 112)[0]).toMatchObject({ type: 'persist', id: 3, compactTo: 2 });
});

test('a follower responds with the leader’s ID', () => {
  const n2 = begin('n2');
  n2.step({ type: 'receive', from: 'n1', message: { type: 'ping', term: 1, count: 0 } }, 5);
  expect(n2.step({ type: 'propose', commands: [{ ref: 1, bytes: new Uint8Array() }] }, 6)).toEqual([
    { type: 'answer', ref: 1, answer: { outcome: 'not-elected', elected: 'n1' } },
  ]);
});

test('messages from non-members are ignored', () => {
  expect(begin('n2').step({ type: 'receive', from: 'n9', message: { type: 'ask', term: 1, count: 0 } }, 5)).toEqual([]);
});

test('recovery rejects a non-member and a corrupt log', () => {
  expect(() => begin('n9')).toThrow('id must be one of the nodes: n1, n2, n3');
  const damaged = { ...recovery, id: 'n1', damage: { resumeAt: 3 } };
  expect(() => pingCounter.recover(options, damaged, [], 0)).toThrow('it may have forgotten a vote');
});
