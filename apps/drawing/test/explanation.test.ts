import { casRegister, type HistoryEvent, keyValue, linearizable, type Model, queue } from '@dsys/check';
import { expect, test } from 'vitest';
import { placeOfEvent, verdictSentence } from '../src/index.ts';
import { event } from './history.ts';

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
  [
    'a cas from a value that the register never had',
    [write(1), call('cas', [9, 2], true)],
    'No order of the operations explains the result of “cas 9⇒2” of process 1 (line 3).',
  ],
  [
    'a text that appends cannot make',
    [call('append', 'a'), call('append', 'b'), read('c')],
    'No order of the operations explains the result of “read → c” of process 1 (line 6).',
    keyValue,
  ],
])('%s is not blamed on the initial state', (_, operations, sentence, model) => {
  expect(explain(operations, model)).toBe(sentence);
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
