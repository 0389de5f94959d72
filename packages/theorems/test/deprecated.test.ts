import { paxos } from '@dsys/paxos';
import { afterEach, expect, test, vi } from 'vitest';
import * as theorems from '../src/index.js';

/** Counts to 3, or decides at any point. */
const counter = {
  initial: () => [0],
  next: (n: number) =>
    n < 0
      ? []
      : [
          { action: 'count', state: (n + 1) % 4 },
          { action: 'decide', state: -1 },
        ],
};
const decided = (n: number) => (n < 0 ? 'done' : null);
const onlyCounting = () => ['count'];

afterEach(() => void vi.restoreAllMocks());

test('deprecated exports are aliases', () => {
  expect(theorems.withoutOne).toBe(theorems.protocolWithout);
  expect(theorems.tryStore).toBe(theorems.runStoreScenario);
  expect(theorems.judgeConsensus).toBe(theorems.checkConsensus);
});

test.each([
  ['owed', 'fairActions', onlyCounting],
  ['sameBut', 'canonicalize', (n: number) => `${n % 2}`],
  ['under', 'assumption', { type: 'coin' }],
])('the option %s has the effect of %s', (oldName, name, value) => {
  const result = theorems.lasso(counter, { decided, [oldName]: value });
  expect(result).toEqual(theorems.lasso(counter, { decided, [name]: value }));
  expect(result).not.toEqual(theorems.lasso(counter, { decided }));
});

test('a validation error reports the option under the name that the caller wrote', () => {
  const protocol = paxos({ name: 'motto', acceptors: ['n1'] });
  const system = { protocol, nodes: ['n1'], workload: {} };
  const store = { system, write: () => 0, read: () => 0 } as never;
  const naming = (option: string) => expect.objectContaining({ code: 'bad-option', option });
  for (const name of ['onTheWay', 'maxInFlight'])
    expect(() => theorems.coreSystem(protocol, { nodes: { n1: null }, [name]: -1 })).toThrow(naming(name));
  for (const name of ['patienceMs', 'clientTimeoutMs'])
    expect(() => theorems.classify(store, { [name]: -1 })).toThrow(naming(name));
  expect(() => theorems.lasso(counter, { decided, under: { type: 'luck' } as never })).toThrow(naming('under.type'));
});

test('valency reports undecidable configurations under both names', () => {
  expect(theorems.valency(counter, { decided: () => null })).toMatchObject({ undecidable: 5, hopeless: 5 });
});

test('an unknown option prints a warning with the nearest name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  theorems.valency(counter, { decided, maxState: 5 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "maxStates"?')]]);
});
