/** The simulation's check-quorum monitor. The election timeout is 300 ms. */
import { expect, test } from 'vitest';
import { isolatedLeadersStepDown as monitor } from '../../sim/check-quorum.ts';
import { Harness } from '../harness.ts';

const TERM = 2;
const HINT = { type: 'read', slowLinks: [{ type: 'slowLink', peer: 'n2', maxSilenceMs: 1_000 }] };
const message = (type: string, term = TERM) => ({ type: 'receive', from: 'n2', message: { type, term } });

/**
 * Returns whether the monitor accepts a heartbeat from a leader that was elected at time 0 and had these inputs. Its reads
 * do not overlap, because the monitor would then allow a few late rounds for them.
 */
function acceptsHeartbeat(inputsByTime: Record<number, object>, heartbeatAt: number): boolean {
  const harness = new Harness(3, { electionTimeoutMs: { min: 300, max: 300 }, heartbeatMs: 50, readOverlapMs: null });
  harness.elect('n1');
  expect(harness.state('n1').term).toBe(TERM);
  const { core } = harness.node('n1');
  const violations: string[] = [];
  const report = { broken: (detail: string) => violations.push(detail), sometimes: () => undefined };
  let state = monitor.init;
  const step = (now: number, input: object, ...outputs: object[]) => {
    state = monitor.observe(state, { type: 'stepped', node: 'n1', core, input, outputs, now } as never, report);
  };

  step(0, message('vote'), { type: 'event', event: { type: 'role', role: 'leader' } });
  for (const [now, input] of Object.entries(inputsByTime)) step(Number(now), input);
  step(heartbeatAt, { type: 'timeout' }, { type: 'send', message: { type: 'appendEntries' } });
  return violations.length === 0;
}

test.each([
  ['no input', 300, {}],
  ['a response', 500, { 200: message('appendEntriesResult') }],
  ['a response from an earlier term', 300, { 200: message('appendEntriesResult', TERM - 1) }],
  ['a request', 300, { 200: message('preVote') }],
  ['a hint', 500, { 200: HINT }],
  ['hints beyond the maximum silence', 1_300, { 1000: HINT, 1200: HINT }],
])('after %s, heartbeats must stop at %i ms', (_, limit, inputs) => {
  expect([acceptsHeartbeat(inputs, limit - 1), acceptsHeartbeat(inputs, limit)]).toEqual([true, false]);
});
