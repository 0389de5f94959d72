import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { Outstanding } from '../../src/driver/requests/outstanding.ts';

const APPLIED = { outcome: 'applied', index: 1, result: new Uint8Array(0) } as const;
const newOutstanding = () =>
  new Outstanding(
    () => 0,
    () => undefined,
  );

test('an abort ends the pending requests of its signal, and no others', async () => {
  const outstanding = newOutstanding();
  const [a, b] = [new AbortController(), new AbortController()];
  const requests = [a, a, a, b, a].map(({ signal }) => outstanding.open(0, signal));
  outstanding.answer(requests[0]!.ref, APPLIED);
  a.abort();
  for (const { ref } of requests.slice(1)) outstanding.answer(ref, APPLIED);
  const outcomes = await Promise.all(requests.map(async ({ answer }) => (await answer).outcome));
  expect(outcomes).toEqual(['applied', 'unknown', 'unknown', 'applied', 'unknown']);
});

test('requests share listeners, which are removed with their last request and added again for the next', () => {
  const outstanding = newOutstanding();
  const { signal } = new AbortController();
  const requests = Array.from({ length: 200 }, () => outstanding.open(0, signal));
  expect(getEventListeners(signal, 'abort')).toHaveLength(2);
  for (const { ref } of requests) outstanding.answer(ref, APPLIED);
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
  outstanding.open(0, signal);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
});
