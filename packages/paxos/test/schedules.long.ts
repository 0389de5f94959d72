/** Short random schedules that include log corruption and full disks, since the simulated systems lose no disks. */
import { below, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const SCHEDULES = 10_000;

test(`in ${SCHEDULES} schedules, at most one value is chosen and all nodes eventually learn it`, () => {
  let damaged = 0;
  for (let seed = 0; seed < SCHEDULES; seed++) {
    const random = seededRandom(seed);
    const draw = (count: number) => below(random, count);
    const acceptors = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, 3 + draw(3));
    const hand = new Hand({ fast: draw(3) > 0, acceptors }, { retryMs: { min: 5, max: 50 }, learnIntervalMs: 20 });
    const seen = new Set<string>();
    const look = () => {
      for (const value of hand.decisions) seen.add(value);
      expect(seen.size, `seed ${seed}: ${[...seen]}`).toBeLessThan(2);
    };
    let isWhole = true;
    for (let step = 0; step < 120; step++) {
      const id = acceptors[draw(acceptors.length)]!;
      const what = draw(20);
      if (what < 3) hand.propose(id, `${id} ${step}`);
      else if (what < 12 && hand.mail.length > 0) {
        const letter = hand.mail[draw(hand.mail.length)]!;
        if (draw(6) === 0) hand.mail.push({ ...letter });
        hand.deliverOne(letter);
      } else if (what < 16) hand.flush(id);
      else if (what === 16) wake(hand, [id]);
      else if (what === 17) hand.restart(id);
      else if (what === 18) draw(2) === 0 ? hand.full.add(id) : hand.full.delete(id);
      else if (isWhole && draw(4) === 0) {
        hand.damage(id);
        isWhole = false;
        damaged++;
      }
      look();
    }
    hand.full.clear();
    hand.propose(acceptors[0]!, 'last');
    const isUndecided = () => acceptors.some((id) => hand.state(id).saved.chosen === null);
    for (let times = 0; times < 200 && isUndecided(); times++) {
      wake(hand, acceptors);
      hand.settle();
    }
    look();
    expect(isUndecided(), `seed ${seed}`).toBe(false);
  }
  expect(damaged).toBeGreaterThan(SCHEDULES / 10);
});

/** Advances to the earliest deadline of these nodes. */
function wake(hand: Hand, ids: readonly string[]): void {
  const at = Math.min(...ids.map((id) => hand.deadline(id)));
  if (Number.isFinite(at)) hand.now = Math.max(hand.now, at);
  for (const id of ids) if (hand.deadline(id) <= hand.now) hand.wake(id);
}
