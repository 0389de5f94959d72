/** What each member can hold, and what the leader makes of it (`src/entry-size-limit.ts`). */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

const LARGE = 'x'.repeat(500);

test('R46: a command that one member can’t take is refused, and the next small one is applied', () => {
  const hand = new Hand(3);
  hand.start('n3', { entryBytes: 400 });
  hand.elect('n1');
  const large = hand.propose('n1', LARGE);
  const small = hand.propose('n1', 'small');
  hand.settle();
  expect(hand.answer('n1', large)).toMatchObject({ answer: { outcome: 'too-large', commandBytes: 400 } });
  expect(hand.outcome('n1', small)).toBe('applied');
});

test('a leader of the first release passes over what a member says of it: nothing is acknowledged, and nothing steps back', () => {
  const hand = new Hand(3);
  hand.start('n2', { entryBytes: 400 });
  hand.elect('n1');
  const { matchIndex, nextIndex, mode, ackedRound } = hand.state('n1').progress.get('n2')!;
  expect([mode, matchIndex, nextIndex]).toEqual(['replicate', 2, 3]);
  expect(ackedRound).toBeGreaterThan(0);
});

test('a member says it to each new leader, and again after a while: the first may be lost', () => {
  const hand = new Hand(3);
  hand.start('n2', { entryBytes: 400 });
  hand.elect('n1', ['n1', 'n3']);
  const isCapacity = ({ message }: (typeof hand.wire)[number]) =>
    message.type === 'appendEntriesResult' && !message.result.matched && message.result.rejectedIndex > 2 ** 52;
  let said = 0;
  for (let i = 0; i < 25; i++) {
    hand.timeout('n1');
    for (const letter of hand.wire.splice(0)) if (!isCapacity(letter)) hand.deliver(letter);
    hand.persist('n2');
    said += hand.wire.filter(isCapacity).length;
  }
  expect(said).toBeGreaterThan(1);
  expect(said).toBeLessThan(5);
});

test('appends, chunks of snapshots and records stay within what the smallest member takes', () => {
  const hand = new Hand(3, { keepBytes: 0, snapshotAfterBytes: null });
  for (const id of hand.ids) hand.start(id, { entryBytes: 400 });
  hand.elect('n1', ['n1', 'n2']);
  hand.propose('n1', ...Array.from({ length: 12 }, () => 'x'.repeat(100)));
  const sizes = (all: readonly (readonly { readonly bytes: Uint8Array }[])[]) =>
    all.map((entries) => entries.reduce((sum, { bytes }) => sum + bytes.length, 0));
  const writes = hand.nodes.get('n1')!.writing.flatMap((each) => each.writes);
  const sent = hand.wire.map(({ message }) => (message.type === 'appendEntries' ? message.entries : []));
  expect(Math.max(...sizes(writes.map((record) => (record.type === 'entries' ? record.entries : []))))).toBe(300);
  expect(Math.max(...sizes(sent))).toBe(300);
  hand.settle(['n1', 'n2']);
  hand.step('n1', { type: 'takeSnapshot' });
  hand.settle(['n1', 'n2']);
  hand.start('n3');
  const chunks: number[] = [];
  hand.watch = (_, input) => {
    if (input.type === 'receive' && input.message.type === 'installSnapshot') chunks.push(input.message.bytes.length);
  };
  for (let i = 0; i < 12; i++) hand.heartbeat('n1');
  expect(Math.max(...chunks)).toBe(200);
  expect(hand.applied('n3')).toHaveLength(12);
});
