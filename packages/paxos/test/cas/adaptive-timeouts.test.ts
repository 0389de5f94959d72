/** How the duration of recent phases sets the proposer's timeouts, backoff and wait for other proposers. */
import { expect, test } from 'vitest';
import { pauseMs } from '../../src/cas/timeouts.ts';
import type { CasOptions } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { accept, ballotOf, prepare, receive, sent } from './scripted.ts';

/** Returns a cluster in which the two phases of n1's first change took these times. */
function measured(firstMs: number, secondMs: number, options: CasOptions = {}): Harness {
  const harness = new Harness(options);
  harness.ask('n1', 'set', '1');
  for (const ms of [firstMs, secondMs]) {
    harness.now += ms;
    harness.deliver({ from: 'n1' });
    for (const id of ['n1', 'n2', 'n3']) harness.flush(id);
    harness.deliver({ to: 'n1' });
  }
  return harness;
}

test('the estimated duration of a phase starts at the first sample, and then moves by a quarter', () => {
  expect(measured(20, 60).state('n1').phaseMs).toBe(30);
});

test('a pause of the process counts for at most the timeout of its phase', () => {
  expect(measured(0, 4_000).state('n1').phaseMs).toBe(500);
});

test.each([
  { idleMs: 14_999, changes: 1, hasEnded: false },
  { idleMs: 15_000, changes: 1, hasEnded: true },
  { idleMs: 0, changes: 20, hasEnded: true },
])('after slow phases, $idleMs ms and $changes fast changes, the backoff has ended: $hasEnded', (row) => {
  const harness = measured(400, 400);
  harness.now += row.idleMs;
  for (let i = 0; i < row.changes; i++) {
    harness.ask('n1', 'set', `${i}`);
    harness.settle();
  }
  const { backoffMs, phaseMs } = harness.state('n1');
  expect([backoffMs === 0, phaseMs < 10]).toEqual([row.hasEnded, row.hasEnded]);
});

test.each([
  [0, 1, 10],
  [0, 9, 40],
  [2, 9, 14],
])('with phases of %i ms and %i rejections, the backoff is 1 to %i ms', (phaseMs, refusedCount, longest) => {
  const state = measured(phaseMs, phaseMs, { retryMs: { min: 10, max: 40 } }).state('n1');
  const pauses = Array.from({ length: 300 }, () => pauseMs(state, { refusedCount } as never));
  expect([Math.min(...pauses), Math.max(...pauses)]).toEqual([1, longest]);
});

test.each([
  ['another proposer’s open ballot', [accept(ballotOf(3), 'x', 'b'), prepare(ballotOf(5), 'b')], true],
  ['another proposer’s finished ballot', [accept(ballotOf(3), 'x', 'b')], false],
  ['a ballot for a key without a value', [prepare(ballotOf(5), 'b')], false],
  ['its own earlier ballot', [accept(ballotOf(3), 'x', 'b'), prepare(ballotOf(5, 'n1'), 'b')], false],
])('whether a proposer waits, once, for %s', (_, parts, waits) => {
  const harness = measured(10, 10);
  receive(harness, 'n2', ...parts);
  harness.ask('n1', 'get', '', 'b');
  expect(harness.mail.length === 0).toBe(waits);
  harness.wake('n1', harness.now + 50);
  expect(sent(harness, { to: 'n2' })).toMatchObject([{ type: 'prepare', key: 'b' }]);
});

test.each(['promise', 'accepted'] as const)(
  'only a late %s extends the timeout, and only after one expired',
  (type) => {
    const harness = new Harness({}, ['n1', 'n2', 'n3', 'n4', 'n5']);
    const respond = (round: number) =>
      receive(harness, 'n2', { type, key: 'a', ballot: ballotOf(round, 'n1'), vote: null, floor: null });
    harness.ask('n1', 'set', '1');
    // Without any response, the timeout would repeat the first ballot instead of starting the second.
    receive(harness, 'n3', { type: 'promise', key: 'a', ballot: ballotOf(1, 'n1'), vote: null, floor: null });
    respond(9);
    harness.wake('n1');
    respond(2);
    expect(harness.state('n1').backoffMs).toBe(0);
    respond(1);
    expect(harness.state('n1').backoffMs).toBe(500);
  },
);
