import { describe, expect, test } from 'vitest';
import type { AppendEntries } from '../src/index.js';
import { Hand } from './harness.js';

/** What a command of 8 bytes counts. */
const EACH = 40;
const WINDOW = 100 * EACH;

/** `n3` lacks so many commands, which the two others have. */
function away(lacks: number): Hand {
  const hand = new Hand(3, { windowBytes: WINDOW, appendBytes: 5 * EACH });
  hand.elect('n1');
  for (let left = lacks; left > 0; left -= 40) {
    hand.heartbeat('n1', ['n1', 'n2']);
    commit(hand, 40, ['n1', 'n2']);
  }
  return hand;
}

/** Clients have so many answered, one batch after the other. */
function commit(hand: Hand, commands: number, among?: readonly string[]): void {
  for (let left = commands; left > 0; left -= 10) {
    hand.propose('n1', ...Array.from({ length: Math.min(left, 10) }, () => 'abcdefgh'));
    hand.settle(among);
  }
}

const lacks = (hand: Hand): number => hand.state('n1').commitIndex - hand.state('n1').progress.get('n3')!.matchIndex;

/** A heartbeat, and what `n3` has after the time until the next, in which so many commands are committed. */
function stretch(hand: Hand, commands: number): number {
  const before = hand.state('n3').log.lastIndex;
  hand.heartbeat('n1');
  commit(hand, commands);
  return hand.state('n3').log.lastIndex - before;
}

describe('a follower that was away', () => {
  test('is sent little more than is committed meanwhile, and arrives (R37)', () => {
    const hand = away(600);
    const lackedAtFirst = lacks(hand);
    expect(lackedAtFirst).toBe(600);
    const received: number[] = [];
    while (lacks(hand) > 0 && received.length < 100) received.push(stretch(hand, 40));
    // A quarter more than 40, and at most one message beyond.
    expect(Math.max(...received.slice(0, -2))).toBeLessThanOrEqual(55);
    expect(received.length).toBeLessThanOrEqual(lackedAtFirst / 10 + 1);
    expect(lacks(hand)).toBe(0);
  });

  test('gets a part of its window in any case, however little is committed', () => {
    const hand = away(600);
    stretch(hand, 1);
    expect(stretch(hand, 1)).toBeGreaterThanOrEqual(6);
  });

  test('gets all at once where nobody is slowed by it: nothing is committed, or all wait for it (R28)', () => {
    const hand = away(600);
    stretch(hand, 1);
    stretch(hand, 1);
    expect(lacks(hand)).toBeGreaterThan(300);
    // From here on only it is there.
    hand.propose('n1', 'abcdefgh');
    const both = ['n1', 'n3'];
    hand.heartbeat('n1', both);
    hand.heartbeat('n1', both);
    expect(lacks(hand)).toBe(0);
    expect(hand.state('n3').log.lastIndex).toBe(hand.state('n1').log.lastIndex);
  });
});

test('who keeps up is never held back, however much comes at once', () => {
  const hand = new Hand(3, { windowBytes: WINDOW, appendBytes: 5 * EACH });
  hand.elect('n1');
  stretch(hand, 1);
  stretch(hand, 1);
  hand.propose('n1', ...Array.from({ length: 80 }, () => 'abcdefgh'));
  const sent = hand.wire
    .filter(({ to }) => to === 'n3')
    .map(({ message }) => (message as AppendEntries).entries.length);
  expect(sent.reduce((sum, count) => sum + count, 0)).toBe(80);
});

test('a new voter is held back less: its catching up is given up after some rounds (R37)', () => {
  const hand = new Hand(4, { windowBytes: 1000, appendBytes: 200 }, ['n1', 'n2', 'n3']);
  hand.elect('n1');
  const write = (): void => {
    commit(hand, 20);
    hand.heartbeat('n1');
  };
  for (let i = 0; i < 200; i++) write();
  const ref = hand.change('n1', 'n1 n2 n3 n4');
  for (let i = 0; i < 2000 && hand.outcome('n1', ref) === undefined; i++) write();
  expect(hand.outcome('n1', ref)).toBe('changed');
});
