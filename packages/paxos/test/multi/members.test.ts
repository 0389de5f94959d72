/** Scripted Multi-Paxos reconfiguration scenarios. Each ID in a title has a mutant in `test/multi/mutants.ts`. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const OLD = ['n1', 'n2', 'n3'];
const NEW = ['n4', 'n5', 'n6'];

/**
 * Leader n1 has replicated `a` in slot 1, and the new nodes have caught up. Slot 2 is about to change the membership.
 */
function changing(options: ConstructorParameters<typeof Hand>[1] = {}): { readonly hand: Hand; readonly ref: number } {
  const hand = new Hand(OLD, { reconfigurationDelaySlots: 2, ...options });
  for (const id of NEW) hand.join(id);
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  const ref = hand.changeMembers('n1', NEW);
  while (hand.state('n1').leading!.proposed === null) {
    hand.wake('n1');
    for (const id of NEW) {
      for (const [from, to] of [
        ['n1', id],
        [id, 'n1'],
      ] as const) {
        if (hand.waiting({ from, to }).length > 0) hand.deliver({ from, to });
        hand.flush(id);
      }
    }
    if (hand.now > 10_000) throw new Error('the new nodes do not catch up');
  }
  return { hand, ref };
}

test('P17: no slot of a new configuration is used before the reconfiguration is chosen', () => {
  const { hand } = changing();
  hand.lose();
  const refs = ['b', 'c', 'd'].map((word) => hand.propose('n1', word));
  expect(refs.map((ref) => hand.outcome(ref))).toEqual([null, 'busy', 'busy']); // slot 3 has the old members, slot 4 the new ones
  expect(hand.state('n1').log.lastIndex).toBe(3);
});

test('P17: a leader that recovers a reconfiguration does not continue with the old members', () => {
  const { hand } = changing({ reconfigurationDelaySlots: 1 });
  // n3's vote completes the quorum for the change, but n3 never learns that. The new members then choose x.
  hand.flush('n1');
  hand.deliver({ to: 'n3', type: 'accept' });
  hand.flush('n3');
  hand.deliver({ from: 'n3', type: 'accepted' });
  hand.settle(['n1', ...NEW]);
  hand.propose('n1', 'x');
  hand.settle(['n1', ...NEW]);
  expect(hand.applied('n1')).toEqual(['a', 'x']);
  hand.elect('n2', ['n3']);
  const ref = hand.propose('n2', 'y');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(ref)).not.toBe('applied');
  expect(hand.applied('n2')).toEqual(['a']);
});

test('P17: while both configurations have open slots, an election needs quorums of both', () => {
  const { hand } = changing({ reconfigurationDelaySlots: 5 });
  hand.settle(['n1', 'n2', 'n4']);
  hand.lose();
  expect(hand.state('n4').eras).toHaveLength(2);
  hand.stand('n4');
  hand.settle(NEW);
  expect(hand.state('n4').role).toBe('candidate');
});

test('P17: a removed node does not disrupt elections', () => {
  const { hand, ref } = changing();
  hand.settle(['n1', 'n2', ...NEW]);
  for (let round = 0; hand.outcome(ref) === null && round < 10; round++) {
    hand.wake('n1');
    hand.settle(['n1', 'n2', ...NEW]);
  }
  expect(hand.outcome(ref)).toBe('changed');
  // There is no leader, and n3 does not know that it was removed.
  hand.now += 10_000;
  const { promised } = hand.state('n4');
  hand.stand('n3');
  for (const { message } of hand.waiting({ from: 'n3', to: 'n2' })) hand.deliverOne({ from: 'n3', to: 'n4', message });
  expect(hand.state('n4').promised).toEqual(promised);
});

test('P17: the old members can stop once the change completes, even if all new members restart', () => {
  const { hand, ref } = changing();
  for (let round = 0; hand.outcome(ref) === null; round++) {
    if (round > 50) throw new Error('the change does not complete');
    if (hand.waiting().length === 0) hand.wake('n1');
    for (const letter of hand.waiting()) {
      if (hand.outcome(ref) !== null) break;
      hand.deliverOne(letter);
      hand.flush(letter.to);
    }
  }
  hand.lose();
  for (const id of NEW) hand.restart(id);
  for (let turn = 0; !NEW.some((id) => hand.state(id).role === 'leader'); turn++) {
    if (turn > 20) throw new Error('no leader is elected');
    hand.pass(200, 1, NEW);
  }
  const leader = NEW.find((id) => hand.state(id).role === 'leader')!;
  const last = hand.propose(leader, 'b');
  hand.settle(NEW);
  expect(hand.outcome(last)).toBe('applied');
});

/**
 * The old members have chosen the change and all slots before it takes effect, but the new members have received none
 * of them.
 */
function cutOff(): Hand {
  const { hand } = changing({ electionTimeoutMs: { min: 20, max: 40 }, heartbeatMs: 5 });
  hand.settle(OLD);
  hand.pass(100, 1, OLD);
  expect(hand.state('n2').chosenIndex).toBe(3);
  expect(hand.state('n4').eras).toHaveLength(1);
  return hand;
}

test('new members that were down when the configuration took effect still get a leader', () => {
  const hand = cutOff();
  hand.pass(1_000, 1);
  const leader = NEW.find((id) => hand.state(id).role === 'leader')!;
  const ref = hand.propose(leader, 'b');
  hand.settle(NEW);
  expect(hand.outcome(ref)).toBe('applied');
});

test('old members that have the log only in a snapshot lead until the new members catch up', () => {
  const hand = cutOff();
  for (const id of OLD) {
    hand.takeSnapshot(id);
    hand.flush(id);
    hand.restart(id);
  }
  hand.pass(1_000, 1);
  expect(OLD.some((id) => hand.state(id).role === 'leader')).toBe(true);
});

test('P14: a leader rejects a change that lists it with an incarnation that it does not have', () => {
  const hand = new Hand(['n1']);
  hand.elect('n1', []);
  const ref = hand.changeMembers('n1', ['n1'], 2);
  hand.settle();
  expect(hand.answers.get(ref)).toMatchObject({ outcome: 'refused', reason: 'bad-member' });
});

test('a change queued behind an automatic readmission can be cancelled', () => {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle();
  hand.damage('n3', 1);
  while (hand.state('n1').leading!.proposed === null) {
    hand.wake('n1');
    hand.settle(['n1', 'n3']);
  }
  const change = hand.changeMembers('n1', ['n1', 'n2']);
  const cancel = hand.cancelChange('n1');
  expect([hand.outcome(change), hand.outcome(cancel)]).toEqual(['cancelled', 'cancelled']);
  const other = hand.changeMembers('n1', ['n1', 'n2', 'n3']);
  hand.pass(1_000, 1);
  expect(hand.outcome(other)).toBe('changed');
});

test('a chosen change cannot be cancelled', () => {
  const { hand, ref } = changing();
  hand.settle(OLD);
  expect(hand.state('n1').eras).toHaveLength(2);
  const cancel = hand.cancelChange('n1');
  expect([hand.outcome(ref), hand.outcome(cancel)]).toEqual([null, 'refused']);
});

test('P15: a change waits for an indispensable voter whose log was corrupted while it was down', () => {
  const hand = new Hand(OLD, { reconfigurationDelaySlots: 2 });
  hand.join('n4');
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle();
  hand.damage('n2', 1);
  hand.pass(400, 1, ['n1', 'n3', 'n4']);
  const ref = hand.changeMembers('n1', ['n2', 'n4']);
  hand.pass(2_000, 1, ['n1', 'n3', 'n4']);
  hand.pass(2_000, 1);
  expect(hand.outcome(ref)).toBe('changed');
  expect(['n2', 'n4'].some((id) => hand.state(id).role === 'leader')).toBe(true);
});
