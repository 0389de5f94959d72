/** Dueling proposers on links with equal latency. */
import { expect, test } from 'vitest';
import { Hand } from '../harness.js';

const LATENCY_MS = 30;
/**
 * The minimum retry delay. The second proposer starts half of it later, so each `prepare` arrives before the other's
 * `accept`.
 */
const RETRY_MS = 100;

/** Returns the number of ballots until a decision, or `null` if 200 are not enough. */
function duel(retryMs: { min: number; max: number }): number | null {
  const hand = new Hand({ proposers: ['p', 'q'], learners: ['p'] }, { retryMs, learnIntervalMs: 86_400_000 });
  const due: { at: number; run: () => void }[] = [];
  const onTheWay = new Set<unknown>();
  hand.propose('p', 'a');
  due.push({ at: RETRY_MS / 2, run: () => hand.propose('q', 'b') });
  let ballots = 0;
  while (ballots < 200) {
    for (const id of ['n1', 'n2', 'n3', 'p', 'q']) hand.flush(id);
    for (const letter of hand.mail.filter((each) => !onTheWay.has(each))) {
      onTheWay.add(letter);
      due.push({ at: hand.now + LATENCY_MS, run: () => hand.deliverOne(letter) });
    }
    if (hand.decisions.length > 0) return ballots;
    const wake = (id: string) => () => {
      ballots++;
      hand.wake(id);
    };
    const wakes = ['p', 'q'].map((id) => ({ at: hand.deadline(id), run: wake(id) }));
    const next = [...due, ...wakes].reduce((least, each) => (each.at < least.at ? each : least));
    if (due.includes(next)) due.splice(due.indexOf(next), 1);
    hand.now = Math.max(hand.now, next.at);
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
