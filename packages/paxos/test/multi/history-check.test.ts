import { describe, expect, test } from 'vitest';
import type { LogMessage } from '../../src/index.ts';
import { Harness } from './harness.ts';

const OTHERS = ['n1', 'n2'];
const CONTRADICTED = /The leader n1 lacks the value of slot \d+, which n3 knows to be chosen/;

function heartbeat(harness: Harness, among?: string[]): void {
  harness.wake('n1');
  harness.settle(among);
}

function write(harness: Harness, commands: string[], among?: string[]): void {
  for (const command of commands) {
    harness.propose('n1', command);
    harness.settle(among);
  }
  heartbeat(harness, among);
}

function compact(harness: Harness, id: string): void {
  harness.takeSnapshot(id);
  harness.flushEach(id);
}

/** Returns a cluster led by n1 that has chosen these commands. */
function healthy(...commands: string[]): Harness {
  const harness = new Harness(undefined, { keepBytes: 0 });
  harness.elect('n1', ['n2']);
  write(harness, commands);
  return harness;
}

/** n3 knows `a b c d`. n1 and n2 start from copies that have only `a`, and choose the later commands without n3. */
function split(later: string[]): Harness {
  const harness = healthy('a');
  const copies = OTHERS.map((id) => harness.node(id).disk.clone());
  write(harness, ['b', 'c', 'd']);
  for (const [i, copy] of copies.entries()) {
    copy.crash();
    harness.boot(OTHERS[i]!, undefined, copy);
  }
  harness.elect('n1', ['n2']);
  harness.settle(OTHERS);
  write(harness, later, OTHERS);
  return harness;
}

const isRequest = (message: LogMessage): boolean =>
  message.type === 'accepted' && message.missing > 0 && message.missing <= message.index;

/** Returns how often n3 requests a slot to compare in ten heartbeat rounds. */
function requestsInTenRounds(harness: Harness): number {
  const { outputs } = harness.node('n3');
  const before = outputs.length;
  for (let round = 0; round < 10; round++) heartbeat(harness);
  return outputs.slice(before).filter((output) => output.type === 'send' && isRequest(output.message)).length;
}

describe('a member whose history the leader contradicts', () => {
  describe.each(['keeps running', 'restarts'])('and that %s', (how) => {
    test.each([
      ['is shorter', ['x'], false],
      ['has overtaken its own', [...'uvwxyz'], false],
      ['repeats the same commands in another ballot', [...'bcde'], false],
      ['has overtaken its snapshot', [...'uvwxyz'], true],
    ])('stops without a read if the new history %s', (_, later, isCompacted) => {
      const harness = split(later);
      if (isCompacted) compact(harness, 'n3');
      if (how === 'restarts') harness.restart('n3');

      expect(() => heartbeat(harness)).toThrow(CONTRADICTED);
      expect('abcd').toContain(harness.applied('n3').join(''));
    });
  });

  test('stops at a read if the leader has chosen nothing new', () => {
    const harness = split([]);
    heartbeat(harness);
    harness.read('n3');
    expect(() => harness.settle()).toThrow(CONTRADICTED);
  });

  test('keeps requesting a compacted slot until the leader reaches it', () => {
    const harness = split(['x']);
    compact(harness, 'n3');
    expect(requestsInTenRounds(harness)).toBe(10);

    write(harness, [...'uvw'], OTHERS);
    expect(() => heartbeat(harness)).toThrow(CONTRADICTED);
  });

  test.each([
    ['bytes', { bytes: Uint8Array.of(0) }],
    ['length', { bytes: new TextEncoder().encode('ab') }],
    ['origin', { origin: { round: 1, incarnation: 1, boot: 1, id: 'n0' } }],
    ['timestamp', { timeMs: 12_345 }],
  ])('stops if a reused ballot changes only the %s of a value', (_, change) => {
    const harness = healthy();
    harness.propose('n1', 'a');
    const { message } = harness.waiting({ to: 'n3', type: 'accept' })[0]!;
    harness.settle();
    heartbeat(harness);

    const entries = [{ ...harness.state('n3').log.at(1)!, ...change }];
    expect(() => harness.inject({ from: 'n1', to: 'n3', message: { ...message, entries } })).toThrow(CONTRADICTED);
  });
});

describe('a healthy member', () => {
  test.each([
    ['once if the leader has it', 'b', [], 1],
    ['once if only the member has compacted it', 'b', ['n3'], 1],
    ['five times if the leader has compacted it', 'b', ['n1'], 5],
    ['five times if it is too large to resend', 'b'.repeat(20_000), [], 5],
  ])('requests its last chosen slot %s', (_, command, compacting, count) => {
    const harness = healthy('a', command, 'c');
    for (const id of compacting) compact(harness, id);
    harness.restart('n3');

    expect(requestsInTenRounds(harness)).toBe(count);
    const read = harness.read('n3');
    harness.settle();
    expect(harness.outcome(read)).toBe('readable');
  });

  test("ignores a deposed leader's delayed proposal for a chosen slot", () => {
    const harness = healthy('a');
    harness.propose('n1', 'lost');
    const [delayed] = harness.take({ to: 'n3' });
    harness.drop();
    harness.elect('n2', ['n3']);
    harness.propose('n2', 'b');
    harness.pass(100, 1, ['n2', 'n3']);

    harness.inject(delayed!);
    expect(harness.applied('n3')).toEqual(['a', 'b']);
  });

  test('accepts a delayed read index below the slots that it has learned since', () => {
    const harness = healthy('a', 'b');
    harness.restart('n3');
    heartbeat(harness);
    const read = harness.read('n3');
    const delayed = harness.runUntil({ type: 'readable' });
    write(harness, ['c']);

    harness.inject(delayed);
    expect(harness.outcome(read)).toBe('readable');
  });
});
