/** Per-member entry size limits, and how the leader enforces them. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

const LARGE = 'x'.repeat(500);

test('R46: a command above one member’s limit is rejected, and the next small command is applied', () => {
  const harness = new Harness(3);
  harness.restart('n3', { entryBytes: 400 });
  harness.elect('n1');
  const large = harness.propose('n1', LARGE);
  const small = harness.propose('n1', 'small');
  harness.settle();
  expect(harness.answer('n1', large)).toMatchObject({ answer: { outcome: 'too-large', commandBytes: 400 } });
  expect(harness.outcome('n1', small)).toBe('applied');
});

test('a leader of the first release ignores a size limit report', () => {
  const harness = new Harness(3);
  harness.restart('n2', { entryBytes: 400 });
  harness.elect('n1');
  const { matchIndex, nextIndex, mode, ackedRound } = harness.state('n1').progress.get('n2')!;
  expect([mode, matchIndex, nextIndex]).toEqual(['replicate', 2, 3]);
  expect(ackedRound).toBeGreaterThan(0);
});

test('a member reports its limit to each new leader, and repeats it periodically', () => {
  const harness = new Harness(3);
  harness.restart('n2', { entryBytes: 400 });
  harness.elect('n1', ['n1', 'n3']);
  const isCapacity = ({ message }: (typeof harness.mail)[number]) =>
    message.type === 'appendEntriesResult' && !message.result.matched && message.result.rejectedIndex > 2 ** 52;
  let said = 0;
  for (let i = 0; i < 25; i++) {
    harness.wake('n1');
    for (const envelope of harness.mail.splice(0)) if (!isCapacity(envelope)) harness.deliver(envelope);
    harness.flush('n2');
    said += harness.mail.filter(isCapacity).length;
  }
  expect(said).toBeGreaterThan(1);
  expect(said).toBeLessThan(5);
});

test('messages, snapshot chunks and records stay within the smallest member limit', () => {
  const harness = new Harness(3, { keepBytes: 0, snapshotAfterBytes: null });
  for (const id of harness.ids) harness.restart(id, { entryBytes: 400 });
  harness.elect('n1', ['n1', 'n2']);
  harness.propose('n1', ...Array.from({ length: 12 }, () => 'x'.repeat(100)));
  const sizes = (all: readonly (readonly { readonly bytes: Uint8Array }[])[]) =>
    all.map((entries) => entries.reduce((sum, { bytes }) => sum + bytes.length, 0));
  const writes = harness.node('n1').writing.flatMap((each) => each.writes);
  const sent = harness.mail.map(({ message }) => (message.type === 'appendEntries' ? message.entries : []));
  expect(Math.max(...sizes(writes.map((record) => (record.type === 'entries' ? record.entries : []))))).toBe(300);
  expect(Math.max(...sizes(sent))).toBe(300);
  harness.settle(['n1', 'n2']);
  harness.step('n1', { type: 'takeSnapshot' });
  harness.settle(['n1', 'n2']);
  harness.restart('n3');
  const chunks: number[] = [];
  harness.watch = (_, input) => {
    if (input.type === 'receive' && input.message.type === 'installSnapshot') chunks.push(input.message.bytes.length);
  };
  for (let i = 0; i < 12; i++) harness.heartbeat('n1');
  expect(Math.max(...chunks)).toBe(200);
  expect(harness.applied('n3')).toHaveLength(12);
});
