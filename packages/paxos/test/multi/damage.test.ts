/** Recovery from corruption of acknowledged records. */
import { expect, test } from 'vitest';
import { type MultiPaxosCore, multiPaxos } from '../../src/index.ts';
import { Harness } from './harness.ts';

/** Leader n1 gets a chosen, and then b with only n2's vote. Then n2 loses all records but the first. */
function damaged(): Harness {
  const harness = new Harness(undefined, { reconfigurationDelaySlots: 2 });
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.propose('n1', 'b');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toEqual(['a', 'b']);
  harness.corrupt('n2', 1);
  return harness;
}

test('P15: an acceptor with a corrupted log does not vote until it is readmitted', () => {
  const harness = damaged();
  harness.now += 1_000;
  harness.campaign('n3');
  harness.pass(1_000, 1, ['n2', 'n3']);
  expect(harness.state('n3').role).not.toBe('leader'); // b would be lost
  expect(harness.state('n2').role).toBe('follower');
  // The leader returns and readmits n2 without needing n3.
  harness.pass(2_000, 1);
  const leader = ['n1', 'n3'].find((id) => harness.state(id).role === 'leader')!;
  const last = harness.propose(leader, 'c');
  harness.pass(30, 1, [leader, 'n2']);
  expect(harness.outcome(last)).toBe('applied');
  expect(harness.applied('n2')).toEqual(['a', 'b', 'c']);
});

test('each corruption produces a new disk generation', () => {
  const harness = damaged();
  for (const boot of [2, 3, 4]) {
    harness.pass(2_000, 1);
    const voter = harness
      .state('n1')
      .epochs.at(-1)!
      .members.voters.find(({ id }) => id === 'n2');
    expect(voter!.since).toBe(boot);
    harness.corrupt('n2', 2);
  }
});

test('P21: timestamps do not decrease for a state machine that is ahead of its corrupted log', () => {
  const { recover, encodeRecords, decodeMessage, encodeMessage } = multiPaxos({ cluster: 'test' });
  const recovery = { id: 'n2', boot: 2, appliedIndex: 2, nextPosition: 9, snapshots: [], damage: { resumeAt: 9 } };
  const { core, outputs } = recover({}, recovery, [], 0);
  const harness = damaged();
  const { log, configurationHash, promised, epochs } = harness.state('n1');
  const ballot = promised!;
  const value = (index: number, timeMs: number) => ({ ...log.at(1)!, index, ballot, origin: ballot, timeMs });
  const entries = [value(1, 50), value(2, 9_000), value(3, 70)];
  const founders = epochs[0]!.members;
  const message = {
    type: 'accept',
    mark: configurationHash,
    disk: 1,
    ballot,
    round: 1,
    chosenIndex: 3,
    first: 1,
    entries,
    founders,
    readable: 1,
  } as const;
  const persisted = outputs.findLast((output) => output.type === 'persist')!;
  encodeRecords(persisted.writes);
  core.step({ type: 'persisted', id: persisted.id, position: 9 }, 1);
  const voted = core.step({ type: 'receive', from: 'n1', message: decodeMessage(encodeMessage(message)) }, 2);
  const written = voted.findLast((output) => output.type === 'persist')!;
  const applied = core
    .step({ type: 'persisted', id: written.id, position: 12 }, 3)
    .find(({ type }) => type === 'apply');
  expect(applied).toMatchObject({ entries: [{ index: 3, timeMs: 9_000 }] });
  expect((core as MultiPaxosCore).state.chosenIndex).toBe(3);
});
