import { below, pick, seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import {
  type HistoryEvent,
  linearizable,
  operationsOf,
  register,
  sequentiallyConsistent,
  sessionGuarantees,
} from '../src/index.ts';
import { hasOrder, processOrder } from './brute-force.ts';
import { randomHistory } from './random-history.ts';

let at = 0;
const did = (process: number, f: 'read' | 'write', value: unknown, key = 'x'): HistoryEvent[] => [
  { process, type: 'invoke', f, key, value: f === 'write' ? value : undefined, time: at++ },
  { process, type: 'ok', f, key, value, time: at++ },
];

describe('sequential consistency', () => {
  test('a stale read by another process is sequentially consistent, and not linearizable', () => {
    const history = [...did(1, 'write', 1), ...did(2, 'read', null)];
    expect(sequentiallyConsistent(history, register).verdict).toBe('ok');
    expect(linearizable(history, register).verdict).toBe('illegal');
  });

  test('a process that does not see its own write is neither', () => {
    const history = [...did(1, 'write', 1), ...did(1, 'read', null)];
    expect(sequentiallyConsistent(history, register)).toMatchObject({ verdict: 'illegal', furthest: [{ f: 'write' }] });
  });

  test('is not compositional: each key can be consistent while both together are not', () => {
    const one = (process: number, mine: string, other: string) => [
      ...did(process, 'write', 1, mine),
      ...did(process, 'read', null, other),
    ];
    const history = [...one(1, 'x', 'y'), ...one(2, 'y', 'x')];
    for (const key of ['x', 'y'])
      expect(
        sequentiallyConsistent(
          history.filter((event) => event.key === key),
          register,
        ).verdict,
      ).toBe('ok');
    expect(sequentiallyConsistent(history, register).verdict).toBe('illegal');
  });

  test('an open operation may or may not take effect', () => {
    const open: HistoryEvent = { process: 1, type: 'invoke', f: 'write', key: 'x', value: 1 };
    for (const seen of [null, 1])
      expect(sequentiallyConsistent([open, ...did(2, 'read', seen)], register).verdict).toBe('ok');
  });

  test('an open operation may take effect after later operations of its process', () => {
    const before = did(1, 'write', 2);
    const late: HistoryEvent[] = [
      { process: 1, type: 'invoke', f: 'write', key: 'x', value: 1 },
      { process: 1, type: 'info', f: 'write', key: 'x' },
      ...did(1, 'read', null),
      ...did(1, 'read', 1),
    ];
    expect(linearizable(late, register).verdict).toBe('ok');
    expect(sequentiallyConsistent(late, register).verdict).toBe('ok');
    expect(sequentiallyConsistent([...before, ...late], register).verdict).toBe('illegal');
  });

  test('2,000 random histories have the verdict of the definition', { tags: 'extended' }, () => {
    const verdicts = { ok: 0, illegal: 0 };
    for (let seed = 0; seed < 2_000; seed++) {
      const history = randomHistory(seededRandom(seed), {
        processes: 3,
        operations: 6,
        draw: (r) =>
          below(r, 2) === 0
            ? { f: 'write', input: below(r, 2), output: null }
            : { f: 'read', output: pick(r, [null, 0, 1]) },
      });
      const verdict = hasOrder(register, operationsOf(history), processOrder) ? 'ok' : 'illegal';
      verdicts[verdict]++;
      expect({ seed, verdict: sequentiallyConsistent(history, register).verdict }).toEqual({ seed, verdict });
    }
    expect(Math.min(verdicts.ok, verdicts.illegal)).toBeGreaterThan(100);
  });

  test('reaching the limit returns unknown', () => {
    const history = Array.from({ length: 6 }, (_, process) => [
      ...did(process, 'write', process),
      ...did(process, 'read', 99),
    ]).flat();
    expect(sequentiallyConsistent(history, register, { steps: 10 }).verdict).toBe('unknown');
    expect(sequentiallyConsistent(history, register).verdict).toBe('illegal');
  });
});

describe('sessions', () => {
  test('reading an older version than the session wrote or read is reported', () => {
    const history = [...did(1, 'write', 5), ...did(1, 'read', 4), ...did(2, 'read', 5), ...did(2, 'read', 4)];
    expect(
      sessionGuarantees(history).map(({ guarantee, earlier, later }) => [guarantee, earlier.id, later.id]),
    ).toEqual([
      ['read-your-writes', 0, 1],
      ['monotonic-reads', 2, 3],
    ]);
  });

  test('sessions and keys are independent', () => {
    const history = [...did(1, 'write', 5), ...did(2, 'read', 4), ...did(1, 'read', 0, 'y')];
    expect(sessionGuarantees(history)).toEqual([]);
  });

  test('the caller can supply versions', () => {
    const order = ['draft', 'final'];
    const history = [...did(1, 'write', 'final'), ...did(1, 'read', 'draft')];
    const version = ({ f, input, output }: { f: string; input: unknown; output: unknown }) =>
      order.indexOf((f === 'read' ? output : input) as string);
    expect(sessionGuarantees(history)).toEqual([]);
    expect(sessionGuarantees(history, { version })).toHaveLength(1);
  });
});
