import { describe, expect, test } from 'vitest';
import type { AppendEntries } from '../../src/index.ts';
import { Harness } from '../harness.ts';

/** The accounted size of an 8-byte command. */
const EACH = 40;
const WINDOW = 100 * EACH;

/** Returns a cluster in which only `n3` is missing this many commands. */
function away(lacks: number, options = {}): Harness {
  // The rates here are so low that the default `idleBytesPerSecond` would count most of them as idle.
  const harness = new Harness(3, { windowBytes: WINDOW, appendBytes: 5 * EACH, idleBytesPerSecond: 0, ...options });
  harness.elect('n1');
  for (let left = lacks; left > 0; left -= 40) {
    heartbeat(harness, ['n1', 'n2']);
    commit(harness, 40, ['n1', 'n2']);
  }
  return harness;
}

/** Runs the next periodic heartbeat, which starts a throttle interval. An earlier one would only announce a commit. */
function heartbeat(harness: Harness, among?: readonly string[]): void {
  harness.wake('n1', harness.state('n1').heartbeatAt);
  harness.settle(among);
}

/** Commits this many commands, in consecutive batches. */
function commit(harness: Harness, commands: number, among?: readonly string[]): void {
  for (let left = commands; left > 0; left -= 10) {
    harness.propose('n1', ...Array.from({ length: Math.min(left, 10) }, () => 'abcdefgh'));
    harness.settle(among);
  }
}

const lacks = (harness: Harness): number =>
  harness.state('n1').commitIndex - harness.state('n1').progress.get('n3')!.matchIndex;

/** Runs one heartbeat interval with this many commits, and returns the progress of `n3`. */
function stretch(harness: Harness, commands: number): number {
  const before = harness.state('n3').log.lastIndex;
  heartbeat(harness);
  commit(harness, commands);
  return harness.state('n3').log.lastIndex - before;
}

describe('a lagging follower', () => {
  test('receives slightly more than the commit rate, and catches up (R37)', () => {
    const harness = away(600);
    const lackedAtFirst = lacks(harness);
    expect(lackedAtFirst).toBe(600);
    const received: number[] = [];
    while (lacks(harness) > 0 && received.length < 100) received.push(stretch(harness, 40));
    // 25 % more than 40, plus at most one message.
    expect(Math.max(...received.slice(0, -2))).toBeLessThanOrEqual(55);
    expect(received.length).toBeLessThanOrEqual(lackedAtFirst / 10 + 1);
    expect(lacks(harness)).toBe(0);
  });

  test('receives a minimum share of its window at a low commit rate', () => {
    const harness = away(600);
    stretch(harness, 1);
    expect(stretch(harness, 1)).toBeGreaterThanOrEqual(6);
  });

  test('is not throttled once the commit rate falls to idleBytesPerSecond', () => {
    const harness = away(600, { idleBytesPerSecond: (2 * EACH * 1_000) / 20 });
    for (const commands of [3, 3, 2]) stretch(harness, commands);
    expect(lacks(harness)).toBeGreaterThan(300);
    stretch(harness, 2);
    expect(lacks(harness)).toBe(0);
  });

  test('is not throttled if the cluster is idle or waiting for it (R28)', () => {
    const harness = away(600);
    stretch(harness, 1);
    stretch(harness, 1);
    expect(lacks(harness)).toBeGreaterThan(300);
    // From here on it is the only reachable follower.
    harness.propose('n1', 'abcdefgh');
    const both = ['n1', 'n3'];
    heartbeat(harness, both);
    heartbeat(harness, both);
    expect(lacks(harness)).toBe(0);
    expect(harness.state('n3').log.lastIndex).toBe(harness.state('n1').log.lastIndex);
  });
});

test('an up-to-date follower is not throttled by a burst', () => {
  const harness = new Harness(3, { windowBytes: WINDOW, appendBytes: 5 * EACH });
  harness.elect('n1');
  stretch(harness, 1);
  stretch(harness, 1);
  harness.propose('n1', ...Array.from({ length: 80 }, () => 'abcdefgh'));
  const sent = harness.mail
    .filter(({ to }) => to === 'n3')
    .map(({ message }) => (message as AppendEntries).entries.length);
  expect(sent.reduce((sum, count) => sum + count, 0)).toBe(80);
});

test('a learner that is being promoted is throttled less (R37)', { tags: 'extended' }, () => {
  const harness = new Harness(4, { windowBytes: 1000, appendBytes: 200 }, ['n1', 'n2', 'n3']);
  harness.elect('n1');
  const write = (): void => {
    commit(harness, 20);
    heartbeat(harness);
  };
  for (let i = 0; i < 200; i++) write();
  const ref = harness.change('n1', 'n1 n2 n3 n4');
  for (let i = 0; i < 2000 && harness.outcome('n1', ref) === undefined; i++) write();
  expect(harness.outcome('n1', ref)).toBe('changed');
});
