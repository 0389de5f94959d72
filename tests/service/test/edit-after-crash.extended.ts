/** After a crash of all members, they start with an edit and then with the previous code, in orders that a seed chooses. */
import { chance, pick, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { crashingCluster, EDITED } from './edit-after-crash.ts';
import { PROTOCOL_NAMES } from './scenario.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['DSYS_SEEDS'] ?? 8) }, (_, i) => FIRST_SEED + i);

test.each(SEEDS)(
  'no member serves the edit, and all serve after its revert (DSYS_SEED=%i DSYS_SEEDS=1)',
  async (seed) => {
    const random = seededRandom(seed);
    const ids = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, pick(random, [3, 3, 5]));
    const s = await crashingCluster(pick(random, PROTOCOL_NAMES), ids);
    const steps: string[] = [];

    function inRandomOrder(): string[] {
      const order: string[] = [];
      while (order.length < ids.length)
        order.push(
          pick(
            random,
            ids.filter((id) => !order.includes(id)),
          ),
        );
      return order;
    }

    const calls = pick(random, [1, 1, 2, 6]);
    for (let i = 0; i < calls; i++) {
      await s.advance(pick(random, [0, 0, 120]));
      await s.run(s.member(pick(random, [s.leader(), ...ids])).call.add(1));
    }
    await s.crash();

    async function watch(ms: number): Promise<void> {
      steps.push(`${ms} ms`);
      for (let passed = 0; passed < ms; passed += 20) {
        await s.advance(20);
        const wrong = s.outcomes().filter((outcome) => Number.isInteger(outcome) && outcome !== calls);
        if (wrong.length > 0) expect.fail(`${s.outcomes()} instead of ${calls}, after ${steps.join(', ')}`);
      }
    }

    if (chance(random, 0.8)) {
      for (const id of inRandomOrder()) {
        steps.push(`edit ${id}`);
        await s.restart([id], EDITED);
        await watch(pick(random, [0, 0, 40, 300, 2_000]));
      }
      await watch(pick(random, [100, 3_000, 14_000]));
    }

    // A member that is down leaves the others without a majority for either version.
    if (chance(random, 0.3)) {
      const id = pick(random, ids);
      steps.push(`stop ${id}`);
      await s.crash([id]);
    }

    for (const id of inRandomOrder()) {
      steps.push(`revert ${id}`);
      await s.crash([id]);
      await watch(pick(random, [0, 0, 300, 4_000]));
      await s.restart([id]);
      await watch(pick(random, [0, 40, 300, 4_000]));
    }

    for (let i = 0; i < 40 && !s.outcomes().every(Number.isInteger); i++) await watch(500);
    expect(s.outcomes(), steps.join(', ').replaceAll(', 500 ms', '')).toEqual(ids.map(() => calls));
  },
);
