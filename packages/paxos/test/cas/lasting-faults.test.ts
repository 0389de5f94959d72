/** The rules that keep CASPaxos live while a node stays slow, full or unreachable, or keeps restarting. */
import { expect, test } from 'vitest';
import type { CasPart } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { begun, NEW, OLD, until } from './members-harness.ts';

test('with one full and one slow disk of three, a change is decided', () => {
  const harness = new Harness();
  harness.full.add('n3');
  const ref = harness.ask('n1', 'set', '1');

  function runFastDisks(): void {
    do {
      for (const envelope of [...harness.mail]) harness.deliver(envelope);
      for (const id of ['n1', 'n3']) harness.flush(id);
    } while (harness.mail.length > 0);
  }

  // n2 takes 1.2 s per flush. Phase 1 does not wait for it, because n3 still stores promises.
  for (let writing = 0, ms = 0; harness.outcome(ref) === null; ms += 100, harness.now += 100) {
    harness.wake('n1', harness.now);
    runFastDisks();
    if (ms % 1_200 > 0) continue;
    if (writing > 0) harness.flush('n2', writing);
    writing = harness.node('n2').writing.length;
    runFastDisks();
  }
  expect(harness.outcome(ref)).toBe('1');
});

test('a proposer yields only once to a rival that restarts after each prepare', () => {
  const harness = new Harness();
  // A proposer yields only once it has measured a phase.
  const first = harness.ask('n1', 'set', '1');
  harness.now += 100;
  harness.settle();
  expect(harness.outcome(first)).toBe('1');

  function preempt(): void {
    harness.ask('n3', 'get');
    harness.flush('n3');
    harness.deliver({ from: 'n3', to: 'n1', type: 'prepare' });
    harness.settle(['n1']);
    harness.restart('n3');
    harness.settle(['n3']);
  }

  preempt();
  harness.ask('n1', 'set', '2');
  let yields = 0;
  for (; yields < 5 && harness.state('n1').proposals.get('a')!.attempt === null; yields++) {
    preempt();
    harness.wake('n1');
  }
  expect(yields).toBe(1);
});

test('a proposer yields only once to the same ballot', () => {
  const harness = new Harness();
  harness.ask('n1', 'set', '1');
  harness.now += 100;
  harness.settle();
  const isYielding = () => harness.state('n1').proposals.get('a')!.attempt === null;

  const ballot = { round: 5, incarnation: 1, boot: 1, id: 'n3' };
  harness.inject({ from: 'n3', to: 'n1', message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
  harness.ask('n1', 'set', '2');
  expect(isYielding()).toBe(true);

  harness.wake('n1');
  expect(isYielding()).toBe(false);
});

test('a proposer yields again to a rival that has used its last turn', () => {
  const harness = new Harness();
  harness.ask('n1', 'set', '1');
  harness.now += 100;
  harness.settle();

  const tell = (part: CasPart) => harness.inject({ from: 'n3', to: 'n1', message: { parts: [part] } });
  const first = { round: 5, incarnation: 1, boot: 1, id: 'n3' };
  tell({ type: 'prepare', key: 'a', ballot: first });
  harness.ask('n1', 'set', '2');
  const vote = { ballot: first, since: 5, value: Uint8Array.of(1), earlier: [], forgotten: null };
  tell({ type: 'accept', key: 'a', vote });
  tell({ type: 'prepare', key: 'a', ballot: { ...first, round: 9 } });

  harness.wake('n1');
  expect(harness.state('n1').proposals.get('a')!.attempt).toBeNull();
});

test.each([
  ['restarted', false],
  ['running', true],
])('a %s node migrates its last key at once: %s', (state, isAtOnce) => {
  const harness = begun();
  if (state === 'restarted') harness.restart('n1');
  const ref = harness.change('n2', [...OLD, 'n4']);
  until(harness, () => harness.state('n1').members.next !== null);
  expect(harness.state('n1').proposals.has('a')).toBe(isAtOnce);

  until(harness, () => harness.outcome(ref) !== null);
  expect(harness.outcome(ref)).toBe('changed');
});

test('a proposer that receives nothing uses one ballot in four attempts', () => {
  const harness = new Harness();
  const ref = harness.ask('n1', 'set', '1');
  const rounds = new Set<number>();
  for (let i = 0; i < 4; i++) {
    rounds.add(harness.state('n1').proposals.get('a')!.attempt!.ballot.round);
    harness.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
    harness.settle(['n1']);
    harness.wake('n1');
  }
  expect(rounds.size).toBe(1);

  harness.settle();
  expect(harness.outcome(ref)).toBe('1');
});

test.each([
  ['a promise', (harness: Harness) => harness.settle(['n1', 'n2'])],
  [
    'a higher ballot',
    (harness: Harness) => {
      harness.settle(['n1']);
      harness.done('n2', 'set', '2');
    },
  ],
  [
    'a rejection',
    (harness: Harness) => {
      const ballot = { round: 9, incarnation: 1, boot: 1, id: 'n3' };
      harness.inject({ from: 'n3', to: 'n2', message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });
      harness.settle(['n1', 'n2']);
    },
  ],
])('a proposer that has received %s uses a new ballot after its timeout', (_, respond) => {
  const harness = new Harness({}, ['n1', 'n2', 'n3', 'n4', 'n5']);
  const round = () => harness.state('n1').proposals.get('a')!.attempt!.ballot.round;
  harness.ask('n1', 'set', '1');
  respond(harness);
  const before = round();

  harness.wake('n1');
  expect(round()).toBeGreaterThan(before);
});

test.each([
  [1, 3],
  [2, 5],
  [9, 7],
])('after %i unanswered prepares, only the next phase 2 waits for %i ballot timeouts', (repeats, timeouts) => {
  const harness = new Harness({ ballotTimeoutMs: 100, requestTimeoutMs: 1_200 });
  const remainingMs = () => harness.state('n1').proposals.get('a')!.atMs - harness.now;
  harness.ask('n1', 'set', '1');
  for (let i = 0; i < repeats; i++) {
    harness.settle(['n1']);
    harness.wake('n1');
  }
  const accept = harness.runUntil({ from: 'n1', type: 'accept' });
  expect(remainingMs()).toBe(100 * timeouts);

  harness.inject(accept);
  harness.settle();
  harness.ask('n1', 'set', '2');
  expect(remainingMs()).toBe(100);
});

test('slow votes after a repeated prepare extend later timeouts at once', () => {
  const harness = new Harness({ ballotTimeoutMs: 100 });
  harness.ask('n1', 'set', '1');
  for (let i = 0; i < 8; i++) {
    harness.settle(['n1']);
    harness.wake('n1');
  }
  const accept = harness.runUntil({ from: 'n1', type: 'accept' });
  harness.now += 800;
  harness.inject(accept);
  harness.settle();

  harness.ask('n1', 'set', '2');
  expect(harness.state('n1').proposals.get('a')!.atMs - harness.now).toBe(100 + 2 * 800);
});

test('a read that arrives after a prepare is not answered from the promises for its repetition', () => {
  const harness = new Harness({ requestTimeoutMs: 500 });
  harness.ask('n1', 'get');
  harness.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
  for (const id of ['n1', 'n2']) harness.flush(id);
  const oldPromises = harness.take({ from: 'n2', to: 'n1' });
  harness.settle(['n1']);

  const write = harness.ask('n2', 'set', '1');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(write)).toBe('1');

  // The first read times out, and the second one keeps the ballot going.
  harness.now += 100;
  const read = harness.ask('n1', 'get');
  harness.wake('n1');
  harness.mail = oldPromises;
  harness.settle();
  expect(harness.answered('n1', read)).toBe('1');
});

test('with ballots of 100 ms, a node takes over keys only after 2 s', () => {
  const harness = begun({ ballotTimeoutMs: 100 });
  harness.change('n2', [...OLD, 'n4']);
  until(harness, () => harness.state('n2').members.next !== null);
  const sinceMs = harness.now;

  until(harness, () => harness.state('n2').proposals.has('a'), ['n2']);
  expect(harness.now - sinceMs).toBe(2_000);
});

/** Fires n1's timers for 60 s, or until a request ends. Only polls among `responding` arrive, so no key can migrate. */
function pollUntilEnd(harness: Harness, ref: number, responding: readonly string[]): string | null {
  const isPoll = ({ type }: CasPart) => type === 'greeting' || type === 'adopted';
  for (const endMs = harness.now + 60_000; harness.now < endMs && harness.outcome(ref) === null;) {
    harness.wake('n1');
    for (const id of responding) harness.flush(id);
    while (harness.mail.length > 0) {
      harness.mail = harness.mail
        .map((envelope) => ({
          ...envelope,
          message: { ...envelope.message, parts: envelope.message.parts.filter(isPoll) },
        }))
        .filter(
          ({ from, to, message }) => responding.includes(from) && responding.includes(to) && message.parts.length > 0,
        );
      if (harness.mail.length > 0) harness.deliver(harness.mail[0]!);
    }
  }
  return harness.outcome(ref);
}

test('a self-removal that no member confirms has the outcome unknown', () => {
  const harness = begun();
  const ref = harness.change('n1', ['n2', 'n3']);
  until(harness, () => !harness.state('n1').isVoter);
  const removedAtMs = harness.now;

  expect(pollUntilEnd(harness, ref, ['n1'])).toBe('unknown');
  expect(harness.now - removedAtMs).toBeGreaterThanOrEqual(10_000);
});

test.each([
  ['only the old voters', 'unknown', OLD],
  ['only the new voters', 'unknown', ['n1', ...NEW]],
  ['both majorities', null, [...OLD, ...NEW]],
])('if %s respond during a long migration, the change has the outcome %s', (_who, outcome, responding) => {
  const harness = begun();
  const ref = harness.change('n1', NEW);
  until(harness, () => [...OLD, ...NEW].every((id) => harness.state(id).members.next !== null));

  expect(pollUntilEnd(harness, ref, responding)).toBe(outcome);
});
