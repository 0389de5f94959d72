/** Exhaustive model checking of the smallest log. Larger ones are in `explore.long.ts`. */
import { SafetyViolation } from '@dsys/core';
import { expect, test } from 'vitest';
import type { MultiPaxosCore } from '../../src/index.ts';
import { exploreSpace } from './exploring.ts';

test('one leader, three nodes, one command: a slot has one value in every state', () => {
  const { violation, isComplete, states, sometimes } = exploreSpace({ ballots: 1, commands: 1, maxStates: 20_000 });
  expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
  expect(states).toBeGreaterThan(100);
  expect(sometimes['a command is chosen']).toBeGreaterThan(0);
});

test('a second leader keeps the chosen command in every state', () => {
  const found = exploreSpace({ ballots: 2, commands: 1, isInProgress: true, maxStates: 20_000 });
  expect(found).toMatchObject({ violation: null, isComplete: true });
  expect(found.sometimes['two nodes lead, in different ballots']).toBeGreaterThan(0);
});

test('one leader removes one of three nodes: a slot has one configuration in every state', () => {
  const { violation, isComplete, sometimes } = exploreSpace({
    ballots: 1,
    commands: 1,
    voters: ['n1', 'n2'],
    maxStates: 20_000,
  });
  expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
  expect(sometimes['members change']).toBeGreaterThan(0);
});

/** Injected bug (P1): the leader ignores the votes for earlier leaders. */
function selfish(core: MultiPaxosCore): MultiPaxosCore {
  const step = core.step.bind(core);
  return Object.assign(core, {
    step: ((input, now) => {
      const isPromise = input.type === 'receive' && input.message.type === 'promise';
      return step(isPromise ? { ...input, message: { ...input.message, votes: [] } as never } : input, now);
    }) satisfies MultiPaxosCore['step'],
  });
}

/** Ignores an input that contradicts the node's history, instead of stopping, so that only the monitor can detect a bug. */
function unchecked(core: MultiPaxosCore): MultiPaxosCore {
  const step = core.step.bind(core);
  return Object.assign(core, {
    step(input, now) {
      try {
        return step(input, now);
      } catch (error) {
        if (error instanceof SafetyViolation) return [];
        throw error;
      }
    },
  });
}

const TWO_LEADERS = { ballots: 2, commands: 2, maxStates: 20_000, isInProgress: true };

test('a node that knows the chosen value stops if leaders ignore reported votes', () => {
  const { violation } = exploreSpace({ ...TWO_LEADERS, spoil: selfish });
  expect(violation?.detail).toMatch(/^n1: SafetyViolation: The leader n3 lacks the value of slot 1/);
});

test('the model checker finds a counterexample if leaders ignore reported votes', () => {
  const { violation } = exploreSpace({ ...TWO_LEADERS, spoil: (core) => unchecked(selfish(core)) });
  expect(violation?.invariant).toBe('a slot has one value, on every node');
  expect(violation?.path).toHaveLength(6);
});
