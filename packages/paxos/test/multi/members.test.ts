/** Scripted Multi-Paxos reconfiguration scenarios. Each ID in a title has a mutant in `test/multi/mutants.ts`. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const OLD = ['n1', 'n2', 'n3'];
const NEW = ['n4', 'n5', 'n6'];

/**
 * Leader n1 has replicated `a` in slot 1, and the new nodes have stored the probe in slot 2. Slot 3 is about to change the
 * membership.
 */
function changing(options: ConstructorParameters<typeof Harness>[1] = {}): {
  readonly harness: Harness;
  readonly ref: number;
} {
  const harness = new Harness(OLD, { reconfigurationDelaySlots: 2, ...options });
  for (const id of NEW) harness.join(id);
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.wake('n1');
  harness.settle();
  const ref = harness.changeMembers('n1', NEW);
  while (harness.state('n1').leading!.proposed === null) {
    harness.wake('n1');
    for (const id of NEW) {
      for (const [from, to] of [
        ['n1', id],
        [id, 'n1'],
      ] as const) {
        if (harness.waiting({ from, to }).length > 0) harness.deliver({ from, to });
        harness.flush(id);
      }
    }
    if (harness.now > 10_000) throw new Error('the new nodes do not catch up');
  }
  return { harness, ref };
}

test('P17: no slot of a new configuration is used before the reconfiguration is chosen', () => {
  const { harness } = changing();
  harness.drop();
  const refs = ['b', 'c', 'd'].map((word) => harness.propose('n1', word));
  expect(refs.map((ref) => harness.outcome(ref))).toEqual([null, 'busy', 'busy']); // slot 4 has the old members, slot 5 the new ones
  expect(harness.state('n1').log.lastIndex).toBe(4);
});

test('P17: a leader that recovers a reconfiguration does not continue with the old members', () => {
  const { harness } = changing({ reconfigurationDelaySlots: 1 });
  // n3's vote completes the quorum for the change, but n3 never learns that. The new members then choose x.
  harness.flush('n1');
  harness.deliver({ to: 'n3', type: 'accept' });
  harness.flush('n3');
  harness.deliver({ from: 'n3', type: 'accepted' });
  harness.settle(['n1', ...NEW]);
  harness.propose('n1', 'x');
  harness.settle(['n1', ...NEW]);
  expect(harness.applied('n1')).toEqual(['a', 'x']);
  harness.elect('n2', ['n3']);
  const ref = harness.propose('n2', 'y');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(ref)).not.toBe('applied');
  expect(harness.applied('n2')).toEqual(['a']);
});

test('P17: while both configurations have open slots, an election needs quorums of both', () => {
  const { harness } = changing({ reconfigurationDelaySlots: 5 });
  harness.settle(['n1', 'n2', 'n4']);
  harness.drop();
  expect(harness.state('n4').epochs).toHaveLength(2);
  harness.campaign('n4');
  harness.settle(NEW);
  expect(harness.state('n4').role).toBe('candidate');
});

test('P17: a removed node does not disrupt elections', () => {
  const { harness, ref } = changing();
  harness.settle(['n1', 'n2', ...NEW]);
  for (let round = 0; harness.outcome(ref) === null && round < 10; round++) {
    harness.wake('n1');
    harness.settle(['n1', 'n2', ...NEW]);
  }
  expect(harness.outcome(ref)).toBe('changed');
  // There is no leader, and n3 does not know that it was removed.
  harness.now += 10_000;
  const { promised } = harness.state('n4');
  harness.campaign('n3');
  for (const { message } of harness.waiting({ from: 'n3', to: 'n2' }))
    harness.deliver({ from: 'n3', to: 'n4', message });
  expect(harness.state('n4').promised).toEqual(promised);
});

test('P17: the old members can stop once the change completes, even if all new members restart', () => {
  const { harness, ref } = changing();
  for (let round = 0; harness.outcome(ref) === null; round++) {
    if (round > 50) throw new Error('the change does not complete');
    if (harness.waiting().length === 0) harness.wake('n1');
    for (const envelope of harness.waiting()) {
      if (harness.outcome(ref) !== null) break;
      harness.deliver(envelope);
      harness.flush(envelope.to);
    }
  }
  harness.drop();
  for (const id of NEW) harness.restart(id);
  for (let turn = 0; !NEW.some((id) => harness.state(id).role === 'leader'); turn++) {
    if (turn > 20) throw new Error('no leader is elected');
    harness.pass(200, 1, NEW);
  }
  const leader = NEW.find((id) => harness.state(id).role === 'leader')!;
  const last = harness.propose(leader, 'b');
  harness.settle(NEW);
  expect(harness.outcome(last)).toBe('applied');
});

/**
 * The old members have chosen the change and all slots before it takes effect, but the new members have received none
 * of them.
 */
function cutOff(): Harness {
  const { harness } = changing({ electionTimeoutMs: { min: 20, max: 40 }, heartbeatMs: 5 });
  harness.settle(OLD);
  harness.pass(100, 1, OLD);
  expect(harness.state('n2').chosenIndex).toBe(4);
  expect(harness.state('n4').epochs).toHaveLength(1);
  return harness;
}

test('new members that were down when the configuration took effect still get a leader', () => {
  const harness = cutOff();
  harness.pass(1_000, 1);
  const leader = NEW.find((id) => harness.state(id).role === 'leader')!;
  const ref = harness.propose(leader, 'b');
  harness.settle(NEW);
  expect(harness.outcome(ref)).toBe('applied');
});

test('old members that have the log only in a snapshot lead until the new members catch up', () => {
  const harness = cutOff();
  for (const id of OLD) {
    harness.takeSnapshot(id);
    harness.flush(id);
    harness.restart(id);
    harness.slow.add(id);
  }
  harness.pass(1_000, 1);
  expect(OLD.some((id) => harness.state(id).role === 'leader')).toBe(true);
  harness.slow.clear();
  for (const id of OLD) harness.node(id).finishSnapshots();
  harness.pass(1_000, 1);
  expect(NEW.some((id) => harness.state(id).role === 'leader')).toBe(true);
});

test('P14: a leader rejects a change that lists it with an incarnation that it does not have', () => {
  const harness = new Harness(['n1']);
  harness.elect('n1', []);
  const ref = harness.changeMembers('n1', ['n1'], 2);
  harness.settle();
  expect(harness.answerTo(ref)).toMatchObject({ outcome: 'refused', reason: 'bad-member' });
});

test('a change queued behind an automatic readmission can be cancelled', () => {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.corrupt('n3', 1);
  while (harness.state('n1').leading!.proposed === null) {
    harness.wake('n1');
    harness.settle(['n1', 'n3']);
  }
  const change = harness.changeMembers('n1', ['n1', 'n2']);
  const cancel = harness.cancelChange('n1');
  expect([harness.outcome(change), harness.outcome(cancel)]).toEqual(['cancelled', 'cancelled']);
  const other = harness.changeMembers('n1', ['n1', 'n2', 'n3']);
  harness.pass(1_000, 1);
  expect(harness.outcome(other)).toBe('changed');
});

test('a chosen change cannot be cancelled', () => {
  const { harness, ref } = changing();
  harness.settle(OLD);
  expect(harness.state('n1').epochs).toHaveLength(2);
  const cancel = harness.cancelChange('n1');
  expect([harness.outcome(ref), harness.outcome(cancel)]).toEqual([null, 'refused']);
});

test('P15: a change waits for an indispensable voter whose log was corrupted while it was down', () => {
  const harness = new Harness(OLD, { reconfigurationDelaySlots: 2 });
  harness.join('n4');
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.corrupt('n2', 1);
  harness.pass(400, 1, ['n1', 'n3', 'n4']);
  const ref = harness.changeMembers('n1', ['n2', 'n4']);
  harness.pass(2_000, 1, ['n1', 'n3', 'n4']);
  harness.pass(2_000, 1);
  expect(harness.outcome(ref)).toBe('changed');
  expect(['n2', 'n4'].some((id) => harness.state(id).role === 'leader')).toBe(true);
});
