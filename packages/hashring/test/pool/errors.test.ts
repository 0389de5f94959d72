import { describe, expect, test } from 'vitest';
import { isTimeout } from '../../src/pool/connection-errors.ts';
import { describeError } from '../../src/pool/errors.ts';
import { isConnectionError, openPool, PoolError } from '../../src/pool/index.ts';
import { type ErrorKind, RECORDED_ERRORS } from './recorded-errors.ts';

const reset = Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
const timeout = new Error('Command timed out');
const wrapped = (error: unknown, times = 1): unknown =>
  times === 0 ? error : new TypeError('fetch failed', { cause: wrapped(error, times - 1) });
// biome-ignore lint/suspicious/useErrorMessage: Node.js reports the failures of a host's addresses without one
const aggregate = (...errors: unknown[]) => new AggregateError(errors);
const cyclic = new Error('again');
cyclic.cause = cyclic;

function expectKind(_: string, kind: ErrorKind, error: unknown): void {
  expect([isConnectionError(error), isTimeout(error)]).toEqual([kind !== 'application', kind === 'timeout']);
}

describe.each(Object.entries(RECORDED_ERRORS))('%s', (_, rows) => {
  test.each(rows)('%s counts as: %s', expectKind);
});

test.each<[string, ErrorKind, unknown]>([
  ['a timeout behind four causes', 'timeout', wrapped(timeout, 4)],
  ['a timeout behind five causes', 'application', wrapped(timeout, 5)],
  ['a cycle of causes', 'application', cyclic],
  ['an aggregate of timeouts', 'timeout', aggregate(timeout, timeout)],
  ['an aggregate of a timeout and a reset', 'failure', aggregate(timeout, reset)],
  ['an aggregate of a reset and a bug', 'application', aggregate(reset, new TypeError('bug'))],
  ['an empty aggregate', 'application', aggregate()],
  ['an aggregate that a reset caused', 'failure', Object.assign(aggregate(cyclic), { cause: reset })],
  ["a second pool's refusal", 'application', new PoolError('node-down', 'ejected', reset)],
  ["a second pool's timeout, as a cause", 'application', wrapped(new PoolError('timeout', 'late', timeout))],
  ['a numeric code that looks like an SQLSTATE', 'application', { code: 53300 }],
  ['a thrown string', 'application', 'ECONNRESET'],
  ['null', 'application', null],
])('%s counts as: %s', expectKind);

test("a pool's own timeout is a timeout, but no connection error", () => {
  const error = new PoolError('timeout', 'late');
  expect([isTimeout(error), isConnectionError(error)]).toEqual([true, false]);
});

test.each<[unknown, string]>([
  [wrapped(reset, 2), 'TypeError: fetch failed: read ECONNRESET'],
  [aggregate(reset, timeout), 'AggregateError: read ECONNRESET: Command timed out'],
  [aggregate(...'123456789'), 'AggregateError: 1: 2: 3: 4: 5: 6: 7'],
  [new PoolError('node-down', `ejected (${reset})`, reset), 'PoolError: ejected (Error: read ECONNRESET)'],
  [cyclic, 'Error: again'],
  [{ message: 'not an Error' }, 'not an Error'],
  [null, 'null'],
  [Object.create(null), 'a value that cannot be converted to a string'],
])('error %# is described with each of its causes once', (error, text) => {
  expect(describeError(error)).toBe(text);
});

test("a node's lastError includes the cause", async () => {
  const pool = openPool({ nodes: ['a'], open: String, clock: { wakeAfter: () => () => undefined } });
  await expect(pool.run('key', () => Promise.reject(wrapped(reset)))).rejects.toThrow('fetch failed');
  expect(pool.status().nodes[0]!.lastError).toBe('TypeError: fetch failed: read ECONNRESET');
  await pool.close();
});
