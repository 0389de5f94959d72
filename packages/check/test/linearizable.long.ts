import { below, pick, seededRandom, split } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { casRegister, type HistoryEvent, linearizable, operationsOf, queue } from '../src/index.ts';
import { hasOrder } from './brute-force.ts';
import { randomHistory } from './random-history.ts';

const HISTORIES = 10_000 * Number(process.env['DSYS_SCALE'] ?? 1);

describe('against the definition', () => {
  test(`${HISTORIES} random histories of a register with cas have the same verdict`, () => {
    let legal = 0;
    for (let seed = 0; seed < HISTORIES; seed++) {
      const random = split(seededRandom(seed), 'long');
      const history = randomHistory(random, {
        processes: 4,
        operations: 7,
        draw: (r) =>
          pick(r, [
            { f: 'write', input: below(r, 3), output: null },
            { f: 'read', output: pick(r, [null, 0, 1, 2]) },
            { f: 'cas', input: [below(r, 3), below(r, 3)], output: true },
          ]),
      });
      const expected = hasOrder(casRegister, operationsOf(history));
      if (expected) legal++;
      expect({ seed, verdict: linearizable(history, casRegister).verdict }).toEqual({
        seed,
        verdict: expected ? 'ok' : 'illegal',
      });
    }
    expect(legal).toBeGreaterThan(HISTORIES / 50);
    expect(legal).toBeLessThan(HISTORIES * 0.98);
  }, 600_000);
});

describe('a search that reaches its limit', () => {
  test('uses only tens of bytes per visited position', () => {
    const all = Array.from({ length: 12 }, (_, process) => process);
    const history: HistoryEvent[] = [
      ...all.map((process) => ({ process, type: 'invoke' as const, f: 'enqueue', value: `${process}`.repeat(20) })),
      ...all.map((process) => ({ process, type: 'ok' as const, f: 'enqueue' })),
      { process: 0, type: 'invoke', f: 'dequeue' },
      { process: 0, type: 'ok', f: 'dequeue', value: 'never' },
    ];
    const before = process.memoryUsage().heapUsed;
    expect(linearizable(history, queue, { steps: 1_000_000 }).verdict).toBe('unknown');
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(200_000_000);
  }, 60_000);
});
