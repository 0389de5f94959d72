/** Dueling proposers on links with equal latency. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

const LATENCY_MS = 30;
/**
 * The minimum retry delay. The second proposer starts half of it later, so each `prepare` arrives before the other's
 * `accept`.
 */
const RETRY_MS = 100;

/** Returns the number of ballots until a decision, or `null` if 200 are not enough. */
function duel(retryMs: { min: number; max: number }): number | null {
  const harness = new Harness({ proposers: ['p', 'q'], learners: ['p'] }, { retryMs, learnIntervalMs: 86_400_000 });
  const due: { at: number; run: () => void }[] = [];
  const onTheWay = new Set<unknown>();
  harness.propose('p', 'a');
  due.push({ at: RETRY_MS / 2, run: () => harness.propose('q', 'b') });
  let ballots = 0;
  while (ballots < 200) {
    for (const id of ['n1', 'n2', 'n3', 'p', 'q']) harness.flush(id);
    for (const envelope of harness.mail.filter((each) => !onTheWay.has(each))) {
      onTheWay.add(envelope);
      due.push({ at: harness.now + LATENCY_MS, run: () => harness.deliver(envelope) });
    }
    if (harness.decisions.length > 0) return ballots;
    const wake = (id: string) => () => {
      ballots++;
      harness.wake(id);
    };
    const wakes = ['p', 'q'].map((id) => ({ at: harness.deadline(id), run: wake(id) }));
    const next = [...due, ...wakes].reduce((least, each) => (each.at < least.at ? each : least));
    if (due.includes(next)) due.splice(due.indexOf(next), 1);
    harness.now = Math.max(harness.now, next.at);
    next.run();
  }
  return null;
}

test('P19: dueling proposers reach a decision with randomized exponential backoff', () => {
  expect(duel({ min: RETRY_MS, max: 5_000 })).toBeLessThan(20);
});

test('P19: with a fixed retry delay, dueling proposers livelock', () => {
  expect(duel({ min: RETRY_MS, max: RETRY_MS })).toBeNull();
});
