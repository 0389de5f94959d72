import { casRegister, type HistoryEvent, keyValue, linearizable, type Model, queue, set } from '@dsys/check';
import { expect, test } from 'vitest';
import { counterexampleOf, legendOf, pictureOf, placeOfEvent, verdictSentence } from '../src/index.ts';
import { drawn, event, pictured } from './history.ts';

const call = (f: string, input: unknown, output?: unknown, type: HistoryEvent['type'] = 'ok'): HistoryEvent[] => [
  event(1, 'invoke', f, input),
  event(1, type, f, output),
];
const write = (value: unknown, type?: HistoryEvent['type']): HistoryEvent[] => call('write', value, value, type);
const read = (value: unknown): HistoryEvent[] => call('read', null, value);

function explain(operations: HistoryEvent[][], model: Model<unknown> = casRegister): string {
  const history = operations.flat().map((each, i) => ({ ...each, line: i + 1 }));
  return verdictSentence(linearizable(history, model), { history, model });
}

test.each<[string, HistoryEvent[][], string, Model<unknown>?]>([
  [
    'a value that nobody wrote',
    [write(1), write(2), read(99)],
    'No operation wrote 99, but “read → 99” of process 1 (line 6) returned it.',
  ],
  [
    'the value of a failed write',
    [write(1), write(2, 'fail'), read(2)],
    'No successful operation wrote 2, but “read → 2” of process 1 (line 6) returned it. “write 2” of process 1 (line 3) failed.',
  ],
  [
    'the value of a refused cas',
    [write(1), call('cas', [5, 2], false), read(2)],
    'No successful operation wrote 2, but “read → 2” of process 1 (line 6) returned it. “cas 5⇒2 → false” of process 1 (line 3) failed.',
  ],
  [
    'a value that is written only later',
    [write(1), read(2), write(2)],
    '“read → 2” of process 1 (line 4) ended before any successful operation wrote 2. “write 2” of process 1 (line 5) began only later.',
  ],
  [
    'a value that only another key had',
    [write(1).map((each) => ({ ...each, key: 'x' })), read(1).map((each) => ({ ...each, key: 'y' }))],
    'No operation wrote 1 to y, but “read → 1” of process 1 (line 4) returned it.',
  ],
  [
    'an item that nobody enqueued',
    [call('enqueue', 1), call('dequeue', null, 7)],
    'No operation wrote 7, but “dequeue → 7” of process 1 (line 4) returned it.',
    queue as Model<unknown>,
  ],
])('%s is not blamed on the initial state', (_, operations, sentence, model) => {
  expect(explain(operations, model)).toBe(sentence);
});

const appends = ['a', 'b', 'c'].map((value) => call('append', value));
const enqueues = [1, 2].map((value) => call('enqueue', value));
const dequeue = (value: unknown): HistoryEvent[] => call('dequeue', null, value);

test.each<[string, Model<unknown>, HistoryEvent[][], string[]]>([
  ['a lost last append', keyValue, [...appends, read('ab')], ['null', 'a', 'ab', 'abc']],
  ['a lost middle append', keyValue, [...appends, read('ac')], ['null', 'a', 'ab', 'abc']],
  ['a repeated item', queue, [...enqueues, dequeue(1), dequeue(1)], ['empty', '[1]', '[1,2]', '[2]']],
  ['a skipped item', queue, [...enqueues, dequeue(2)], ['empty', '[1]', '[1,2]']],
  ['a stale read', casRegister, [...[1, 2, 3, 4].map((n) => write(n)), read(3)], ['null', '1', '2', '3', '4']],
  ['a cas from another value', casRegister, [write(1), call('cas', [9, 2], true)], ['null', '1']],
  ['a lost member', set, [call('add', 1), call('add', 'a'), call('contains', 1, false)], ['{}', '{1}', '{"a",1}']],
])('%s is explained with the states of the whole history', (_, model, operations, states) => {
  const [row] = drawn(operations.flat(), model).copies;
  expect([row.initial, ...row.states.map(({ text }) => text)]).toEqual(states);
  expect(explain(operations, model)).toContain(`, the state is ${states.at(-1)}. `);
});

test('a legend explains grey operations, if there are any', () => {
  expect(legendOf(drawn([write(1), write(2), write(3), read(2)].flat(), casRegister))).toContain('grey');
  expect(legendOf(drawn([write(1), read(null)].flat(), casRegister))).toBeNull();
});

test('a picture of part of a history marks the states that last only until an omitted operation', () => {
  const writes = Array.from({ length: 20 }, (_, i) => write(i + 1));
  const whole = pictured([...writes, read(5)].flat(), casRegister);
  const ids = counterexampleOf(whole.verdict.witness, whole).map(({ id }) => id);
  const [row] = pictureOf({
    ...whole,
    placed: whole.placed.filter(({ operation }) => ids.includes(operation.id)),
  }).copies;
  expect([row.initial, ...row.states.map(({ text }) => text)]).toEqual(['null …', '5', '6 …', '20']);
  expect(verdictSentence(whole.verdict, whole)).toMatch(/^After 19 other operations and “write 20”, the state is 20\./);
});

test('no state is shown for a contradiction that follows another one', () => {
  const history = [write(1), read(null), write(2), write(3), read(2)].flat();
  const whole = pictured(history, casRegister);
  const [, , second, third, stale] = whole.placed.map(({ operation }) => operation);
  const witness = { key: '', operations: [second, third, stale], prefix: [second, third], refused: [stale] };
  const verdict = { ...whole.verdict, witness };
  expect(verdictSentence(verdict, whole)).toBe(
    'No order of the operations explains the result of “read → 2” of process 1 together with “write 2” and “write 3”.',
  );
  expect(pictureOf({ ...whole, verdict }).copies).toEqual([]);
});

test('the initial state is blamed if nothing can have changed it', () => {
  expect(explain([call('cas', [9, 2], true), write(1)])).toMatch(/^Initially, the state is null\. The result of “cas/);
});

test.each([
  ['succeeded', write(1)],
  ['timed out', write(1, 'info')],
  ['was a cas', call('cas', [null, 1], true)],
])('a stale value whose write %s is not called unwritten', (_, first) => {
  expect(explain([first, read(1), write(2), read(2), read(1)])).toMatch(/^After .*“read → 1” of process 1 \(line 10\)/);
});

test('a history without a successful operation is not called empty', () => {
  expect(explain([])).toBe('The history has no operations.');
  for (const type of ['info', 'fail'] as const) {
    expect(explain([write(1, type)])).toBe(
      'No operation is known to have succeeded, so there is no result to explain.',
    );
  }
});

test('a place counts the events of a line that has several', () => {
  const history = [1, 2, 2].map((line) => ({ ...event(1, 'invoke', 'read'), line }));
  expect(history.map((_, i) => placeOfEvent(history, i))).toEqual(['line 1', 'line 2, event 1', 'line 2, event 2']);
});
