/** Corruption recovery: what a node that has lost durable records must not do, and how it is repaired. */
import { expect, test } from 'vitest';
import { Harness, sentBy } from '../harness.ts';
import { append, inject, matched, preVote, requestVote, termsOf } from '../message-builders.ts';
import { Transcript } from '../transcript.ts';

/** n1 is the leader, n2 is up to date and n3 is partitioned. Then n2 loses its entries from `index` on. */
function damaged(index = 3): Harness {
  const harness = new Harness(3);
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle(['n1', 'n2']);
  harness.propose('n1', 'b');
  harness.settle(['n1', 'n2']);
  harness.damage('n2', index);
  return harness;
}

const eventsOf = (harness: Harness, id: string): string[] =>
  harness
    .node(id)
    .outputs.flatMap((output) =>
      output.type === 'event' && output.event.type === 'damage' ? [`${output.event.what} ${output.event.index}`] : [],
    );

test('R42: a corrupted log keeps its intact prefix and is not mistaken for a torn tail', () => {
  const harness = damaged();
  expect(termsOf(harness, 'n2')).toEqual([1, 2]);
  expect(harness.state('n2')).toMatchObject({ term: 2, votedFor: 'n1', recovery: { keptIndex: 2 } });
  expect(eventsOf(harness, 'n2')).toEqual(['damaged 2']);
});

test('R42: a recovering node neither votes nor campaigns', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.now += 1000;
  expect(inject(harness, 'n3', 'n2', preVote(3))).toMatchObject([{ type: 'preVoteResult', granted: false }]);
  expect(inject(harness, 'n3', 'n2', requestVote(7))).toMatchObject([{ type: 'vote', term: 7, granted: false }]);
  harness.flush('n2');
  expect(harness.state('n2')).toMatchObject({ term: 7, votedFor: null });
  harness.now += 1000;
  expect(sentBy(harness.step('n2', { type: 'timeout' }))).toEqual([]);
  expect(harness.state('n2').role).toBe('follower');
});

test('R42: a recovering node counts toward no commit or read, despite earlier acknowledgements', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.propose('n1', 'c');
  const read = harness.read('n1');
  harness.settle(['n1', 'n2']);
  harness.heartbeat('n1', ['n1', 'n2']);
  harness.propose('n1', 'd');
  harness.settle(['n1', 'n2']);
  const { commitIndex, log } = harness.state('n1');
  expect(harness.state('n2').durable.lastIndex).toBe(log.lastIndex); // It has received the whole log.
  expect(commitIndex).toBe(4);
  expect(harness.state('n1').progress.get('n2')).toMatchObject({ doubt: { boot: 2 } });
  expect(harness.outcome('n1', read)).toBeUndefined();
  expect(harness.state('n2').recovery).not.toBeNull();
});

test('R42: a node that has lost its whole log keeps its transport’s initial peers', () => {
  const harness = new Harness(3);
  const { outputs } = harness.node('n2');
  expect(outputs.some(({ type }) => type === 'peers')).toBe(true);
  outputs.length = 0;
  harness.damage('n2', 1); // The initial members in its options may be gone by now.
  expect(harness.state('n2').configuration.voters).toEqual([]);
  expect(outputs.filter(({ type }) => type === 'peers')).toEqual([]);
});

test('R42: a late acknowledgement from before the corruption does not end recovery', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1', ['n1', 'n2']);
  const { progress } = harness.state('n1');
  inject(harness, 'n2', 'n1', matched(2, 4, 99));
  expect(progress.get('n2')!.doubt).not.toBeNull();
});

test('R42: replication resumes if a repaired node’s first response is a rejection', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1', ['n1', 'n2']);
  const progress = harness.state('n1').progress.get('n2')!;
  expect(progress.doubt).toMatchObject({ boot: 2 });
  harness.propose('n1', 'lost on its way');
  const { matchIndex, nextIndex } = progress;
  expect(nextIndex).toBe(matchIndex + 2);
  const result = { matched: false, rejectedIndex: nextIndex - 1, conflictTerm: 2, conflictIndex: matchIndex } as const;
  inject(harness, 'n2', 'n1', { ...matched(2, 0, 1, 3), result });
  expect(progress).toMatchObject({ doubt: null, soundBoot: 3, mode: 'probe', probeEnd: nextIndex - 1 });
});

test('R42: a recovering node’s response to a stale leader does not mark it as repaired', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1', ['n1', 'n2']);
  const [refusal] = inject(harness, 'n3', 'n2', append(1, 0, 0, []));
  expect(refusal).toMatchObject({ type: 'appendEntriesResult', term: 2 });
  inject(harness, 'n2', 'n1', refusal!); // As if n1 had sent the request in the previous term.
  expect(harness.state('n1').progress.get('n2')!.doubt).not.toBeNull();
});

test('R42: once the repair point is committed, the node acknowledges, votes and reads again', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1');
  harness.heartbeat('n1');
  harness.heartbeat('n1');
  expect(eventsOf(harness, 'n2')).toEqual(['damaged 2', 'repairing 5', 'repaired 5']);
  expect(harness.state('n2').recovery).toBeNull();
  expect(harness.state('n1').progress.get('n2')).toMatchObject({ doubt: null, matchIndex: 5 });
  expect(harness.applied('n2')).toEqual(['a', 'b']);
  const read = harness.read('n2');
  harness.settle();
  expect(harness.outcome('n2', read)).toBe('readable');
  harness.restart('n2');
  expect(harness.state('n2').recovery).toBeNull();
  harness.elect('n2');
});

test('R42: a repaired node records its vote for the current leader', () => {
  const harness = damaged(0); // Its term and vote are also lost.
  expect(harness.state('n2')).toMatchObject({ term: 0, votedFor: null });
  for (let i = 0; i < 3; i++) harness.heartbeat('n1');
  expect(harness.state('n2')).toMatchObject({ term: 2, votedFor: 'n1', recovery: null });
});

test('R42: recovery survives a crash at any point of the repair, and a compaction', () => {
  for (let deliveries = 0; deliveries < 30; deliveries++) {
    const harness = damaged();
    harness.step('n1', { type: 'timeout' });
    harness.now = harness.core('n1').deadline();
    harness.step('n1', { type: 'timeout' });
    for (let i = 0; i < deliveries; i++) {
      const envelope = harness.mail.shift();
      if (envelope !== undefined && (envelope.from === 'n2' || envelope.to === 'n2')) harness.deliver(envelope);
      if (i % 3 === 0) harness.flush('n1');
      if (i % 4 === 0) harness.flush('n2');
    }
    const before = harness.state('n2').recovery;
    harness.restart('n2');
    expect(harness.state('n2').recovery !== null, `${deliveries}`).toBe(before !== null);
  }
  const harness = damaged();
  harness.flush('n2');
  harness.propose('n1', 'c');
  harness.settle(['n1', 'n2']);
  harness.step('n2', { type: 'takeSnapshot' });
  harness.flush('n2');
  expect(harness.state('n2').snapshot).not.toBeNull();
  harness.restart('n2');
  expect(harness.state('n2').recovery).toMatchObject({ keptIndex: 2 });
});

test('R42: a repair point for an earlier boot is ignored', () => {
  const harness = damaged();
  harness.flush('n2');
  inject(harness, 'n1', 'n2', append(2, 2, 2, [2, 2, 2], { commitIndex: 5 }));
  harness.flush('n2');
  inject(harness, 'n1', 'n2', { type: 'doubtResult', term: 2, incarnation: 1, asker: 1, boot: 1, index: 4 });
  expect(harness.state('n2').recovery).toMatchObject({ point: null });
  inject(harness, 'n1', 'n2', { type: 'doubtResult', term: 2, incarnation: 1, asker: 2, boot: 2, index: 4 });
  expect(harness.state('n2').recovery).toMatchObject({ point: null }); // That response was for another incarnation.
  inject(harness, 'n1', 'n2', { type: 'doubtResult', term: 2, incarnation: 1, asker: 1, boot: 2, index: 5 });
  expect(harness.state('n2').recovery).toBeNull();
});

test('R42: a deposed leader cannot repair a node with entries that it committed earlier', () => {
  const harness = new Harness(5);
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle();
  harness.heartbeat('n1');
  // n5 campaigns in term 3 and n2 votes for it. The other nodes do not know yet.
  harness.now += 1000;
  harness.step('n5', { type: 'timeout' });
  harness.drop();
  inject(harness, 'n5', 'n2', requestVote(3, 3, 2));
  harness.flush('n2');
  expect(harness.state('n2')).toMatchObject({ term: 3, votedFor: 'n5' });
  harness.drop();
  // n2 forgets that vote. n1 leads term 2, reaches only n2, and has all committed entries.
  harness.damage('n2', 0);
  for (let i = 0; i < 3; i++) harness.heartbeat('n1', ['n1', 'n2']);
  expect(harness.state('n2')).toMatchObject({ term: 2, commitIndex: 3, durable: { lastIndex: 4 } });
  expect(harness.state('n2').recovery).not.toBeNull();
});

test('R42: a late inDoubt message does not restart a finished repair', () => {
  const harness = damaged();
  for (let i = 0; i < 3; i++) harness.heartbeat('n1');
  const { lastIndex } = harness.state('n1').log;
  inject(harness, 'n2', 'n1', {
    type: 'inDoubt',
    term: 2,
    incarnation: 1,
    boot: 2,
    result: { matched: true, matchIndex: 2 },
  });
  expect(harness.state('n1').log.lastIndex).toBe(lastIndex);
  expect(harness.state('n1').progress.get('n2')).toMatchObject({ doubt: null, matchIndex: lastIndex, soundBoot: 2 });
});

test('R42: a new leader replaces the previous leader’s repair point', () => {
  const harness = damaged();
  harness.heartbeat('n1', ['n1', 'n2']);
  expect(harness.state('n2').recovery).toMatchObject({ point: { term: 2, index: 5 } });
  inject(harness, 'n3', 'n2', append(3, 5, 2, [3], { commitIndex: 6 }));
  harness.flush('n2');
  expect(harness.state('n2')).toMatchObject({ term: 3, commitIndex: 6, durable: { lastIndex: 6 } });
  expect(harness.state('n2').recovery).not.toBeNull();
});

test('R42: a recovering node responds to reads with not-leader and a hint', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1', ['n1', 'n2']);
  const read = harness.read('n2');
  expect(harness.outcome('n2', read)).toBe('not-leader');
});

test('R42: a corrupted majority elects no leader unless acceptLoss is set', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.damage('n1', 3);
  harness.flush('n1');
  for (const id of ['n1', 'n2', 'n3'] as const) {
    harness.now += 1000;
    harness.step(id, { type: 'timeout' });
    harness.settle();
  }
  expect(harness.ids.map((id) => harness.state(id).role)).not.toContain('leader');
  harness.restart('n1', { acceptLoss: true });
  harness.flush('n1');
  harness.elect('n1');
  expect(harness.state('n2').recovery?.point).not.toBeNull();
  harness.heartbeat('n1');
  expect(harness.state('n2').recovery).toBeNull();
});

test('R42: a single voter with a corrupted log leads only with acceptLoss', () => {
  const harness = new Harness(1);
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle();
  harness.damage('n1', 3);
  harness.flush('n1');
  harness.now += 1000;
  harness.step('n1', { type: 'timeout' });
  expect(harness.state('n1').role).toBe('follower');
  harness.restart('n1', { acceptLoss: true });
  harness.elect('n1');
  harness.restart('n1');
  expect(harness.state('n1').recovery).toBeNull();
  harness.damage('n1', 3, { acceptLoss: true });
  expect(eventsOf(harness, 'n1')).toEqual(['damaged 2', 'ignored 2']);
});

test('R42: a leader that reaches only a recovering node steps down', () => {
  const harness = damaged();
  harness.flush('n2');
  harness.heartbeat('n1', ['n1', 'n2']);
  for (let i = 0; i < 10 && harness.state('n1').role === 'leader'; i++) {
    harness.now += 20;
    harness.step('n1', { type: 'timeout' });
    harness.settle(['n1', 'n2']);
  }
  expect(harness.state('n1').role).toBe('follower');
});

test('golden: a node with a corrupted log is repaired', async () => {
  const harness = damaged();
  const transcript = new Transcript(harness);
  transcript.scene('n2 has lost entries 3 and 4. Its first write says so');
  transcript.logs();
  harness.flush('n2');
  transcript.scene('It refuses a vote');
  harness.now += 1000;
  inject(harness, 'n3', 'n2', preVote(3));
  harness.drop();
  transcript.scene('The leader feeds it, and names the entry with which it is whole. Others commit that');
  harness.heartbeat('n1');
  harness.heartbeat('n1');
  transcript.logs();
  await expect(transcript.toString()).toMatchFileSnapshot('../golden/damage.txt');
});
