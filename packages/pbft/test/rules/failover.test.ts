/** View changes long after the last checkpoint. */
import { expect, test } from 'vitest';
import { REPEATED_SLOTS } from '../../src/view-change/view-change.ts';
import { only, Replica, requestOf } from './replica.ts';

function afterSlots(executed: number, prepared = executed) {
  const replica = new Replica('n4', { checkpointSlots: 1_024 });
  for (let sequence = 1; sequence <= executed; sequence++) replica.decided(sequence, 'a');
  return { replica, prepared: Array.from({ length: prepared }, (_, i) => replica.certificate(0, i + 1, 'a')) };
}

test('a new view repeats the votes only for the last executed slots, and a peer gets the others as decisions', () => {
  const { replica, prepared } = afterSlots(40);
  replica.newView(1, { prepared });
  const votes = only('prepare', replica.persist());
  expect([votes.length, votes.at(-1)]).toEqual([REPEATED_SLOTS, 'prepare 1.40 a']);
  expect(replica.status(0)).toContain('decided 1');
});

test.each([
  { slots: 255, timeoutMs: 1_000 },
  { slots: 512, timeoutMs: 3_000 },
])('the next primary has $timeoutMs ms for a NEW-VIEW of $slots slots', ({ slots, timeoutMs }) => {
  const { replica } = afterSlots(slots);
  replica.viewChanges(1, [1, 2]);
  replica.persist();
  expect(replica.runTo(timeoutMs - 1)).not.toContain('suspect 1');
  expect(replica.runTo(timeoutMs)).toContain('suspect 1');
});

test('the slots of a NEW-VIEW extend the deadline of a request, and later slots do not', () => {
  const { replica, prepared } = afterSlots(0, 2);
  replica.newView(1, { prepared });
  replica.submit(requestOf('z'));
  replica.vouch(requestOf('z'), 0, 2);
  for (const sequence of [1, 2, 3]) {
    expect(replica.runTo(800 * sequence)).not.toContain('suspect 1');
    replica.decided(sequence, 'a', 1);
  }
  expect(replica.runTo(2_600)).toContain('suspect 1');
});
