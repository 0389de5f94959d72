/**
 * Bursts of reads. Each read is a separate step, so scanning the queue in every step would block the node for minutes.
 */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const WAITING = 1_000;

/** Requests one more read and counts that step's accesses to the read queue. */
function looksOfNextRead(harness: Harness, id: string): number {
  let looks = 0;
  const get = (list: object, name: string | symbol) => {
    looks++;
    return Reflect.get(list, name);
  };
  Object.assign(harness.state(id), { pendingReads: new Proxy(harness.state(id).pendingReads, { get }) });
  harness.read(id);
  return looks;
}

test.each(['n1', 'n2'])('a read on %s has constant cost while many wait for a round, and all complete', (id) => {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.settle();
  const refs = Array.from({ length: WAITING }, () => harness.read(id));
  expect(looksOfNextRead(harness, id)).toBeLessThan(50);
  harness.settle();
  expect(new Set(refs.map((ref) => harness.outcome(ref)))).toEqual(new Set(['readable']));
});

test('a lease read has constant cost while many wait for the state machine', () => {
  const harness = new Harness(undefined, { leaseReads: { maxDriftPpm: 100_000 } });
  harness.pass(300, 1, []); // Wait out the startup period in which nodes make no promises.
  harness.elect('n1', ['n2', 'n3']);
  harness.settle();
  harness.wake('n1');
  harness.settle();
  // The followers choose the command. The leader applies it once its own disk has it.
  harness.propose('n1', 'a');
  harness.deliver({ type: 'accept' });
  for (const id of ['n2', 'n3']) harness.flush(id);
  harness.deliver({ type: 'accepted' });
  const refs = Array.from({ length: WAITING }, () => harness.read('n1'));
  expect(harness.state('n1').pendingReads.filter(({ index }) => index === 1)).toHaveLength(WAITING);
  expect(looksOfNextRead(harness, 'n1')).toBeLessThan(50);
  harness.settle();
  expect(new Set(refs.map((ref) => harness.outcome(ref)))).toEqual(new Set(['readable']));
});
