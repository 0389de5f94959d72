import { expect, test } from 'vitest';
import { checkLasso, coreSystem, lasso, valency } from '../src/index.ts';
import { canonicalize, decided, instance, patient } from './paxos-core.ts';

test.each([
  [['n1', 'n2'], { configurations: 74, bivalent: 7, critical: 2 }],
  [['n1', 'n2', 'n3'], { configurations: 1_237, bivalent: 65, critical: 6 }],
])('the Paxos core on %j is bivalent until one delivery settles the value', (acceptors, counts) => {
  const found = valency(instance(acceptors), { decided });
  expect(found).toMatchObject({ ...counts, undecidable: 0, disagreeing: 0 });
  expect(found.initial[0].valency).toEqual(['a', 'b']);
  for (const { action } of found.firstCritical.steps) expect(action).toMatch('deliver');
});

test('two proposers with the Paxos core can preempt each other forever', () => {
  const system = patient(instance(['n1', 'n2'], { mayRetry: true }));
  const rules = { decided, canonicalize };
  const found = lasso(system, { ...rules, maxStates: 2_000 });
  expect(found.decides).toBe(false);
  expect(checkLasso(system, found.lasso, rules)).toBeNull();
  expect(found.lasso.loop).toEqual(expect.arrayContaining(['timeout n1', 'timeout n2']));
});

test('an invalid protocol and out-of-range options are rejected', () => {
  const nodes = { n1: 'a' };
  for (const wrong of [
    [{}, { nodes }],
    [null, { nodes }],
    [{ recover: () => null }, {}],
    [{ recover: () => null }, { nodes, timeouts: -1 }],
  ])
    expect(() => coreSystem(...wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
});
