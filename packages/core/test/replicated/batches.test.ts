/** Which calls share a batch, and how each of them gets its own outcome. */
import { describe, expect, test } from 'vitest';
import {
  decodeBatch,
  encodeBatch,
  encodeBatchResults,
  isBatch,
  MAX_BATCH_RESULT_BYTES,
} from '../../src/replicated/batch-format.ts';
import { NotApplied, OutcomeUnknown } from '../../src/replicated/errors.ts';
import { encodeCall } from '../../src/replicated/log-format.ts';
import type { ServiceReply } from '../../src/replicated/wire-format.ts';
import { BatchLimit } from '../../src/service/client/batch-limit.ts';
import { Batcher } from '../../src/service/client/batcher.ts';
import type { Deadline } from '../../src/service/deadline.ts';
import { manualTime, observed, peers, scriptedNetwork } from '../service/fakes.ts';

describe('frozen samples of format level 4', () => {
  test('a batch and its results keep their bytes', () => {
    const calls = [encodeCall('add', [1]), encodeCall('add', [2], 3)];
    const batch = Uint8Array.fromHex('05020702826361646401080403826361646402');
    expect([encodeBatch(calls), decodeBatch(batch)]).toEqual([batch, calls]);
    expect(encodeBatchResults([Uint8Array.of(0, 1), Uint8Array.of(0, 3)])).toEqual(
      Uint8Array.fromHex('02020001020003'),
    );
    expect(MAX_BATCH_RESULT_BYTES).toBe(524_288);
  });

  test.each([
    ['no call', '0500'],
    ['a truncated call', '05010302'],
    ['trailing bytes', '0501010200'],
    ['65 calls', `0541${'0102'.repeat(65)}`],
  ])('a batch with %s is rejected', (_, hex) => {
    expect(() => decodeBatch(Uint8Array.fromHex(hex))).toThrow(expect.objectContaining({ name: 'DecodeError' }));
  });
});

/** Calls are numbered from 0, and take 6 bytes in a batch. `sent` has a number, or a batch's list of numbers. */
function batcherOf(maxBytes = 1_000) {
  const time = manualTime();
  const sent: unknown[] = [];
  const requests: { atMs: number; count: number; resolve(result: Uint8Array): void; reject(error: Error): void }[] = [];
  function submit(payload: Uint8Array, { atMs }: Deadline, { calls: count = 1 } = {}): Promise<Uint8Array> {
    sent.push(isBatch(payload) ? decodeBatch(payload).map((call) => call[1]) : payload[1]);
    return new Promise((resolve, reject) => requests.push({ atMs, count, resolve, reject }));
  }
  const batcher = new Batcher({ call: submit, isReady: true }, time.clock, () => maxBytes);
  let next = 0;
  const call = (atMs = 100, signal?: AbortSignal) =>
    batcher.call(Uint8Array.of(2, next++), { atMs, signal }).then(([byte]) => byte);
  return { ...time, batcher, sent, requests, call };
}

test.each([
  ['a lone call is no batch', [100], 1_000, [0]],
  ['deadlines within 10 ms share a batch', [100, 100, 110, 111], 1_000, [[0, 1, 2], 3]],
  [
    'an earlier deadline starts a new batch',
    [100, 105, 104, 104],
    1_000,
    [
      [0, 1],
      [2, 3],
    ],
  ],
  [
    'a batch stays within the size limit',
    [100, 100, 100, 100],
    12,
    [
      [0, 1],
      [2, 3],
    ],
  ],
  ['a limit of 0 allows no batch', [100, 100], 0, [0, 1]],
])('%s', async (_, deadlines, maxBytes, expected) => {
  const { advance, sent, call } = batcherOf(maxBytes);
  for (const atMs of deadlines) void call(atMs);
  await advance();
  expect(sent).toEqual(expected);
});

test.each([
  [5, [0]],
  [6, []],
])('with a limit of %i bytes, the calls that are sent without waiting are %j', (maxBytes, expected) => {
  const { sent, call } = batcherOf(maxBytes);
  void call();
  expect(sent).toEqual(expected);
});

test('a batch has at most 64 calls, one signal, and the latest of its deadlines', async () => {
  const { advance, requests, call } = batcherOf();
  const { signal } = new AbortController();
  for (let i = 0; i < 67; i++) void call();
  for (const atMs of [100, 103]) void call(atMs, signal);
  await advance();
  expect(requests).toMatchObject([{ count: 64 }, { count: 3 }, { count: 2, atMs: 103 }]);
});

test('only the calls without a result are sent again, each with its own deadline', async () => {
  const { advance, sent, requests, call } = batcherOf();
  const calls = [100, 101, 102, 103].map((atMs) => observed(call(atMs)));
  await advance();
  requests[0]!.resolve(encodeBatchResults([Uint8Array.of(7), Uint8Array.of(8)]));
  await advance();
  expect(calls.map((outcome) => outcome())).toEqual([7, 8, 'pending', 'pending']);
  expect([sent.slice(1), requests[1]!.atMs]).toEqual([[2, 3], 102]);
});

test('the calls of a refused batch succeed or fail by themselves', async () => {
  const { advance, requests, call } = batcherOf();
  const calls = [call(), call()].map(observed);
  await advance();
  requests[0]!.reject(new NotApplied('rejected', ''));
  await advance();
  requests[1]!.reject(new NotApplied('too-large', ''));
  requests[2]!.resolve(Uint8Array.of(7));
  await advance();
  expect(calls.map((outcome) => outcome())).toEqual(['NotApplied too-large', 7]);
});

test.each([
  new OutcomeUnknown('timeout', 'Late'),
  new OutcomeUnknown('session-expired', 'Expired'),
  new TypeError('Unexpected'),
])('C34: after %s, no call is sent again', async (error) => {
  const { advance, sent, requests, call } = batcherOf();
  const calls = [call(), call()].map((each) => each.catch((thrown) => thrown));
  await advance();
  requests[0]!.reject(error);
  await advance();
  expect(sent).toEqual([[0, 1]]);
  const errors = await Promise.all(calls);
  expect(errors.map(String)).toEqual([String(error), String(error)]);
  expect(errors[0] !== errors[1]).toBe(error instanceof OutcomeUnknown);
});

test('close() sends the queued calls, and later calls do not wait for a turn', () => {
  const { clock, batcher, sent, call } = batcherOf();
  for (let i = 0; i < 2; i++) void call();
  batcher.close();
  expect(sent).toEqual([[0, 1]]);
  void call();
  expect([sent, clock.pending.turns]).toEqual([[[0, 1], 2], 0]);
});

test("a client's limit is refreshed every 10 s, and survives an outage", async () => {
  const replies: (ServiceReply | 'lost')[] = [
    { type: 'limits', maxBatchBytes: 500 },
    'lost',
    { type: 'limits', maxBatchBytes: 0 },
  ];
  const { sender, advance } = scriptedNetwork(() => replies.shift());
  const limit = new BatchLimit(sender, { current: peers('n1')[0]! });
  const seen: number[] = [];
  for (const ms of [0, 10_000, 9_999, 1]) {
    await advance(ms);
    limit.current();
    await advance();
    seen.push(limit.current());
  }
  expect(seen).toEqual([500, 500, 500, 0]);
});
