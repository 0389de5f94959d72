import { expect, test } from 'vitest';
import { hasKnownStall, isReadStallOfLaggingLeader } from '../src/lasting/known-stalls.ts';

const ELECTIONS = { hasElections: true };
const BALLOTS = { hasBallots: true };

/** Returns a plan with a fault of n3. The flush times are those of n1 and n2, and then those of the operator's spares. */
function planOf(fault, flushesMs) {
  const core = ['n1', 'n2', 's1', 's2'].slice(0, flushesMs.length);
  const flushUs = Object.fromEntries(core.map((id, i) => [id, 1_000 * flushesMs[i]]));
  return { core, outside: ['n3'], faults: fault === null ? [] : [{ ...fault, node: 'n3' }], flushUs, idleUs: null };
}

const lag = (lagUs) => ({ kind: 'far-behind', lagUs });
const RESTARTS = { kind: 'crash-loop', downUs: 170_000, upUs: 5_000_000 };
const VERY_SLOW = { kind: 'slow-disk', flushUs: 3_000_000 };
const DEAD = { kind: 'dead' };

test.each([
  ['a restarting voter and a slow majority', RESTARTS, [10, 300], { elections: true, ballots: true }],
  ['a restarting voter and a fast majority', RESTARTS, [299, 299], { elections: false, ballots: false }],
  ['a lagging voter and a slow majority', lag(300_000), [10, 300], { elections: true, ballots: true }],
  ['a shorter lag and a slow majority', lag(299_999), [10, 300], { elections: false, ballots: false }],
  ['a lagging voter and a fast majority', lag(6_000_000), [299, 299], { elections: false, ballots: false }],
  ['a lagging voter and a slow spare', lag(300_000), [10, 10, 300, 10], { elections: true, ballots: true }],
  ['a very slow voter and a slow majority', VERY_SLOW, [10, 300], { elections: true, ballots: false }],
  ['a very slow voter and a fast majority', VERY_SLOW, [299, 299], { elections: false, ballots: false }],
  ['a dead voter and a slow majority', DEAD, [10, 300], { elections: false, ballots: false }],
  ['an operator, a dead voter and a slow majority', DEAD, [10, 300, 10, 10], { elections: false, ballots: true }],
  ['an operator, a dead voter and a fast majority', DEAD, [10, 299, 10, 10], { elections: false, ballots: false }],
  ['an operator, no fault and a slow majority', null, [10, 300, 10, 10], { elections: false, ballots: false }],
])('hasKnownStall with %s', (_, fault, flushesMs, expected) => {
  const plan = planOf(fault, flushesMs);
  expect({ elections: hasKnownStall(plan, ELECTIONS), ballots: hasKnownStall(plan, BALLOTS) }).toEqual(expected);
  expect(hasKnownStall(plan, {})).toBe(false);
});

test('hasKnownStall keeps a lagging voter if the majority can do without its slow disk', () => {
  const plan = { ...planOf(lag(300_000), [10, 300]), core: ['n1', 'n2', 'n4', 'n5'] };
  expect(hasKnownStall(plan, ELECTIONS)).toBe(false);
});

test.each([
  ['stalled reads and a long lag', ELECTIONS, lag(2_000_000), '"get"', true],
  ['a shorter lag', ELECTIONS, lag(1_999_999), '"get"', false],
  ['another fault', ELECTIONS, DEAD, '"get"', false],
  ['stalled writes', ELECTIONS, lag(2_000_000), '"put"', false],
  ['a stall of all operations', ELECTIONS, lag(2_000_000), 'operation', false],
  ['a protocol without a leader', BALLOTS, lag(2_000_000), '"get"', false],
])('isReadStallOfLaggingLeader with %s', (_, subject, fault, stalled, expected) => {
  const detail = `No ${stalled} succeeded for 60 s, until 80 s.`;
  expect(isReadStallOfLaggingLeader(planOf(fault, [10, 10]), detail, subject)).toBe(expected);
});

const cut = (node, ...peers) => ({ kind: 'partial-links', node, peers });
const fault = (kind, node) => ({ kind, node });
const slowDisk = (flushUs) => ({ kind: 'slow-disk', node: 'n5', flushUs });
const FULL = fault('full-disk', 'n5');

test.each([
  ['a majority that needs a full disk', 5, [cut('n4', 'n1', 'n2'), FULL], true],
  ['a majority that needs a hung disk', 5, [cut('n4', 'n1', 'n2'), fault('hung-disk', 'n5')], true],
  ['a majority that needs a slow disk', 5, [cut('n4', 'n1', 'n2'), slowDisk(10_500_000)], false],
  ['a majority that needs a very slow disk', 5, [cut('n4', 'n1', 'n2'), slowDisk(12_000_000)], true],
  ['a majority without the full disk', 5, [cut('n4', 'n1'), FULL], false],
  ['no majority even with the full disk', 5, [cut('n4', 'n1', 'n2', 'n3'), FULL], false],
  ['no link to the full disk', 5, [cut('n4', 'n1', 'n2', 'n5'), FULL], false],
  ['links that come back', 5, [{ ...cut('n4', 'n1', 'n2'), kind: 'flapping' }, FULL], false],
  ['half of the members without the full disk', 6, [cut('n6', 'n1', 'n2'), FULL], true],
  ['two faulty disks', 7, [cut('n7', 'n1', 'n2', 'n3'), FULL, fault('hung-disk', 'n6')], true],
  ['a third member that helps', 7, [cut('n7', 'n1', 'n2'), FULL, cut('n6', 'n1')], false],
  ['a third member without a link to the leader', 7, [cut('n7', 'n1', 'n2'), FULL, cut('n6', 'n7')], true],
  ['a third member that is dead', 7, [cut('n7', 'n1', 'n2'), FULL, fault('dead', 'n6')], true],
  ['a third member that only sends', 7, [cut('n7', 'n1', 'n2'), FULL, fault('send-only', 'n6')], true],
  ['a third member that only receives', 7, [cut('n7', 'n1', 'n2'), FULL, fault('receive-only', 'n6')], true],
])('hasKnownStall with cut links and %s', (_, size, faults, expected) => {
  const outside = faults.map(({ node }) => node);
  const core = Array.from({ length: size }, (_, i) => `n${i + 1}`).filter((id) => !outside.includes(id));
  const plan = { core, outside, faults, flushUs: {}, idleUs: null };
  expect(hasKnownStall(plan, { hasElections: true })).toBe(expected);
  expect(hasKnownStall(plan, {})).toBe(false);
});

test.each([
  ['a service that adds members', true, ['s1', 's2'], 300_000, true],
  ['a shorter lag', true, ['s1', 's2'], 299_999, false],
  ['no membership change', true, [], 300_000, false],
  ['a node class', false, ['s1', 's2'], 300_000, false],
])('hasKnownStall with a member that is far behind, and %s', (_, admitsDisks, spares, lagUs, expected) => {
  const faults = [{ kind: 'far-behind', node: 'n3', lagUs }];
  const plan = { core: ['n1', 'n2', ...spares], outside: ['n3'], faults, flushUs: {}, idleUs: null };
  expect(hasKnownStall(plan, { hasElections: true, admitsDisks })).toBe(expected);
});
