import { describe, expect, test } from 'vitest';
import { checkTransactions, type HistoryEvent, ISOLATION_LEVELS, type IsolationLevel } from '../src/index.ts';
import { compareWithBruteForce } from './transactions/comparison.ts';
import { concurrent, databaseHistory, sequential } from './transactions/histories.ts';

const namesOf = (history: HistoryEvent[], level: IsolationLevel): string[] =>
  checkTransactions(history, { level }).anomalies.map(({ name }) => name);

describe('anomalies', () => {
  test.each<[string, string, IsolationLevel]>([
    ['unknown-element', 'x=1', 'read-committed'],
    ['duplicate-element', 'x+1 | x=1,1', 'read-committed'],
    ['internal', 'x+1 x=', 'read-committed'],
    ['internal', 'x=1 x+1', 'read-committed'],
    ['incompatible-order', 'x+1 | x+2 | x=1,2 | x=2', 'read-committed'],
    ['incompatible-order', 'x+1 x+2 | x=2', 'read-committed'],
    ['G1a', 'x+1 fail | x=1', 'read-committed'],
    ['G1b', 'x+1 x+2 | x=1', 'read-committed'],
    ['G0', 'x+1 y+1 | x+2 y+2 | x=1,2 y=2,1', 'read-committed'],
    ['G1c', 'x+1 y=1 | y+1 x=1', 'read-committed'],
    ['lost-update', 'x= x+1 | x= x+2', 'snapshot-isolation'],
    ['G-single', 'x+1 y+1 | x= y=1', 'snapshot-isolation'],
    ['G-single', 'x+1 y+1 info | x= y=1', 'snapshot-isolation'],
    ['G-single', 'x+1 | x= x=1', 'snapshot-isolation'],
    ['G-single', 'x+1 | x=1 x=', 'snapshot-isolation'],
    ['G-nonadjacent', 'x+1 | y+1 | x=1 y= | x= y=1', 'snapshot-isolation'],
    ['G2-item', 'x= y+1 | y= x+1', 'serializable'],
  ])('%s in "%s" is forbidden from %s on', (name, script, weakest) => {
    for (const [i, level] of ISOLATION_LEVELS.entries())
      expect(namesOf(concurrent(script), level)).toEqual(i < ISOLATION_LEVELS.indexOf(weakest) ? [] : [name]);
  });

  test.each([
    ['G0-realtime', 'x+1 | x+2 | x=2,1'],
    ['G1c-realtime', 'x=1 | x+1'],
    ['G-single-realtime', 'x+1 | x= | x=1'],
    ['G-single-realtime', 'x+1 | x=1 | x='],
    ['lost-write', 'x+1 | x='],
  ])('%s in "%s" is forbidden only by strict serializability', (name, script) => {
    expect(checkTransactions(sequential(script), { level: 'serializable' }).verdict).toBe('ok');
    const { anomalies } = checkTransactions(sequential(script));
    expect(anomalies).toMatchObject([{ name }]);
    expect(anomalies[0]!.explanation.at(-1)).toMatch(/^Only strict serializability .* level: 'serializable'/);
  });

  test('if a history is not serializable either, no anomaly suggests that level', () => {
    const { anomalies } = checkTransactions([...sequential('x+1 | x='), ...concurrent('a= b+1 | b= a+1')]);
    expect(anomalies).toMatchObject([{ name: 'lost-write' }, { name: 'G2-item' }]);
    expect(anomalies.flatMap(({ explanation }) => explanation).join()).not.toContain('Only strict');
  });

  test('a transaction with an unknown outcome may commit late, or never', () => {
    const history = sequential('x+1 info | y+1 info | y+2 fail | x= | x=1 y=');
    expect(checkTransactions(history, { level: 'strict-serializable' })).toMatchObject({
      verdict: 'ok',
      counts: { ok: 2, fail: 1, info: 2 },
    });
  });

  test('of several cycles, the first of the shortest is explained', () => {
    const history = concurrent('a= b+1 | b= c+1 | c= a+1 | x= y+1 | y= x+1');
    expect(checkTransactions(history).anomalies[0]!.explanation).toEqual([
      'T3 precedes T4, because T3 read key "x" as [], without the 1 that T4 appended.',
      'T4 precedes T3, because T4 read key "y" as [], without the 1 that T3 appended.',
      'So T3 precedes itself, which is impossible.',
    ]);
  });

  test('an edge is explained by the read of its own transaction', () => {
    const [anomaly] = checkTransactions(concurrent('x=1 | x+1 y+1 | x=1 y=')).anomalies;
    expect(anomaly!.explanation[0]).toContain('T1 precedes T2, because T2 read');
  });

  test('an anomaly is not repeated with real-time edges', () => {
    const history = [...concurrent('x+1 | x= x=1'), ...sequential('y+1 | y= | y=1')];
    expect(namesOf(history, 'strict-serializable')).toEqual(['G-single']);
  });

  test('reads that disagree are explained by their first difference', () => {
    const { anomalies } = checkTransactions(concurrent('x+1 | x+2 | x+3 | x=1,2 | x=1,3'));
    expect(anomalies[0]!.explanation).toEqual(['At index 1 of key "x", T4 read 3, but T3 read 2.']);
  });

  test('a write skew that shares a transaction with a G1c cycle is not reported as a long fork', () => {
    expect(namesOf(concurrent('a+1 b= | b+1 c+1 d=1 e= | c=1 d+1 | e+1 f+1 | f=1 a='), 'snapshot-isolation')).toEqual([
      'G1c',
    ]);
    expect(namesOf(concurrent('f=1 b= | b+1 c+1 d=1 e= | c=1 d+1 | e+1 f+1'), 'snapshot-isolation')).toEqual(['G1c']);
  });
});

describe('lost writes', () => {
  const LOSS = 'x+1 y+1 | x+2 | x+3 | x=3 y=1';

  test.each(['serializable', 'strict-serializable'] as const)(
    '%s: they replace the cycles that they cause',
    (level) => {
      expect(checkTransactions(sequential(LOSS), { level }).anomalies).toMatchObject([
        { name: 'lost-write', count: 2, transactions: [{ id: 0 }, { id: 3 }] },
      ]);
    },
  );

  test('by default, a store that has lost all its writes is illegal', () => {
    expect(checkTransactions(sequential('x+1 | x+2 | x+3 | x='))).toMatchObject({
      verdict: 'illegal',
      level: 'strict-serializable',
      anomalies: [{ name: 'lost-write', count: 3 }],
    });
  });

  test('a cycle on other keys is still reported', () => {
    const history = [...sequential(LOSS), ...concurrent('a= b+1 | b= a+1')];
    expect(namesOf(history, 'strict-serializable')).toEqual(['lost-write', 'G2-item']);
  });

  test('a write that was read before a failover counts as lost', () => {
    expect(namesOf(sequential('x+1 | x=1 | x+2 | x=2'), 'serializable')).toEqual(['lost-write', 'incompatible-order']);
  });

  test.each(['x+1 | x+2 | x=2', 'x+1 | x=', 'x+1 | x=1 | x='])('a level that allows "%s" gives a warning', (script) => {
    expect(checkTransactions(sequential(script), { level: 'serializable' })).toMatchObject({
      verdict: 'ok',
      warnings: [{ name: 'lost-write' }],
    });
  });

  test('an old version of a list with reordered appends is no loss', () => {
    expect(namesOf(sequential('x+1 | x+2 | x=2,1 | x=2'), 'strict-serializable')).not.toContain('lost-write');
  });

  test('write skew on old snapshots is no loss', () => {
    expect(namesOf(sequential('x= y+1 | y= x+1'), 'serializable')).toEqual(['G2-item']);
  });
});

describe('unread appends under snapshot isolation', () => {
  const level = 'snapshot-isolation';
  const CONFLICT = concurrent('x= y+1 z+1 | y= x+1 z+2');

  test('concurrent transactions must not append to the same key', () => {
    const [anomaly] = checkTransactions(CONFLICT, { level }).anomalies;
    expect(anomaly!.name).toBe('write-conflict');
    expect(anomaly!.explanation.slice(0, 2)).toEqual([
      'T0 precedes T1, because T0 read key "x" as [], without the 1 that T1 appended.',
      'T1 and T0 both appended to key "z", and no read shows the order. Suppose that T1 precedes T0.',
    ]);
  });

  test('the appends may take effect against the order of completion', () => {
    expect(checkTransactions(concurrent('a= b+1 z+1 | b= c+1 z+2 | c= a+1'), { level }).verdict).toBe('ok');
  });

  test('four appends to one key may take effect in reverse order', () => {
    const history = concurrent('a+1 z+1 e= | b+1 z+2 a= | c+1 z+3 b= | d+1 z+4 c= | e+1 f= | f+1 d=');
    expect(checkTransactions(history, { level }).verdict).toBe('ok');
  });

  test('the step limit gives unknown only if a search is needed', () => {
    expect(checkTransactions(CONFLICT, { level, steps: 1 }).verdict).toBe('unknown');
    const skews = concurrent('x= y+1 | y= x+1 | a= b+1 | b= a+1');
    expect(checkTransactions(skews, { level, steps: 1 }).verdict).toBe('ok');
  });

  test('over a million conflicting pairs give unknown', () => {
    const writers = Array.from({ length: 1_500 }, (_, i) => `x= y+${i}`);
    expect(checkTransactions(concurrent(`y= x+1 | ${writers.join(' | ')}`), { level }).verdict).toBe('unknown');
  });
});

describe('generated histories', () => {
  test.each(ISOLATION_LEVELS)(
    '%s: verdicts agree with brute force, and every edge holds',
    { timeout: 60_000 },
    (level) => {
      expect(compareWithBruteForce(level, 500)['illegal']).toBeGreaterThan(25);
    },
  );

  test.each(['snapshot-isolation', 'strict-serializable'] as const)('a correct database satisfies %s', (level) => {
    expect(checkTransactions(databaseHistory(1_000, level), { level })).toMatchObject({ verdict: 'ok', warnings: [] });
  });
});

describe('invalid input', () => {
  const check = (invoked: string, completed: string) => () =>
    checkTransactions([
      { process: 0, type: 'invoke', f: 'txn', value: JSON.parse(invoked) },
      { process: 0, type: 'ok', f: 'txn', value: JSON.parse(completed) },
    ]);

  test.each(['3', '[null]', '[["w",1,null]]', '[["r",null,null]]', '[["r",1,1]]', '[["r",1,[[]]]]', '[["append",1]]'])(
    'the value %s is rejected',
    (value) => expect(check(value, value)).toThrow(/^event 0: .* must be .*\["append", key, element\]/),
  );

  test.each([
    ['[["append",1,1]]', '[]'],
    ['[["append",1,1]]', '[["append",2,1]]'],
    ['[["append",1,1]]', '[["append",1,2]]'],
    ['[["r",1,null]]', '[["append",1,1]]'],
  ])('%s cannot complete as %s', (invoked, completed) => {
    expect(check(invoked, completed)).toThrow('event 1: "value" must repeat the invoked operations');
  });

  test('an element that is appended twice is rejected', () => {
    expect(() => checkTransactions(sequential('x+1 fail | x+1'))).toThrow('event 2: 1 is appended to key "x" a second');
  });

  test.each([{ level: 'repeatable-read' }, { steps: 0 }, { steps: 1.5 }, { isolation: 'serializable' }])(
    'the options %j are rejected',
    (options) => expect(() => checkTransactions([], options as never)).toThrow(Object.keys(options)[0]),
  );
});

test.each(['info', 'fail'] as const)('a history whose only transaction ends with %s is unknown', (type) => {
  const call = { process: 1, f: 'txn', value: [['append', 'x', 1]] };
  expect(
    checkTransactions([
      { ...call, type: 'invoke' },
      { ...call, type },
    ]).verdict,
  ).toBe('unknown');
});
