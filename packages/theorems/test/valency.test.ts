import { explore } from '@dsys/check';
import { expect, test } from 'vitest';
import { valency } from '../src/index.ts';
import { chosen, lamportPaxos } from './lamport-paxos.ts';

test.each([
  [[0], { configurations: 73, bivalent: 9, decided: 32, critical: 1 }, 32, 8],
  [[0, 1], { configurations: 3_921, bivalent: 369, decided: 2_432, critical: 36 }, 1_776, 368],
])(
  "Lamport's Paxos with ballots %j has the published valencies",
  { tags: 'extended' },
  (ballots, counts, each, ends) => {
    const found = valency(lamportPaxos(ballots), { decided: chosen });
    expect(found).toMatchObject({ ...counts, undecidable: 0, disagreeing: 0 });
    expect(Object.fromEntries(found.univalent)).toEqual({ v: each, w: each });
    expect(found.initial.map(({ valency: each }) => each)).toEqual([['v', 'w']]);
    expect(explore(lamportPaxos(ballots)).terminal).toBe(ends);
  },
);

test('each step of a critical configuration settles the value, and the steps settle different ones', {
  tags: 'extended',
}, () => {
  const found = valency(lamportPaxos([0, 1]), { decided: chosen });
  const { path, steps, valency: both } = found.firstCritical;
  expect(both).toEqual(['v', 'w']);
  expect(new Set(steps.map(({ valency: each }) => each.join()))).toEqual(new Set(['v', 'w']));
  expect(found.after(path)).toEqual(found.firstCritical);
  expect(found.after([...path, steps[0].action]).valency).toEqual(steps[0].valency);
});

/** Two processes that loop forever unless one decides. */
const round = {
  initial: () => [0, 10],
  *next(at) {
    if (at < 3) yield { action: 'on', state: (at + 1) % 3 };
    if (at === 2) yield { action: 'a', state: 'a' };
    if (at === 1) yield { action: 'b', state: 'b' };
  },
};

test('valencies propagate through cycles, and some configurations are undecidable', () => {
  const found = valency(round, { decided: (at) => (typeof at === 'string' ? at : null) });
  expect(found).toMatchObject({ configurations: 6, bivalent: 3, undecidable: 1, critical: 0, firstCritical: null });
  expect(found.initial).toMatchObject([
    { valency: ['a', 'b'], from: 0 },
    { valency: [], from: 1 },
  ]);
});

test('two processes that decide differently are counted', () => {
  const split = { initial: () => [0], next: (at) => (at === 0 ? [{ action: 'decide', state: 1 }] : []) };
  expect(valency(split, { decided: (at) => (at === 1 ? ['a', 'b', null] : null) }).disagreeing).toBe(1);
});

test('an invalid system, function or path, and an oversized system, are rejected', () => {
  const decided = () => null;
  const endless = { initial: () => [0], next: (at) => [{ action: 'on', state: at + 1 }] };
  expect(() => valency(endless, { decided, maxStates: 100 })).toThrow(
    expect.objectContaining({ code: 'too-many-states' }),
  );
  expect(() => valency(endless, { decided, signal: AbortSignal.abort() })).toThrow(
    expect.objectContaining({ code: 'aborted' }),
  );
  for (const wrong of [
    [null, { decided }],
    [round, {}],
    [round, null],
    [round, { decided, maxStates: 'x' }],
  ])
    expect(() => valency(...wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  const found = valency(round, { decided });
  for (const wrong of [[['off']], [[], 7], [7]])
    expect(() => found.after(...wrong)).toThrow(expect.objectContaining({ code: expect.any(String) }));
});
