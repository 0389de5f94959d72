import { expect, test } from 'vitest';
import { checkLasso, coresOf, lasso } from '../src/index.ts';
import { canonicalize, duel } from './dueling-proposers.ts';
import { corridor, decided } from './livelock.ts';

const paxos = duel();
const rules = { decided: ({ chosen }) => chosen, canonicalize };
const { lasso: right } = lasso(paxos, rules);

test('two proposers can livelock although every message is delivered', () => {
  expect(checkLasso(paxos, right, { ...rules, turns: 50 })).toBeNull();
  expect(right.loop).toEqual(expect.arrayContaining(['p begins', 'q begins']));
});

test('in a finite system, the loop returns to exactly the same state', () => {
  const found = lasso(corridor, { decided });
  expect(found).toMatchObject({ decides: false, lasso: { path: [] } });
  expect(found.lasso.loop).toHaveLength(8);
  expect(checkLasso(corridor, found.lasso, { decided, turns: 1 })).toBeNull();
});

test.each([
  ['a leader', { type: 'leader', may: (action) => action !== '1 looks' }, null],
  ['a pause longer than any delay', { type: 'pause', waits: (action) => action.endsWith('looks') }, 4],
  ['a coin', { type: 'coin' }, expect.closeTo(10.15, 2)],
])('under %s, the two people pass from any state', (_name, assumption, steps) => {
  expect(lasso(corridor, { decided, assumption })).toMatchObject({ decides: true, steps });
});

test('a run that stops without a decision is found, and fairness ignores a faulty process', () => {
  const waits = {
    initial: () => [{ heard: 0 }],
    next: ({ heard }) =>
      [0, 1]
        .filter((i) => !(heard & (1 << i)))
        .map((i) => ({ action: `hear ${i}`, state: { heard: heard | (1 << i) } })),
  };
  const both = ({ heard }) => (heard === 3 ? 'both' : null);
  expect(lasso(waits, { decided: both })).toEqual({ decides: true, steps: 2, configurations: 4 });
  const fairActions = () => ['hear 0'];
  const found = lasso(waits, { decided: both, fairActions });
  expect(found).toMatchObject({ decides: false, lasso: { path: ['hear 0'], loop: [] } });
  expect(checkLasso(waits, found.lasso, { decided: both, fairActions })).toBeNull();
  expect(checkLasso(waits, found.lasso, { decided: both })).toMatch('"hear 1" is required by fairness');
});

test('checkLasso rejects a lasso that is unfair, decides, does not close or is not enabled', () => {
  const reason = (changes) => checkLasso(paxos, { ...right, ...changes }, rules);
  expect(reason({ from: 1 })).toMatch('no initial configuration');
  expect(reason({ path: ['q sleeps'] })).toMatch('is not enabled on the path');
  expect(reason({ loop: right.loop.slice(1) })).toMatch(/is not enabled|does not return/);
  expect(reason({ loop: right.loop.slice(0, -1) })).toMatch(/does not return|required by fairness/);
  expect(reason({ loop: [] })).toMatch('is required by fairness');
  const idle = {
    initial: () => [0],
    next: (at) => [
      { action: 'wait', state: at },
      { action: 'decide', state: 1 },
    ],
  };
  const yes = (at) => (at === 1 ? 'yes' : null);
  expect(checkLasso(idle, { from: 0, path: [], loop: ['wait'] }, { decided: yes })).toMatch(
    '"decide" is required by fairness',
  );
  expect(checkLasso(idle, { from: 0, path: [], loop: ['decide'] }, { decided: yes })).toMatch('decides');
  expect(lasso(idle, { decided: yes })).toMatchObject({ decides: true, steps: null });
});

test('checkLasso rejects a path that decides before the loop', () => {
  const passing = {
    initial: () => [0],
    next: (at) => [{ action: at === 0 ? 'decide' : 'forget', state: Math.min(at + 1, 2) }],
  };
  const forged = { from: 0, path: ['decide', 'forget'], loop: ['forget'] };
  expect(checkLasso(passing, forged, { decided: (at) => (at === 1 ? 'x' : null) })).toBe('the path decides');
});

test('checkLasso rejects a malformed lasso', () => {
  const still = { initial: () => [0], next: (at) => [{ action: 'on', state: at }] };
  const check = (changes) =>
    checkLasso(still, { from: 0, path: [], loop: ['on'], ...changes }, { decided: () => null });
  expect(check({})).toBeNull();
  for (const from of ['0', null, 0.5, Number.NaN]) expect(check({ from })).toMatch('no initial configuration');
  for (const wrong of [{ loop: [7] }, { path: [Symbol('on')] }, { loop: new Array(3) }, { loop: 'on' }])
    expect(() => check(wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
});

test('a lasso found under a leader is verified under that leader', () => {
  const shop = {
    initial: () => [0],
    next: (at) => [
      { action: 'wait', state: at },
      { action: 'sell', state: 1 },
    ],
  };
  const rules = {
    decided: (at) => (at === 1 ? 'sold' : null),
    assumption: { type: 'leader', may: (each) => each === 'wait' },
  };
  const found = lasso(shop, rules);
  expect(found).toMatchObject({ decides: false, lasso: { loop: ['wait'] } });
  expect(checkLasso(shop, found.lasso, rules)).toBeNull();
  expect(checkLasso(shop, found.lasso, { decided: rules.decided })).toMatch('"sell" is required by fairness');
  const byCoin = { ...rules, assumption: { type: 'coin' } };
  expect(() => checkLasso(shop, found.lasso, byCoin)).toThrow(expect.objectContaining({ code: 'bad-option' }));
});

test('decided and undecided states are never merged', () => {
  const race = {
    initial: () => [0],
    next: (at) =>
      at === 0
        ? [
            { action: 'decide', state: 1 },
            { action: 'sleep', state: 2 },
          ]
        : [],
  };
  const rules = { decided: (at) => (at === 1 ? 'x' : null), canonicalize: (at) => (at === 0 ? 'awake' : 'done') };
  expect(lasso(race, rules)).toMatchObject({ decides: false, lasso: { path: ['sleep'], loop: [] } });
});

test('invalid options and oversized systems are rejected', () => {
  for (const wrong of [
    {},
    { decided, canonicalize: 1 },
    { decided, fairActions: 1 },
    { decided, assumption: { type: 'luck' } },
    { decided, assumption: { type: 'leader' } },
  ])
    expect(() => lasso(paxos, wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  for (const call of [() => lasso(null, rules), () => checkLasso({}, right, rules), () => coresOf(null)])
    expect(call).toThrow(expect.objectContaining({ code: 'bad-option' }));
  expect(() => checkLasso(paxos, null, rules)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  const endless = { initial: () => [0], next: (at) => [{ action: 'on', state: at + 1 }] };
  const limited = { decided: () => null, maxStates: 100 };
  expect(() => lasso(endless, limited)).toThrow(expect.objectContaining({ code: 'too-many-states' }));
});
