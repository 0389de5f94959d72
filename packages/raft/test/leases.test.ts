/** Whatever else happens while a leader has a lease: nobody is elected, so what it reads is new (R11, thesis §6.4.1). */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const LEASE = { leaseReads: { maxDriftPpm: 0 } };

/** Something new is written by one, and another is asked that has heard nothing of it: both must not succeed. */
function expectNoStaleRead(hand: Hand, reader: string, writer: string, ids: readonly string[]): void {
  const written = hand.propose(writer, 'new');
  hand.settle(ids);
  const read = hand.read(reader);
  expect([hand.outcome(writer, written), hand.outcome(reader, read)]).not.toEqual(['applied', 'readable']);
}

test('R11: who learned of a later term from somebody else helps nobody to power while it hears a leader', () => {
  const hand = new Hand(3, LEASE);
  hand.elect('n1');
  hand.timeout('n1');
  for (const id of ['n2', 'n3']) hand.deliver(hand.take('n1', id));
  hand.now += 60;
  hand.settle();
  hand.now += 40; // n1 is late: both others ask beforehand
  for (const id of ['n2', 'n3']) hand.step(id, { type: 'timeout' });
  const asked = hand.take('n2', 'n3', 'preVote');
  hand.deliver(hand.take('n3', 'n2', 'preVote'));
  const granted = hand.take('n2', 'n3', 'preVoteResult');
  hand.wire = [];
  hand.step('n1', { type: 'timeout' }); // n2 hears it again, and n1 has a lease
  hand.deliver(hand.take('n1', 'n2', 'appendEntries'));
  hand.deliver(hand.take('n2', 'n1', 'appendEntriesResult'));
  hand.wire = [];
  hand.deliver(granted);
  hand.persist('n3'); // n3 stands
  const request = hand.take('n3', 'n2', 'requestVote');
  hand.deliver(asked);
  hand.deliver(hand.take('n3', 'n2', 'preVoteResult')); // a refusal tells n2 the term of n3
  hand.wire = [];
  hand.deliver(request);
  hand.settle(['n2', 'n3']);
  expectNoStaleRead(hand, 'n1', 'n3', ['n2', 'n3']);
});

test('R11: a leader that leaves has no lease on the only voter that is left, which may lead at once when it comes back', () => {
  const hand = new Hand(2, LEASE);
  hand.elect('n1');
  hand.change('n1', 'n2');
  hand.deliver(hand.take('n1', 'n2', 'appendEntries'));
  hand.persist('n2');
  hand.wire = []; // n1 does not hear that
  hand.start('n2');
  if (hand.now >= hand.core('n2').deadline()) hand.step('n2', { type: 'timeout' });
  hand.settle(['n2']);
  expectNoStaleRead(hand, 'n1', 'n2', ['n2']);
});

test('R11: who answered a leader before its first write was durable comes back, and waits for that leader', () => {
  const hand = new Hand(3, LEASE);
  hand.elect('n3', ['n1', 'n3']);
  hand.transfer('n3', 'n1');
  hand.settle(['n1', 'n3']);
  hand.heartbeat('n1', ['n1', 'n3']);
  const voters = hand.ids.map((id) => ({ id, incarnation: 1, address: '' }));
  hand.wipe('n2', { bootstrap: { voters, outgoing: null, learners: [] } }); // as at its first start
  for (let i = 0; i < 4; i++) {
    hand.wire = []; // n3 hears nothing any more
    hand.timeout('n1');
  }
  hand.deliver(hand.take('n1', 'n2'));
  hand.deliver(hand.take('n2', 'n1')); // a refusal, at once
  hand.now += 20;
  expect(hand.nodes.get('n2')!.records).toEqual([]);
  hand.start('n2');
  hand.step('n3', { type: 'timeout' });
  hand.wire = hand.wire.filter(({ to }) => to !== 'n1');
  hand.settle(['n2', 'n3']);
  expectNoStaleRead(hand, 'n1', 'n3', ['n2', 'n3']);
});

test('R11: a leader that has left, and can’t hand over since its disk is full, has no lease on those who stay', () => {
  const hand = new Hand(2, LEASE);
  hand.elect('n1');
  hand.change('n1', 'n2');
  hand.persist('n1');
  hand.propose('n1', 'x');
  hand.refuse('n1');
  hand.deliver(hand.take('n1', 'n2', 'appendEntries')); // of 'x' n2 hears nothing
  hand.wire = [];
  hand.persist('n2');
  hand.deliver(hand.take('n2', 'n1', 'appendEntriesResult')); // committed: n2 is the only voter
  hand.wire = [];
  hand.read('n2');
  while (hand.wire.length > 0) hand.deliver(hand.wire.shift()!); // n2 learns that
  hand.step('n2', { type: 'takeSnapshot' });
  hand.persist('n2');
  hand.wire = [];
  hand.start('n2');
  if (hand.now >= hand.core('n2').deadline()) hand.step('n2', { type: 'timeout' });
  hand.settle(['n2']);
  expectNoStaleRead(hand, 'n1', 'n2', ['n2']);
});

test('R11: a leader whose clock stood still has no lease, nor gets one from answers to older rounds', () => {
  const hand = new Hand(3, LEASE);
  hand.elect('n1');
  expect(hand.outcome('n1', hand.read('n1'))).toBe('readable'); // by its lease, at once
  hand.timeout('n1');
  for (const id of ['n2', 'n3']) hand.deliver(hand.take('n1', id));
  const [answer] = [hand.take('n2', 'n1')]; // on its way while the machine of n1 is suspended
  hand.wire = [];
  hand.step('n1', { type: 'endLease' });
  hand.deliver(answer);
  const read = hand.read('n1');
  expect(hand.outcome('n1', read)).toBeUndefined();
  hand.settle();
  expect(hand.outcome('n1', read)).toBe('readable');
  expect(hand.outcome('n1', hand.read('n1'))).toBe('readable'); // the new round gives a new lease
});
