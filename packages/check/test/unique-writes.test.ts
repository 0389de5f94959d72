/**
 * Registers with distinct writes are decided by sorting. The verdict must match the definition, and the returned order
 * must be a valid linearization.
 */
import { below, chance, seededRandom, split } from '@dsys/core';
import { expect, test } from 'vitest';
import { ILLEGAL, linearizable, operationsOf, register } from '../src/index.ts';
import { hasOrder } from './brute-force.ts';
import { randomHistory } from './random-history.ts';

/** Each write has a distinct value. A read returns any of these values or the initial value. */
function uniqueWrites(random, shape) {
  let written = 0;
  const draw = (from) =>
    chance(from, 0.45)
      ? { f: 'write', input: ++written, output: null }
      : { f: 'read', output: below(from, written + 2) || null };
  return randomHistory(random, { ...shape, draw });
}

test('2,000 histories get the verdict of brute force, and an order that keeps real time', { tags: 'extended' }, () => {
  const counts = { ok: 0, illegal: 0 };
  for (let seed = 0; seed < 2000; seed++) {
    const history = uniqueWrites(split(seededRandom(seed), 'unique'), { processes: 3, operations: 7 });
    const operations = operationsOf(history);
    const found = linearizable(history, register);
    expect({ seed, verdict: found.verdict }).toEqual({
      seed,
      verdict: hasOrder(register, operations) ? 'ok' : 'illegal',
    });
    counts[found.verdict]++;
    if (found.verdict === 'illegal') {
      expect(hasOrder(register, found.witness.operations), `seed ${seed}`).toBe(false);
      continue;
    }
    const order = found.order.get('') ?? [];
    expect(order, `seed ${seed}`).toEqual(expect.arrayContaining(operations.filter(({ end }) => end !== Infinity)));
    expect(order.reduce(register.step, null), `seed ${seed}`).not.toBe(ILLEGAL);
    for (const [i, one] of order.entries())
      for (const later of order.slice(i + 1)) expect(later.end < one.start, `seed ${seed}`).toBe(false);
  }
  expect(counts.ok).toBeGreaterThan(200);
  expect(counts.illegal).toBeGreaterThan(200);
});

/** Twenty clients use one register. Each operation completes only after all other clients have invoked theirs. */
function honest(operations, { stale = -1 } = {}) {
  const events = [];
  let state = null;
  let before = null;
  for (let at = 0; at < operations; at += 20) {
    for (let process = 0; process < 20; process++)
      events.push({
        process,
        type: 'invoke',
        f: process % 2 ? 'write' : 'read',
        value: process % 2 ? at + process : null,
      });
    for (let process = 0; process < 20; process++) {
      const value = process === 0 && at === stale ? before : state;
      events.push({ process, type: 'ok', f: process % 2 ? 'write' : 'read', value: process % 2 ? null : value });
      if (process === 1) before = state;
      if (process % 2) state = at + process;
    }
  }
  return events;
}

test('20 clients of one key are decided in as many steps as there are operations', () => {
  expect(linearizable(honest(20_000), register)).toMatchObject({ verdict: 'ok', steps: 20_000 });
});

test('one stale read among 20,000 operations is found, with a small witness', () => {
  const found = linearizable(honest(20_000, { stale: 10_000 }), register);
  expect(found).toMatchObject({ verdict: 'illegal', witness: { isMinimal: true } });
  expect(found.verdict === 'illegal' && found.witness.operations.length).toBeLessThanOrEqual(4);
});
