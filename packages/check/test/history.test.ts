import { describe, expect, test } from 'vitest';
import {
  HistoryError,
  type HistoryEvent,
  ILLEGAL,
  linearizable,
  type Model,
  ModelError,
  operationsOf,
  parseHistory,
  register,
} from '../src/index.ts';

const event = (process: number, type: HistoryEvent['type'], f: string, value?: unknown): HistoryEvent => ({
  process,
  type,
  f,
  value,
});

describe('operations', () => {
  test('invocations are paired with responses, in invocation order', () => {
    const found = operationsOf([
      event(1, 'invoke', 'write', 3),
      event(2, 'invoke', 'read'),
      event(2, 'ok', 'read', 3),
      event(1, 'ok', 'write', 3),
    ]);
    expect(found.map(({ id, process, start, end }) => [id, process, start, end])).toEqual([
      [0, 1, 0, 3],
      [1, 2, 1, 2],
    ]);
  });

  test('failed operations are dropped, and info leaves an operation open while its process continues', () => {
    const found = operationsOf([
      event(1, 'invoke', 'write', 1),
      event(1, 'fail', 'write'),
      event(1, 'invoke', 'write', 2),
      event(1, 'info', 'write'),
      event(1, 'invoke', 'read'),
    ]);
    expect(found.map(({ f, input, end }) => [f, input, end])).toEqual([
      ['write', 2, Number.POSITIVE_INFINITY],
      ['read', undefined, Number.POSITIVE_INFINITY],
    ]);
  });
});

describe('a response without a value', () => {
  test('counts as null, so an empty read after a write is illegal', () => {
    const store = new Map<string, number>();
    const history = [
      event(1, 'invoke', 'write', 3),
      event(1, 'ok', 'write'),
      event(1, 'invoke', 'read'),
      event(1, 'ok', 'read', store.get('lost')),
    ];
    expect(linearizable(history, register).verdict).toBe('illegal');
    expect(linearizable(history.slice(2), register).verdict).toBe('ok');
  });
});

describe('malformed histories', () => {
  test.each<[string, HistoryEvent[], RegExp]>([
    [
      'an answer before its call',
      [event(1, 'ok', 'read', 1)],
      /event 0: process 1 has a completion without a pending invocation/,
    ],
    [
      'two calls at once',
      [event(1, 'invoke', 'read'), event(1, 'invoke', 'read')],
      /event 1: process 1 invokes an operation while its invocation at event 0/,
    ],
    [
      'an answer to something else',
      [event(1, 'invoke', 'read'), event(1, 'ok', 'write')],
      /event 1: process 1 completes "write", but invoked "read" at event 0; give both events the same "f"/,
    ],
    [
      'an answer without the key of its call',
      [{ ...event(1, 'invoke', 'read'), key: 'x' }, event(1, 'ok', 'read')],
      /completes "read" without a key, but invoked "read" on "x" at event 0; give both events the same "key"/,
    ],
    [
      'time that goes back',
      [
        { ...event(1, 'invoke', 'read'), time: 5 },
        { ...event(1, 'ok', 'read'), time: 4 },
      ],
      /event 1: time goes back from 5 to 4/,
    ],
    ['another type', [{ ...event(1, 'ok', 'read'), type: 'done' as 'ok' }], /event 0: "type" must be one of/],
    ['no function', [{ process: 1, type: 'invoke' } as HistoryEvent], /event 0: "f" must be a string/],
    ['a process that is none', [{ ...event(1, 'ok', 'read'), process: null as never }], /event 0: "process"/],
    ['a key that is none', [{ ...event(1, 'ok', 'read'), key: {} as never }], /event 0: "key"/],
    ['no event at all', [null as never], /event 0: an event must be an object/],
  ])('%s is reported with its position', (_what, events, message) => {
    expect(() => operationsOf(events)).toThrow(HistoryError);
    expect(() => operationsOf(events)).toThrow(message);
  });

  test('invalid JSON is reported with its line number', () => {
    expect(() => parseHistory('{"process":1,"type":"invoke","f":"read"}\n\nnonsense\n')).toThrow(/line 3: not JSON/);
  });

  test('an integer that JSON would round is reported with its line number', () => {
    const line = (fields: string) => `{"process":1,"type":"invoke","f":"write",${fields}}`;
    for (const fields of ['"value":9007199254740993', '"value":[{"id":-9007199254740993}]', '"key":9007199254740993'])
      expect(() => parseHistory(`${line('"value":1')}\n${line(fields)}`)).toThrow(/line 2: "(value|key)" has a number/);
    expect(parseHistory(line('"value":9007199254740991,"time":1734926400000000001'))).toHaveLength(1);
  });

  test('a value may be nested 1,000 levels deep, but no deeper', () => {
    const nested = (levels: number) =>
      ['invoke', 'ok']
        .map((type) => `{"process":1,"type":"${type}","f":"write","value":${'['.repeat(levels)}${']'.repeat(levels)}}`)
        .join('\n');
    expect(linearizable(parseHistory(nested(1_000)), register).verdict).toBe('ok');
    expect(() => parseHistory(nested(1_001))).toThrow(/line 1: "value" is nested deeper than 1000 levels/);
    expect(() => parseHistory(nested(100_000))).toThrow(HistoryError);
  });

  test('NDJSON is parsed and empty lines are skipped', () => {
    const text = '{"process":1,"type":"invoke","f":"read"}\n\n{"process":1,"type":"ok","f":"read","value":null}\n';
    expect(linearizable(parseHistory(text), register).verdict).toBe('ok');
  });
});

describe('faulty models', () => {
  const history = [event(1, 'invoke', 'add', 1), event(1, 'ok', 'add')];

  test('an error names the model and the operation', () => {
    expect(() => linearizable(history, register)).toThrow(ModelError);
    expect(() => linearizable(history, register)).toThrow(
      /model "register" at operation 0 \("add" by process 1\): the register model has no operation "add"/,
    );
  });

  test('a model that mutates its state is detected', () => {
    const model: Model<number[]> = {
      name: 'in place',
      init: [],
      step(state, { input }) {
        state.push(input as number);
        return state;
      },
    };
    expect(() => linearizable(history, model)).toThrow(/model "in place" at operation 0/);
  });

  test('states that are maps are distinguished', () => {
    const table: Model<ReadonlyMap<string, unknown>> = {
      name: 'table',
      init: new Map(),
      step: (state, { f, input, output }) =>
        f === 'write' ? new Map(state).set('x', input) : state.get('x') === output ? state : ILLEGAL,
    };
    const writes = [1, 2].map((process) => event(process, 'invoke', 'write', process));
    const written = [1, 2].map((process) => event(process, 'ok', 'write'));
    for (const found of [1, 2]) {
      const read = [event(3, 'invoke', 'read'), event(3, 'ok', 'read', found)];
      expect(linearizable([...writes, ...written, ...read], table).verdict).toBe('ok');
    }
  });

  test('states that cannot be distinguished are rejected', () => {
    const model: Model<Date> = { name: 'date', init: new Date(0), step: (_, { id }) => new Date(id) };
    expect(() => linearizable(history, model)).toThrow('value must be plain data');
  });

  test('a model that rejects every operation makes every history illegal', () => {
    const model: Model<null> = { name: 'never', init: null, step: () => ILLEGAL };
    expect(linearizable(history, model).verdict).toBe('illegal');
  });
});

test('extreme nesting is refused before parsing, unless the brackets are in a string', () => {
  const brackets = '['.repeat(1_000_001);
  expect(() => parseHistory(`{"value":${brackets}`)).toThrow('nested deeper');
  expect(parseHistory(JSON.stringify({ process: 1, type: 'invoke', f: 'write', value: `"${brackets}` }))).toHaveLength(
    1,
  );
});

test.each([
  [
    'a missing comma',
    '1 "time":2}',
    /^line 1: not JSON: Expected ',' .* at column 146 of the event, near: x+","value":1 "time":2}$/,
  ],
  ['a bare word', 'nil}', /^line 1: not JSON: Unexpected token 'i', .*"value":nil/],
])('%s at the end of a long line is reported with the reason and the text there', (_, end, message) => {
  const line = `{"process":1,"type":"invoke","f":"write","key":"${'x'.repeat(85)}","value":${end}`;
  expect(() => parseHistory(line)).toThrow(message);
});
