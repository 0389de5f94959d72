/** Exhaustive model checking of a register that two nodes change concurrently. */
import { expect, test } from 'vitest';
import type { CasOp } from '../../sim/cas-work.ts';
import { type CasGroup, casPaxos } from '../../src/index.ts';
import { exploreSpace } from './exploring.ts';

const append = (node: string, value: string): { node: string; op: CasOp } => ({
  node,
  op: { f: 'append', key: 'a', value },
});
const BOTH = { asked: [append('n1', 'x'), append('n2', 'y')], maxStates: 20_000 };

test('in every state, each chosen value derives from the previous one', () => {
  const { violation, isComplete, states, sometimes } = exploreSpace(BOTH);
  expect({ violation, isComplete, states }).toEqual({ violation: null, isComplete: true, states: 17_104 });
  for (const [what, count] of Object.entries(sometimes)) expect(count, what).toBeGreaterThan(0);
});

/** Injected bug: a proposer ignores reported votes and treats every key as new. */
function selfish(of: CasGroup): ReturnType<typeof casPaxos> {
  const protocol = casPaxos(of);
  return {
    ...protocol,
    decodeMessage(bytes) {
      const { parts } = protocol.decodeMessage(bytes);
      return { parts: parts.map((part) => (part.type === 'promise' ? { ...part, vote: null } : part)) };
    },
  };
}

test('the model checker finds a counterexample if proposers ignore reported votes', () => {
  const { violation } = exploreSpace({ ...BOTH, protocol: selfish });
  expect(violation?.invariant).toBe('each value derives from the previously decided value');
});
