/** Short random schedules that include log corruption and full disks, since the simulated systems lose no disks. */
import { below, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const SCHEDULES = 10_000;

test(`in ${SCHEDULES} schedules, at most one value is chosen and all nodes eventually learn it`, () => {
  let damaged = 0;
  for (let seed = 0; seed < SCHEDULES; seed++) {
    const random = seededRandom(seed);
    const draw = (count: number) => below(random, count);
    const acceptors = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, 3 + draw(3));
    const harness = new Harness(
      { fast: draw(3) > 0, acceptors },
      { retryMs: { min: 5, max: 50 }, learnIntervalMs: 20 },
    );
    const seen = new Set<string>();
    const look = () => {
      for (const value of harness.decisions) seen.add(value);
      expect(seen.size, `seed ${seed}: ${[...seen]}`).toBeLessThan(2);
    };
    let isWhole = true;
    for (let step = 0; step < 120; step++) {
      const id = acceptors[draw(acceptors.length)]!;
      const what = draw(20);
      if (what < 3) harness.propose(id, `${id} ${step}`);
      else if (what < 12 && harness.mail.length > 0) {
        const envelope = harness.mail[draw(harness.mail.length)]!;
        if (draw(6) === 0) harness.mail.push({ ...envelope });
        harness.deliver(envelope);
      } else if (what < 16) harness.flush(id);
      else if (what === 16) wake(harness, [id]);
      else if (what === 17) harness.restart(id);
      else if (what === 18) draw(2) === 0 ? harness.full.add(id) : harness.full.delete(id);
      else if (isWhole && draw(4) === 0) {
        harness.corrupt(id, 1);
        isWhole = false;
        damaged++;
      }
      look();
    }
    harness.full.clear();
    harness.propose(acceptors[0]!, 'last');
    const isUndecided = () => acceptors.some((id) => harness.state(id).saved.chosen === null);
    for (let times = 0; times < 200 && isUndecided(); times++) {
      wake(harness, acceptors);
      harness.settle();
    }
    look();
    expect(isUndecided(), `seed ${seed}`).toBe(false);
  }
  expect(damaged).toBeGreaterThan(SCHEDULES / 10);
});

/** Advances to the earliest deadline of these nodes. */
function wake(harness: Harness, ids: readonly string[]): void {
  const at = Math.min(...ids.map((id) => harness.deadline(id)));
  if (Number.isFinite(at)) harness.now = Math.max(harness.now, at);
  for (const id of ids) if (harness.deadline(id) <= harness.now) harness.wake(id);
}
