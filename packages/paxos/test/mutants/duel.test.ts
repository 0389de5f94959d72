/** Two proposers whose ballots always meet, on links that all take as long. */
import { expect, test } from 'vitest';
import { Hand } from '../harness.js';

const LATENCY_MS = 30;
/** Both wait for at least so long, and the second begins half of it later: each prepare comes before the other's votes. */
const RETRY_MS = 100;

/** How many ballots it takes until something is decided; null where none of 200 is enough. */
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

test('P19: duelling proposers decide, since they wait random times that grow', () => {
  expect(duel({ min: RETRY_MS, max: 5_000 })).toBeLessThan(20);
});

test('P19: with waits that are all the same they refuse each other for ever', () => {
  expect(duel({ min: RETRY_MS, max: RETRY_MS })).toBeNull();
});
