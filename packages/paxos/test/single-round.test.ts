import { explore } from '@dsys/check';
import { describe, expect, test } from 'vitest';
import { choose } from '../src/single/choose.ts';
import { atOnce, change, chosen, classic, count, latest, paxos } from './single-round.ts';

const agree = { 'one value is chosen': (state) => new Set(chosen(state)).size <= 1 };

/** Returns the shortest trace that violates an invariant. */
function refuted(proposers, { invariants = agree, ...rest } = {}) {
  return explore(paxos({ proposers, ...rest }), { invariants }).violation?.path;
}

/**
 * Explores all states. The scheme must preserve its invariants and be able to choose a value without a separate phase
 * 1.
 */
function isSafe(proposers, { invariants = agree, needed = 2, decided, ...rest } = {}) {
  const sometimes = {
    decided: decided ?? ((state) => !state.hasAsked.includes(true) && chosen(state, needed).length > 0),
  };
  const found = explore(paxos({ proposers, ...rest }), { invariants, sometimes });
  expect(found).toMatchObject({ violation: null, isComplete: true });
  expect(found.sometimes.decided).toBeGreaterThan(0);
}

test('classic Paxos with two round trips is safe', () => {
  const found = explore(paxos({ proposers: [classic(1, 'x'), classic(2, 'y')] }), {
    invariants: agree,
    sometimes: { decided: (state) => chosen(state).length > 0 },
  });
  expect(found).toMatchObject({ violation: null, isComplete: true });
  expect(found.sometimes.decided).toBeGreaterThan(0);
});

test('acceptors that report votes without promising allow two values to be chosen', () => {
  expect(refuted([classic(1, 'x'), classic(2, 'y')], { binds: false })).toBeDefined();
});

test('sending the value with the prepare allows two values to be chosen', () => {
  expect(refuted([atOnce(1, 'x'), atOnce(2, 'y')])).toEqual([
    'x is proposed in 1',
    'a1 accepts x in 1',
    'a2 accepts x in 1',
    'y is proposed in 2',
    'a1 accepts y in 2',
    'a2 accepts y in 2',
  ]);
});

describe('one round trip, and its precondition', () => {
  test('the sole owner of the lowest ballot needs no promises', () => {
    isSafe([atOnce(0, 'x'), classic(1, 'y')]);
    expect(refuted([atOnce(0, 'x'), atOnce(0, 'y'), classic(1, 'z')])).toBeDefined();
  });

  test('Multi-Paxos: one prepare covers all slots and reports all their votes', { tags: 'extended' }, () => {
    const invariants = Object.fromEntries(
      [0, 1].map((slot) => [`one value in slot ${slot}`, (state) => new Set(chosen(state, 2, slot)).size <= 1]),
    );
    const decided = (state) => [0, 1].every((slot) => chosen(state, 2, slot).length > 0);
    const inSlot1 = (propose) => ({
      ...classic(2, 'y'),
      propose: (...args) => (args[1] === 1 ? propose(args[0]) : null),
    });
    isSafe([classic(1, 'x'), inSlot1(classic(2, 'y').propose)], { slots: 2, invariants, decided });
    const blind = inSlot1((promises) => (count(promises) >= 2 ? 'y' : null));
    expect(refuted([classic(1, 'x'), blind], { slots: 2, invariants })).toBeDefined();
  });

  test('CASPaxos: an accept piggybacks the next prepare, and the proposer waits for a quorum of responses', () => {
    const chain = {
      'each value builds on the one before': (state) =>
        chosen(state).every((value, i, all) => i === 0 || value.startsWith(all[i - 1])),
    };
    const first = { ...change(1, 'x', { carries: 3 }), asks: false, propose: () => 'x' };
    isSafe([first, { ...change(3, 'y'), asks: false }, change(2, 'z')], {
      invariants: chain,
      decided: (state) => !state.hasAsked.includes(true) && chosen(state).at(-1) === 'xy',
    });
    const hasty = { ...change(3, 'y', { needed: 1 }), asks: false };
    expect(refuted([first, hasty, change(2, 'z')], { invariants: chain })).toBeDefined();
  });

  test('a fast round: clients send their values to the acceptors, and quorums are larger', { tags: 'extended' }, () => {
    const client = (value) => atOnce(0, value);
    const coordinator = (acceptors, needed) => ({
      ballot: 1,
      propose: (promises) => (count(promises) >= needed ? recovered(promises, acceptors) : null),
    });
    const invariants = { 'one value is chosen': (state) => new Set(chosen(state, 3)).size <= 1 };
    isSafe([client('x'), client('y'), coordinator(4, 3)], { acceptors: 4, needed: 3, invariants });
    expect(refuted([client('x'), client('y'), classic(1, 'z')])).toBeDefined();
  });

  test('a read can finish after phase 1 if a majority reports the same vote', () => {
    const reader = { ballot: 2, propose: () => null };
    const read = (isUnanimous) => ({
      'what was read is what is chosen': (state) => {
        const votes = state.promises.at(-1)[0].filter((vote) => vote !== null);
        const value = latest(votes);
        const same = votes.filter((vote) => vote[1] === value && vote[0] === Math.max(...votes.map(([b]) => b)));
        if (value === '' || (isUnanimous ? same : votes).length < 2) return true;
        return chosen(state).every((other) => other === value) && (!isUnanimous || chosen(state).length > 0);
      },
    });
    const proposers = [atOnce(0, 'x'), classic(3, 'y'), reader];
    isSafe(proposers, {
      invariants: read(true),
      decided: (state) => state.promises.at(-1)[0].every((vote) => vote !== null),
    });
    expect(refuted(proposers, { invariants: read(false) })).toBeDefined();
  });
});

/** This package's implementation of rule O4, with fast quorums of three. */
function recovered(promises, acceptors) {
  const vote = ([round, value]) =>
    value === ''
      ? null
      : { ballot: { round, incarnation: 1, boot: 1, id: 'c' }, value: new TextEncoder().encode(value) };
  const heard = promises.flatMap((each, i) => (each === null ? [] : [[`a${i}`, vote(each)]]));
  const members = Array.from({ length: acceptors }, (_, i) => `a${i}`);
  const { value } = choose(new Map(heard), { kind: 'counted', members, needed: 3 });
  return value && new TextDecoder().decode(value);
}
