import { linearizable, operationsOf, parseHistory } from '@dsys/check';
import { describe, expect, test } from 'vitest';
import { testOf } from '../demos/check/code.ts';
import { type Action, checkDemo } from '../demos/check/demo.ts';
import { EXAMPLES } from '../demos/check/examples.ts';
import { importHistory, type JudgedHistory } from '../demos/check/import.ts';
import { kindOf } from '../demos/check/models.ts';
import { ndjsonOf, type Packed, packed } from '../demos/check/operation.ts';
import { checkBoard, lines, timeLineOf } from '../demos/check/results.ts';
import { emptyHistory, record } from '../demos/kit/history.ts';
import { digestOf, Replay } from '../demos/kit/replay.ts';
import { decodeRun, encodeRun } from '../demos/kit/run.ts';

/** Runs the check to its end. */
function checked(...args: Parameters<typeof importHistory>) {
  const checking = importHistory(...args);
  for (;;) {
    const { done, value } = checking.next();
    if (done) return value;
  }
}

function play(...actions: Action[]) {
  const history = actions.reduce(record<Action>, emptyHistory<Action>());
  const replay = new Replay(checkDemo, {});
  return { history, replay, state: replay.stateAt(history), said: replay.narrationAt(history) };
}

const reached = (...actions: Action[]): string[] => {
  const { replay, history } = play(...actions);
  return [...replay.reached(history).keys()].map(({ id }) => id);
};

const load = (example: string): Action => ({ type: 'load', example });

/** The operation of this number in what was loaded, with these fields. */
function change(example: string, id: number, fields: object): Action {
  const was = play(load(example)).state.drawn.find((each) => each.id === id)!;
  return { type: 'change', id, operation: packed({ ...was, ...fields }) };
}

const verdictsOf = (example: string): (boolean | null)[] =>
  lines(checkBoard(play(load(example)).state)).map(({ holds }) => holds);

describe('check a history', () => {
  test('the examples match their descriptions', () => {
    expect(Object.fromEntries(EXAMPLES.map(({ id }) => [id, verdictsOf(id)]))).toEqual({
      overlap: [true, true, true, true],
      stale: [false, false, true, false],
      sequential: [false, true, true, true],
      'lost-update': [false, false, null, null],
      open: [true, true, true, true],
      keys: [false, true, true, true],
      twice: [false, false, null, null],
      holders: [false, true, null, null],
    });
  });

  test('any single-copy history satisfies the session guarantees, even if smaller numbers are written later', () => {
    const smaller = (read: number): Action => ({
      type: 'bring',
      kind: 'register',
      operations: [
        [0, 'write', null, 2, null, 'ok', 1, 3],
        [0, 'write', null, 1, null, 'ok', 5, 7],
        [0, 'read', null, null, read, 'ok', 9, 11],
      ],
    });
    expect(lines(checkBoard(play(smaller(1)).state)).map(({ holds }) => holds)).toEqual([true, true, true, true]);
    expect(lines(checkBoard(play(smaller(2)).state)).map(({ holds }) => holds)).toEqual([false, false, null, null]);
  });

  test('moving one edge makes the late read legal', () => {
    expect(reached(load('sequential'), change('sequential', 1, { start: 7 }))).toEqual(['edge']);
    expect(reached(load('sequential'), change('sequential', 1, { start: 7, end: 9 }))).toEqual([]);
  });

  test('another answer breaks what was right', () => {
    expect(reached(change('overlap', 2, { output: 3 }))).toEqual(['break']);
  });

  test('a write that was read must have happened, answered or not', () => {
    expect(() => play(change('overlap', 0, { answer: 'info' }))).toThrow('Client 1 is still waiting');
    const alone = change('sequential', 0, { answer: 'info' });
    expect(reached(load('sequential'), alone)).toContain('open');
  });

  test('a client has one operation at a time, and none after one without an answer', () => {
    const busy: Packed = [0, 'read', null, null, 1, 'ok', 9, 12];
    expect(() => play({ type: 'add', operation: busy })).toThrow('Client 1 is busy then');
    const after: Packed = [0, 'read', null, null, 1, 'ok', 20, 22];
    expect(() => play(load('open'), { type: 'add', operation: after })).toThrow(
      'Client 1 is still waiting for a response',
    );
  });

  test('an empty board is linearizable', () => {
    expect(play({ type: 'clear' }).said).toBe('An empty board. It is linearizable.');
  });

  test('bars that touch overlap', () => {
    const { state } = play(load('sequential'), change('sequential', 1, { start: 8 }));
    expect(checkBoard(state).linear.verdict).toBe('ok');
  });

  test('a failed operation is drawn but ignored by the checker', () => {
    const { state } = play(change('overlap', 1, { answer: 'fail' }));
    expect(checkBoard(state).linear.verdict).toBe('illegal');
    expect(timeLineOf(state, 12).bars[1]).toMatchObject({ tone: 'aside', note: 'failed: did not happen' });
  });

  test('switching models loads an example, unless the new model supports all drawn operations', () => {
    expect(play({ type: 'kind', kind: 'cas-register' }).state.drawn).toHaveLength(5);
    expect(play({ type: 'kind', kind: 'lock' }).state.example).toBe('holders');
  });

  test('a link means the same again', () => {
    const { history } = play(load('twice'), { type: 'delete', id: 2 });
    const run = { demo: checkDemo.name, version: checkDemo.version, options: {}, history };
    expect(digestOf(checkDemo, decodeRun(encodeRun(run), checkDemo))).toBe(digestOf(checkDemo, run));
  });

  test.each([
    [{ type: 'add', operation: [0, 'write', null, 1, null, 'ok', 1] }, /invalid operation/],
    [{ type: 'add', operation: [0, 'write', null, {}, null, 'ok', 1, 2] }, /A value is/],
    [{ type: 'bring', kind: 'stack', operations: [] }, /An object is one of/],
    [{ type: 'load', example: 'nothing' }, /An example is one of/],
  ])('rejects a link that contains %j', (action, message) => {
    expect(() => checkDemo.readAction(action)).toThrow(message);
  });
});

describe('histories in and out', () => {
  test('a history saved as ndjson has the same verdict after import', () => {
    for (const { id, kind } of EXAMPLES) {
      const { state } = play(load(id));
      const text = ndjsonOf(state.drawn);
      const verdict = checkBoard(state).linear.verdict;
      expect(linearizable(parseHistory(text), kindOf(kind).model).verdict).toBe(verdict);
      const { editable: operations } = checked(text, kindOf(kind));
      expect(checkBoard(play({ type: 'bring', kind, operations }).state).linear.verdict).toBe(verdict);
    }
  });

  const done = (process: unknown, f: string, value: unknown, key?: string): object[] => [
    { process, type: 'invoke', f, key, value: f === 'read' ? null : value },
    { process, type: 'ok', f, key, value },
  ];
  const ndjson = (...events: object[][]): string =>
    events
      .flat()
      .map((event) => JSON.stringify(event))
      .join('\n');
  const imported = (text: string) => checked(text, kindOf('register'));
  const judged = (text: string) => imported(text) as JudgedHistory;
  const writes = (count: number): object[] => Array.from({ length: count }, (_, i) => done(1, 'write', i + 1)).flat();

  test('processes keep their numbers on the board and in the export', () => {
    const { editable: operations } = imported(ndjson(done(2, 'write', 1), done(2, 'write', 2), done(1, 'read', 1)));
    const { state } = play({ type: 'bring', kind: 'register', operations });
    expect(checkBoard(state).linear).toMatchObject({ witness: { refused: [{ process: 1 }] } });
    expect(operationsOf(parseHistory(ndjsonOf(state.drawn))).map(({ process }) => process)).toEqual([2, 2, 1]);
  });

  test.each<[string, { process?: unknown; value?: unknown; key?: string; before?: object[] }]>([
    ['a UUID', { value: '123e4567-e89b-12d3-a456-426614174000' }],
    ['an object', { value: { a: [1] } }],
    ['a long key', { key: 'k'.repeat(27) }],
    ['process 0', { process: 0 }],
    ['a named process', { process: 'reader' }],
    ['13 processes', { before: Array.from({ length: 13 }, (_, i) => done(i + 1, 'read', null)).flat() }],
    ['a nemesis', { before: [{ process: 'nemesis', type: 'info', f: 'start' }] }],
    ['80 operations', { before: writes(80) }],
  ])('a history with %s gets its verdict, which blames the right process', (_, given) => {
    const { process = 3, value = 100, key, before = [] } = given;
    const verdictAfter = (read: unknown) =>
      judged(ndjson(before, done(2, 'write', value, key), done(process, 'read', read, key))).verdicts.linear;
    expect(verdictAfter(value).verdict).toBe('ok');
    expect(verdictAfter(null)).toMatchObject({ witness: { refused: [{ process }] } });
  });

  test('of a long history only the counterexample is drawn, but every guarantee is checked on all of it', () => {
    const { verdicts, timeLine, note } = judged(ndjson(writes(76), done(2, 'read', 76), done(2, 'read', 5)));
    expect(lines(verdicts).map(({ holds }) => holds)).toEqual([false, false, true, false]);
    expect(timeLine!.bars.length).toBeLessThan(10);
    expect(note).toMatch(/78 operations.*only the counterexample/);
    expect(judged(ndjson(writes(80)))).toMatchObject({ timeLine: null, note: expect.stringContaining('too large') });
  });

  test('a process that continues without a response is drawn in another lane with its name', () => {
    const events = ['invoke', 'info', 'invoke', 'ok'].map((type, i) => ({ process: 1, type, f: 'write', value: i }));
    expect(judged(ndjson(events)).timeLine!.lanes).toEqual(['process 1', 'process 1']);
  });

  test('a JSON array and EDN are read like NDJSON', () => {
    const expected = imported(ndjson(done(1, 'write', 3))).editable;
    expect(expected).toHaveLength(1);
    expect(imported(JSON.stringify(done(1, 'write', 3))).editable).toEqual(expected);
    expect(
      imported('{:process 1 :type :invoke :f :write :value 3}\n{:process 1 :type :ok :f :write :value 3}').editable,
    ).toEqual(expected);
  });

  test('a byte order mark changes nothing, in any format', () => {
    const events = done(1, 'write', 3);
    for (const text of [
      ndjson(events),
      JSON.stringify(events, null, 2),
      '{:process 1 :type :invoke :f :write :value 3}',
    ]) {
      expect(imported(`\uFEFF${text}`)).toEqual({ ...imported(text), type: 'judged' });
    }
  });

  test('a hard history reports its progress, so that the page can stop it', () => {
    const writing = Array.from({ length: 28 }, (_, i) => done(i, 'write', i % 9));
    const text = ndjson(
      writing.map(([call]) => call),
      writing.map(([, ok]) => ok),
      done(0, 'read', 1),
      done(0, 'read', 2),
    );
    expect([...importHistory(text, kindOf('register')).take(2)]).toEqual([5_000, 10_000]);
  });

  test('an error names its line, counted from 1, and the event if the line has several', () => {
    const events = [...done(1, 'write', 3), { process: 1, type: 'ok', f: 'write' }];
    expect(imported(`\n${ndjson(events)}`)).toMatchObject({ reason: expect.stringMatching(/^line 4: process 1 has/) });
    expect(imported(JSON.stringify(events))).toMatchObject({ reason: expect.stringMatching(/^line 1, event 3: /) });
  });

  test.each([
    [
      'a long line that is not JSON',
      `{"process":1,"type":"invoke","f":"write","value":"${'x'.repeat(70)}" "time":1}`,
      /^line 3: not JSON: Expected .* column 123 .*x" "time":1}$/,
    ],
    ['a malformed cas', ndjson(done(1, 'cas', 5)), /^line 3: the value of "cas" must be \[from, to\]$/],
    [
      'another completion',
      ndjson([done(1, 'write', 2)[0]!, done(1, 'read', 2)[1]!]),
      /^line 4: process 1 completes "read", but invoked "write" at line 3; give/,
    ],
    [
      'a stray pair',
      ndjson([{ process: 1, type: 'invoke', f: 'read', value: [1, null] }]),
      /^line 1: .* remove "value" from the invocations of its reads$/,
    ],
    [
      'an unknown operation',
      ndjson(done(1, 'push', 1)),
      /^line 3: no model of this page has “push” .* queue \(enqueue, dequeue\)/,
    ],
  ])('%s is refused with its line and a remedy on the page', (_, text, reason) => {
    expect(imported(`${ndjson(writes(1))}\n${text}`)).toEqual({
      type: 'refused',
      reason: expect.stringMatching(reason),
    });
  });

  test('a chosen model checks the history, or is refused with the model that can', () => {
    const text = ndjson(writes(2), done(2, 'read', 1));
    const withModel = (id: string) => checked(text, kindOf(id), { isChosen: true });
    expect(withModel('cas-register')).toMatchObject({ type: 'judged', kind: { id: 'cas-register' } });
    expect(withModel('kv')).toMatchObject({ kind: { id: 'kv' }, verdicts: { linear: { verdict: 'illegal' } } });
    expect(withModel('queue')).toEqual({
      type: 'refused',
      reason: 'line 1: the model “queue” has no operation “write”. Choose the model “register”.',
    });
  });

  test('session guarantees are not judged on a value that nobody had written', () => {
    const failed = ['invoke', 'fail'].map((type) => ({ process: 0, type, f: 'write', value: 9 }));
    for (const events of [
      [done(0, 'read', 9)],
      [failed, done(0, 'read', 9)],
      [done(0, 'read', 9), done(0, 'write', 9)],
    ]) {
      const [, , ownWrites, monotonic] = lines(judged(ndjson(done(0, 'write', 1), ...events)).verdicts);
      expect([ownWrites!.holds, monotonic!.holds]).toEqual([null, null]);
      expect(ownWrites!.sentence).toContain('no operation had written');
    }
  });

  test('a read of null after a write of 0 breaks read-your-writes, and both have their lines', () => {
    expect(lines(judged(ndjson(done(0, 'write', 0), done(0, 'read', null))).verdicts)[2]).toMatchObject({
      holds: false,
      sentence: expect.stringContaining('“read → null” (line 4) came after its “write 0” (line 1)'),
    });
  });

  test('the test that is given has the same events', () => {
    const { state } = play(load('open'));
    const program = testOf(state);
    expect(program.match(/process:/g)).toHaveLength(7);
    expect(operationsOf(parseHistory(ndjsonOf(state.drawn)))).toHaveLength(4);
    expect(program).toContain("toBe('ok')");
  });
});
