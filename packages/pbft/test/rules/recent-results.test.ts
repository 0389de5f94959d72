/** Requests that reach a replica after it has executed them. */
import { expect, test } from 'vitest';
import { onApplied } from '../../src/ordering/execution.ts';
import { answerIfExecuted, MAX_RECENT, noteExecution } from '../../src/ordering/recent-results.ts';
import { forgetAll } from '../../src/ordering/requests.ts';
import type { Outputs } from '../../src/types.ts';
import { batchOf, Replica, requestOf } from './replica.ts';

test('a late request gets the answer of its first execution, and is not ordered again', () => {
  const replica = new Replica();
  const timely = replica.submit(requestOf('b'));
  replica.decided(1, 'ab');
  replica.decided(2, 'b');
  expect(timely()).toMatchObject({ outcome: 'applied' });
  expect(replica.submit(requestOf('b'))()).toEqual(timely());
  expect([replica.s.pendingRequests.size, replica.s.recentResults.size]).toEqual([0, 2]);
});

test('another operation with the timestamp of an executed request is ordered', () => {
  const replica = new Replica();
  replica.decided(1, 'a');
  replica.submit(requestOf('b', 'c1', requestOf('a').timestamp));
  expect(replica.s.pendingRequests.size).toBe(1);
});

test('late callers wait for the state machine, and all get its result', () => {
  const { s } = new Replica();
  const out: Outputs = [];
  const result = Uint8Array.of(7);
  noteExecution(s, 'digest', 1, 0);
  for (const ref of [1, 2]) answerIfExecuted(s, 'digest', ref, out);
  expect(out).toEqual([]);
  onApplied(s, 1, [{ index: 1, bytes: result }], [result], out);
  expect(out).toMatchObject([1, 2].map((ref) => ({ ref, answer: { outcome: 'applied', index: 1, result } })));
});

test('after a state transfer, no caller waits for a result that the snapshot has replaced', () => {
  const { s } = new Replica();
  noteExecution(s, 'digest', 1, 0);
  forgetAll(s, []);
  expect(answerIfExecuted(s, 'digest', 1, [])).toBe(false);
});

test.each([
  { kept: MAX_RECENT.requests, size: 1 },
  { kept: 4, size: MAX_RECENT.bytes / 4 },
])('only the last $kept results of $size bytes are kept', ({ kept, size }) => {
  const { s } = new Replica();
  const bytes = new Uint8Array(size);
  for (let index = 1; index <= kept + 1; index++) {
    noteExecution(s, `${index}`, index, 0);
    onApplied(s, index, [{ index, bytes }], [bytes], []);
  }
  expect(['1', '2'].map((digest) => answerIfExecuted(s, digest, 1, []))).toEqual([false, true]);
  expect([s.recentResults.size, s.recentBytes]).toEqual([kept, kept * size]);
});

test.each([
  { afterMs: 99, isVouched: false, pending: 0 },
  { afterMs: 100, isVouched: false, pending: 1 },
  { afterMs: 0, isVouched: true, pending: 1 },
])(
  'the primary orders a forwarded copy only after resendMs, or with vouches: %j',
  ({ afterMs, isVouched, pending }) => {
    const replica = new Replica('n1');
    replica.submit(requestOf('a'));
    replica.decided(1, 'a');
    replica.now = afterMs;
    if (isVouched) replica.vouch(requestOf('a'), 1, 2);
    else replica.receive(1, { type: 'requests', requests: batchOf('a') });
    expect(replica.s.pendingRequests.size).toBe(pending);
  },
);
