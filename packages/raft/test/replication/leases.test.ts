/** No other leader is elected while a lease is valid, so lease reads are never stale (R11, thesis §6.4.1). */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

const LEASE = { leaseReads: { maxDriftPpm: 0 } };

/** Writes on one node and reads on another that has not seen the write. At most one of the two may succeed. */
function expectNoStaleRead(harness: Harness, reader: string, writer: string, ids: readonly string[]): void {
  const written = harness.propose(writer, 'new');
  harness.settle(ids);
  const read = harness.read(reader);
  expect([harness.outcome(writer, written), harness.outcome(reader, read)]).not.toEqual(['applied', 'readable']);
}

test('R11: a node with a live leader does not vote in a later term that it learned from another node', () => {
  const harness = new Harness(3, LEASE);
  harness.elect('n1');
  harness.wake('n1');
  for (const id of ['n2', 'n3']) harness.deliver(harness.take('n1', id));
  harness.now += 60;
  harness.settle();
  harness.now += 40; // n1 is late, so both followers start a pre-vote.
  for (const id of ['n2', 'n3']) harness.step(id, { type: 'timeout' });
  const asked = harness.take('n2', 'n3', 'preVote');
  harness.deliver(harness.take('n3', 'n2', 'preVote'));
  const granted = harness.take('n2', 'n3', 'preVoteResult');
  harness.drop();
  harness.step('n1', { type: 'timeout' }); // n2 receives a heartbeat again, and n1 has a lease.
  harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
  harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult'));
  harness.drop();
  harness.deliver(granted);
  harness.flush('n3'); // n3 campaigns.
  const request = harness.take('n3', 'n2', 'requestVote');
  harness.deliver(asked);
  harness.deliver(harness.take('n3', 'n2', 'preVoteResult')); // The rejection gives n2 the term of n3.
  harness.drop();
  harness.deliver(request);
  harness.settle(['n2', 'n3']);
  expectNoStaleRead(harness, 'n1', 'n3', ['n2', 'n3']);
});

test('R11: a removed leader has no lease based on the only remaining voter, which can lead immediately after a restart', () => {
  const harness = new Harness(2, LEASE);
  harness.elect('n1');
  harness.appendChange('n1', 'n2');
  harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
  harness.flush('n2');
  harness.drop(); // n1 does not receive that.
  harness.restart('n2');
  if (harness.now >= harness.core('n2').deadline()) harness.step('n2', { type: 'timeout' });
  harness.settle(['n2']);
  expectNoStaleRead(harness, 'n1', 'n2', ['n2']);
});

test('R11: a node that responded to a leader before its first write was durable does not vote right after a restart', () => {
  const harness = new Harness(3, LEASE);
  harness.elect('n3', ['n1', 'n3']);
  harness.transfer('n3', 'n1');
  harness.settle(['n1', 'n3']);
  harness.heartbeat('n1', ['n1', 'n3']);
  const voters = harness.ids.map((id) => ({ id, incarnation: 1, address: '' }));
  harness.wipe('n2', { bootstrap: { voters, outgoing: null, learners: [] } }); // as at its first start
  for (let i = 0; i < 4; i++) {
    harness.drop(); // n3 receives nothing more.
    harness.wake('n1');
  }
  harness.deliver(harness.take('n1', 'n2'));
  harness.deliver(harness.take('n2', 'n1')); // An immediate rejection.
  harness.now += 20;
  expect(harness.node('n2').records).toEqual([]);
  harness.restart('n2');
  harness.step('n3', { type: 'timeout' });
  harness.drop({ to: 'n1' });
  harness.settle(['n2', 'n3']);
  expectNoStaleRead(harness, 'n1', 'n3', ['n2', 'n3']);
});

test('R11: a removed leader that cannot transfer leadership because its disk is full has no lease', () => {
  const harness = new Harness(2, LEASE);
  harness.elect('n1');
  harness.appendChange('n1', 'n2');
  harness.flush('n1');
  harness.propose('n1', 'x');
  harness.refuse('n1');
  harness.deliver(harness.take('n1', 'n2', 'appendEntries')); // n2 does not receive 'x'.
  harness.drop();
  harness.flush('n2');
  harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult')); // committed: n2 is the only voter
  harness.drop();
  harness.read('n2');
  while (harness.mail.length > 0) harness.deliver(harness.mail.shift()!); // n2 learns that
  harness.step('n2', { type: 'takeSnapshot' });
  harness.flush('n2');
  harness.drop();
  harness.restart('n2');
  if (harness.now >= harness.core('n2').deadline()) harness.step('n2', { type: 'timeout' });
  harness.settle(['n2']);
  expectNoStaleRead(harness, 'n1', 'n2', ['n2']);
});

test('R11: a leader whose clock was stopped has no lease, even after responses to earlier rounds', () => {
  const harness = new Harness(3, LEASE);
  harness.elect('n1');
  expect(harness.outcome('n1', harness.read('n1'))).toBe('readable'); // Served immediately from the lease.
  harness.wake('n1');
  for (const id of ['n2', 'n3']) harness.deliver(harness.take('n1', id));
  const [answer] = [harness.take('n2', 'n1')]; // In flight while the machine of n1 is suspended.
  harness.drop();
  harness.step('n1', { type: 'endLease' });
  harness.deliver(answer);
  const read = harness.read('n1');
  expect(harness.outcome('n1', read)).toBeUndefined();
  harness.settle();
  expect(harness.outcome('n1', read)).toBe('readable');
  expect(harness.outcome('n1', harness.read('n1'))).toBe('readable'); // the new round gives a new lease
});
