import { seededRandom, unit } from '@dsys/codec/random';
import { expect, test } from 'vitest';
import { Budget } from '../src/budget.ts';
import {
  idempotencyWorkload,
  listAppendWorkload,
  lockWorkload,
  queueWorkload,
  type RecordedEvent,
  setWorkload,
} from '../src/index.ts';
import type { Sample } from '../src/report/summary.ts';
import { requireSuccess, toIntegers } from '../src/workloads/results.ts';

const unused = async (): Promise<null> => null;

/** Parses events such as `1 invoke add 7`, which are one millisecond apart. `1 add 7` is an invocation and its `ok`. */
function historyOf(text: string): RecordedEvent[] {
  const events = text.split('; ').flatMap((line) => {
    const [, process, type, f, value = 'null'] = /^(\d) (?:(invoke|ok|fail|info) )?(\w+) ?(.+)?$/.exec(line)!;
    return (type ? [type] : ['invoke', 'ok']).map((each) => ({ process, type: each, f, value: JSON.parse(value) }));
  });
  return events.map((event, time) => ({ ...event, time }) as RecordedEvent);
}

test.each([
  ['1 read []; 1 add 7; 1 read [7]', []],
  ['1 add 7; 1 read []', ['lost-write']],
  ['1 add 7; 1 read []; 1 add 8', ['lost-write']],
  ['1 add 7; 1 read [7,7]', ['duplicate-element']],
  ['1 add 7; 1 read []; 2 read [7]', ['lost-write']],
  ['1 add 7; 1 read []; 1 read [7]', []],
  ['1 read [7]', ['unknown-element']],
  ['1 invoke add 7; 1 fail add; 1 read [7]', ['unknown-element']],
  ['1 invoke add 7; 1 info add; 1 read [7]', []],
  ['1 invoke add 7; 1 info add; 1 read []', []],
  ['1 read []; 1 add 7; 1 invoke read; 1 info read', []],
  ['1 invoke read; 1 info read', []],
])('the set history "%s" has the anomalies %j', (text, names) => {
  const { anomalies } = setWorkload({ add: unused, read: unused }).check(historyOf(text));
  expect(anomalies.map(({ name }) => name)).toEqual(names);
});

test.each([
  ['1 acquire; 1 release; 2 acquire', 99, 0],
  ['1 acquire; 1 invoke release; 2 acquire; 1 info release', 99, 0],
  ['1 acquire; 2 invoke acquire; 2 fail acquire; 2 invoke acquire; 2 info acquire', 99, 0],
  ['1 acquire; 1 invoke release; 2 acquire; 1 ok release; 3 acquire', 99, 1],
  ['1 acquire; 2 acquire', 4, 1],
  ['1 acquire; 2 acquire', 3, 0],
  ['1 invoke acquire; 2 acquire; 1 ok acquire', 4, 1],
  ['1 invoke acquire; 2 acquire; 1 ok acquire', 3, 0],
])('the lock history "%s" with a TTL of %i ms has %i anomalies', (text, ttlMs, count) => {
  expect(lockWorkload({ acquire: unused, release: unused, ttlMs }).check(historyOf(text)).anomalies).toHaveLength(
    count,
  );
});

test.each([
  ['1 read []; 2 read []', 'the final read lacks 1 of 1 acknowledged elements', 2],
  ['1 read [7]; 2 read []', 'the final read through client 2 lacks 1 of 1 acknowledged elements', 1],
])('the final reads "%s" are reported as "%s"', (reads, title, missingWrites) => {
  const history = historyOf(`1 add 7; 1 invoke add 8; 1 info add; ${reads}`);
  expect(setWorkload({ add: unused, read: unused }).check(history)).toMatchObject({
    anomalies: [{ title }],
    missingWrites,
  });
});

test.each([
  ['[7,7]', false, ['duplicate-job']],
  ['[7,7]', true, []],
  ['[]', true, ['lost-write']],
])('a job with the effects %s and allowDuplicates: %s has the anomalies %j', (effects, allowDuplicates, names) => {
  const workload = queueWorkload({ enqueue: unused, pending: unused, read: unused, allowDuplicates });
  expect(workload.check(historyOf(`1 enqueue 7; 1 read ${effects}`)).anomalies.map(({ name }) => name)).toEqual(names);
});

test.each([
  ['1 send 7; 2 send 7; 1 send 8; 1 read [7,8]', [], 1],
  ['1 send 7; 2 send 7; 1 read [7,7]', ['duplicate-request'], 1],
  ['1 invoke send 7; 1 info send; 2 send 7; 1 read []', ['lost-write'], 0],
  ['2 send 7; 1 invoke send 7; 1 info send; 1 read []', ['lost-write'], 0],
  ['1 send 7; 2 invoke send 7; 2 ok send 8; 1 read [7]', ['inconsistent-response'], 1],
  ['1 send 7; 2 invoke send 7; 2 ok send; 1 read [7]', [], 1],
  ['1 invoke read; 1 ok read []; 1 send 7; 1 invoke read; 1 ok read [7]', [], 0],
])('the idempotency history "%s" has the anomalies %j', (text, names, repeats) => {
  const { anomalies, successes } = idempotencyWorkload({ send: unused, read: unused }).check(historyOf(text));
  expect(anomalies.map(({ name }) => name)).toEqual(names);
  expect(successes['repeated requests']).toBe(repeats);
});

test.each([
  [99, false],
  [Number.POSITIVE_INFINITY, true],
])('with a TTL of %d ms, two holders suggest setting ttlMs: %s', (ttlMs, isSuggested) => {
  const { anomalies } = lockWorkload({ acquire: unused, release: unused, ttlMs }).check(
    historyOf('1 acquire; 2 acquire'),
  );
  expect(anomalies[0]!.explanation.join().includes('set ttlMs')).toBe(isSuggested);
});

const APPEND = 'txn [["append",0,7]]';
const EMPTY_READ = 'txn [["r",0,[]]]';

test.each([
  ['is missing from the final read', `1 ${APPEND}; 2 ${EMPTY_READ}`, ['lost-write']],
  ['was read and is then missing', `1 ${APPEND}; 2 txn [["r",0,[7]]]; 2 ${EMPTY_READ}`, ['lost-write']],
  ['is missing only from an earlier read', `1 ${APPEND}; 2 ${EMPTY_READ}; 2 txn [["r",0,[7]]]`, []],
  ['is missing for one client', `1 ${APPEND}; 1 ${EMPTY_READ}; 2 txn [["r",0,[7]]]`, ['lost-write']],
  ['has no final read', `1 ${APPEND}; 2 ${EMPTY_READ}; 2 txn [["append",1,1]]`, []],
  ['timed out and is missing', `1 invoke ${APPEND}; 1 info ${APPEND}; 2 ${EMPTY_READ}`, []],
])('an append that %s gets the right verdict', (_, text, names) => {
  const { anomalies } = listAppendWorkload({ transact: async () => [] }).check(historyOf(text));
  expect(anomalies.map(({ name }) => name)).toEqual(names);
});

test('a read may return integers as text or bytes, but nothing else', () => {
  expect(toIntegers(new Set([1, '2', 3n, Buffer.from('4')]))).toEqual([1, 2, 3, 4]);
  expect([toIntegers(null), toIntegers(undefined)]).toEqual([[], []]);
  for (const wrong of ['12', {}, [''], [null], [{}]]) expect(() => toIntegers(wrong)).toThrow('must be');
});

test('an HTTP error is not an acknowledgement', async () => {
  await expect(requireSuccess(new Response('busy', { status: 503 }))).rejects.toMatchObject({ status: 503 });
  const consumed = new Response('done');
  await consumed.text();
  for (const result of [consumed, { ok: true }, new Blob([]), null])
    await expect(requireSuccess(result)).resolves.toBeUndefined();
});

const sample = (isOk: boolean, latencyMs = 1): Sample => ({ time: 0, latencyMs, outcome: isOk ? 'ok' : 'fail' });

test('only errors and slowdowns that the control does not share spend the budget', () => {
  const budget = new Budget(1, 100);
  budget.add(sample(false), sample(false));
  budget.add(sample(true, 900), sample(true, 1000));
  budget.add(sample(true), sample(false));
  expect(budget.isSpent).toBe(false);
  budget.add(sample(true, 900), sample(true, 1001));
  expect(budget.isSpent).toBe(true);
});

test('if 10% of the control fails, an equal instance does not spend the budget, and one with 30% does', () => {
  const isSpent = (seed: number, errorRate: number): boolean => {
    const [random, budget] = [seededRandom(seed), new Budget(10, 500)];
    for (let i = 0; i < 2000 && !budget.isSpent; i++)
      budget.add(sample(unit(random) >= 0.1), sample(unit(random) >= errorRate));
    return budget.isSpent;
  };
  const seeds = Array.from({ length: 100 }, (_, seed) => seed);
  expect(seeds.filter((seed) => isSpent(seed, 0.1))).toEqual([]);
  expect(seeds.filter((seed) => !isSpent(seed, 0.3))).toEqual([]);
});
