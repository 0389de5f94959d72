/** The three phases (PBFT §4.2), and the records that each vote waits for. */
import { textOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { batchOf, only, Replica, requestOf, signature, stableOf } from './replica.ts';

const hasBatch = (replica: Replica, sequence: number, name: string): boolean =>
  replica.receive(0, { type: 'fetchBatch', sequence, digest: replica.digestOf(name) }).length > 0;

test('a backup writes and sends each vote once, and each only after its record is durable', () => {
  const replica = new Replica();
  expect([replica.prePrepare(0, 1, 'a'), replica.prePrepare(0, 1, 'a'), replica.pending]).toEqual([
    [],
    [],
    ['proposal'],
  ]);
  expect(replica.persist()).toEqual(['prepare 0.1 a']);
  expect([replica.prePrepare(0, 1, 'a'), replica.pending]).toEqual([[], []]);
  expect([replica.votes('prepare', 0, 1, 'a', 1, 2), replica.pending]).toEqual([[], ['prepared']]);
  expect(replica.persist()).toEqual(['commit 0.1 a']);
  expect([replica.votes('commit', 0, 1, 'a', 0), replica.applied('n4')]).toEqual([[], []]);
  expect([replica.votes('commit', 0, 1, 'a', 1), replica.applied('n4')]).toEqual([[], ['a']]);
  expect(replica.pending).toEqual([]);
});

test('a decision is written with the next vote, and repeats no durable batch', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  replica.decided(1, 'a');
  for (const _ of ['first', 'duplicate']) replica.decided(3, 'c');
  replica.votes('commit', 0, 4, 'd', 0, 1, 2);
  replica.leaveFor(1);
  expect(replica.pending).toEqual(['view']);
  replica.newView(1);
  expect(replica.records.filter(({ type }) => type === 'decided')).toMatchObject([
    { batch: null },
    { batch: batchOf('c') },
  ]);
});

test.each([
  ['another view', 4, 'a'],
  ['another batch', 0, 'b'],
])('a vote for %s completes neither quorum', (_, view, name) => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  replica.votes('prepare', view, 1, name, 1);
  replica.votes('commit', view, 1, name, 1);
  replica.votes('commit', 0, 1, 'a', 0, 2);
  expect([replica.pending, replica.applied('n4')]).toEqual([[], []]);
});

test('votes for a later view replace earlier ones, and count once that view starts', () => {
  const replica = new Replica();
  replica.votes('prepare', 0, 1, 'b', 2);
  replica.votes('prepare', 1, 1, 'a', 2);
  replica.newView(1);
  replica.prePrepare(1, 1, 'a');
  expect(replica.persist()).toEqual(['prepare 1.1 a', 'commit 1.1 a']);
});

test('a backup votes in the last slot of its window, but not in the next one or in a stable one', () => {
  const replica = new Replica();
  for (const sequence of [4, 5]) replica.prePrepare(0, sequence, 'a');
  expect(replica.persist()).toEqual(['prepare 0.4 a']);
  replica.prePrepare(0, 2, 'b');
  replica.checkpoints(stableOf(2), 0, 1, 2);
  replica.prePrepare(0, 1, 'a');
  expect([replica.pending, replica.persist()]).toEqual([['proposal'], []]);
});

test('a backup votes for a decided slot only if the batch is the decided one', () => {
  const replica = new Replica();
  replica.decided(2, 'b');
  replica.prePrepare(0, 2, 'c');
  expect(replica.persist()).toEqual([]);
  replica.prePrepare(0, 2, 'b');
  expect(replica.persist()).toEqual(['prepare 0.2 b']);
});

test.each([
  ['two requests of two bytes', ['aa', 'bb'], 1],
  ['a request of four bytes', ['aaaa'], 0],
  ['three requests', ['a', 'b', 'c'], 0],
  ['five bytes', ['aaa', 'bb'], 0],
  ['a request of three bytes', ['aaa'], 1],
])('with limits of 3 bytes per request, and 4 bytes and 2 requests per batch: %s', (_, texts, accepted) => {
  const replica = new Replica('n4', { requestBytes: 3, batchBytes: 4, batchRequests: 2 });
  replica.receive(0, { type: 'requests', requests: texts.map((text) => requestOf(text)) });
  expect(replica.s.pendingRequests.size).toBe(accepted * texts.length);
});

test('a proposal from an earlier view gets no vote in the current one, until it is proposed again', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.newView(1);
  expect([replica.persist(), replica.votes('prepare', 0, 1, 'a', 1, 2), replica.pending]).toEqual([[], [], []]);
  replica.prePrepare(1, 1, 'b');
  expect(replica.records).toMatchObject([{ batch: batchOf('b') }]);
  expect(replica.persist()).toEqual(['prepare 1.1 b']);
});

test('records from an earlier view release no vote for the same slot in a later one', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.votes('prepare', 0, 1, 'a', 1, 2);
  replica.newView(1, { prepared: [replica.certificate(0, 1, 'a')] });
  replica.votes('prepare', 1, 1, 'a', 0, 2);
  expect(replica.pending).toEqual(['proposal', 'prepared', 'newView', 'proposal', 'prepared']);
  expect([1, 1, 1, 1].map(replica.persist)).toEqual([[], [], ['prepare 1.1 a'], ['commit 1.1 a']]);
});

test('a replica that has voted in a slot votes in it again in the next view', () => {
  const replica = new Replica();
  for (const view of [0, 1]) {
    if (view === 1) replica.newView(1);
    replica.prePrepare(view, 1, 'a');
    replica.votes('prepare', view, 1, 'a', 2);
    expect(replica.persist()).toEqual([`prepare ${view}.1 a`, `commit ${view}.1 a`]);
  }
});

test('after a full disk, only the records of the latest view are written, at the next retransmission', () => {
  const replica = new Replica();
  for (const view of [1, 2]) {
    replica.newView(view);
    for (const _ of ['first', 'duplicate']) replica.prePrepare(view, 1, 'a');
    replica.votes('prepare', view, 1, 'a', 0, 3 - view);
    if (view === 1) replica.refuse('n4');
  }
  replica.runTo(99);
  expect(replica.pending).toEqual([]);
  replica.runTo(100);
  expect(replica.pending).toEqual(['newView', 'proposal', 'prepared']);
});

test('on a full disk, a view is written at once, unless that was rejected too', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.leaveFor(1);
  replica.now = 30;
  replica.refuse('n4');
  expect(replica.pending).toEqual(['view']);
  replica.refuse('n4');
  replica.runTo(129);
  expect(replica.pending).toEqual([]);
  replica.runTo(130);
  expect(replica.node('n4').writing.map(({ essential }) => essential)).toEqual([true, false]);
});

test('a rejected write does not affect the earlier writes', () => {
  const replica = new Replica();
  for (const sequence of [1, 2]) replica.prePrepare(0, sequence, 'a');
  const [first, second] = replica.node('n4').writing;
  const core = replica.core('n4').clone();
  core.step({ type: 'refused', id: second!.id }, 0);
  expect(core.step({ type: 'persisted', id: first!.id, position: 2 }, 0)).toMatchObject([
    { message: { type: 'prepare', vote: { sequence: 1 } } },
  ]);
  expect(core.step({ type: 'timeout' }, 100).find(({ type }) => type === 'persist')).toMatchObject({
    writes: [{ vote: { sequence: 2 } }],
  });
});

test('a primary does not send a proposal from its earlier view when the record becomes durable', () => {
  const replica = new Replica('n1');
  replica.submit(requestOf('a'));
  replica.refuse('n1');
  replica.decided(1, 'a');
  replica.lead(4);
  replica.runTo(100);
  expect(replica.pending).toContain('proposal');
  expect(replica.persist()).toEqual(['newView 4']);
});

test('a primary does not resend a proposal from its earlier view', () => {
  const replica = new Replica('n1');
  replica.submit(requestOf('a'));
  replica.persist();
  replica.reboot();
  replica.lead(4);
  expect([replica.persist(), replica.status(0)]).toEqual([['newView 4'], []]);
});

test('statements that name the replica itself or a non-member are not counted', () => {
  const replica = new Replica();
  for (const signer of [3, 4]) {
    const signed = { replica: signer, signature };
    replica.receive(0, { type: 'commit', vote: { view: 0, sequence: 1, digest: replica.digestOf('a'), ...signed } });
    replica.receive(0, { type: 'checkpoint', checkpoint: { ...stableOf(2), ...signed } });
  }
  replica.suspect(0, 0, 4);
  replica.vouch(requestOf('a'), 4);
  expect([replica.s.slots.size, replica.s.checkpointVotes.size, replica.s.view]).toEqual([0, 0, 0]);
  expect([...replica.s.pendingRequests.values()]).toMatchObject([{ vouches: [] }]);
});

test.each([
  [1, ['b', 'c', 'd'], 1],
  [1_024, ['c', 'd'], 1],
  [2_048, [], 0],
])('a durable state machine that has applied index %i receives only %j', (appliedIndex, operations, snapshots) => {
  const replica = new Replica();
  const recovery = { id: 'n4', boot: 2, appliedIndex, nextPosition: 2, snapshots: [], damage: null };
  const { core } = replica.protocol.recover({}, recovery, replica.node('n4').records, 0);
  const outputs = ['ab', 'cd'].flatMap((name, i) => {
    const message = {
      type: 'decided',
      certificate: replica.certificate(0, i + 1, name),
      batch: batchOf(name),
    } as const;
    return core.step({ type: 'receive', from: 'n1', message }, 0);
  });
  const applied = outputs.flatMap((output) => (output.type === 'apply' ? output.entries : []));
  expect(applied.map(({ bytes }) => textOf(bytes))).toEqual(operations);
  expect(outputs.filter(({ type }) => type === 'snapshot')).toHaveLength(snapshots);
});

test('a batch that is only buffered is written once it is proposed', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.prePrepare(1, 1, 'b');
  expect(replica.persist()).toEqual(['prepare 0.1 a']);
  replica.newView(2, { prepared: [replica.certificate(1, 1, 'b')] });
  expect(replica.records.at(-1)).toMatchObject({ type: 'proposal', batch: batchOf('b') });
});

test('an accepted batch stays available after a later view proposes the empty batch', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  replica.newView(1, { prepared: [replica.certificate(0, 2, 'b')] });
  expect(replica.persist()).toEqual(['prepare 1.1 empty']);
  replica.prePrepare(2, 1, 'c');
  expect(hasBatch(replica, 1, 'a')).toBe(true);
});

test('a slot keeps its prepared, proposed and decided batches, and only the latest other one', () => {
  const replica = new Replica();
  replica.prePrepare(0, 2, 'a');
  replica.votes('prepare', 0, 2, 'a', 1, 2);
  replica.newView(1);
  replica.prePrepare(1, 2, 'b');
  replica.decided(2, 'c', 2);
  for (const name of 'def') replica.prePrepare(2, 2, name);
  expect([...'abcdef'].filter((name) => hasBatch(replica, 2, name)).join('')).toBe('abcf');
});

test('conflicting votes are reported once per replica, and repeated votes are not', () => {
  const replica = new Replica();
  for (const name of 'aa') replica.votes('commit', 0, 1, name, 1, 2);
  expect(replica.eventsOf('liar')).toEqual([]);
  for (const name of 'bc') replica.votes('commit', 0, 1, name, 1);
  for (const name of 'ab') replica.votes('prepare', 0, 1, name, 2);
  expect(replica.eventsOf('liar')).toMatchObject([
    { accusation: { replica: 'n2', statements: [{ type: 'commit' }, { type: 'commit' }] } },
    { accusation: { replica: 'n3', statements: [{ type: 'prepare' }, { type: 'prepare' }] } },
  ]);
});

test('decisions are buffered up to one window after the last executed slot', () => {
  const replica = new Replica();
  replica.checkpoints(stableOf(2), 0, 1, 2);
  for (const [i, name] of [...'edcba'].entries()) replica.decided(5 - i, name);
  expect(replica.applied('n4').join('')).toBe('abcd');
});

test('a restarted replica repeats its votes without a write, and executes its decided slots', () => {
  const replica = new Replica();
  replica.decided(1, 'a');
  replica.prePrepare(0, 2, 'b');
  replica.newView(1, { prepared: [replica.certificate(0, 1, 'a'), replica.certificate(0, 2, 'b')] });
  replica.votes('prepare', 1, 2, 'b', 0);
  replica.persist();
  expect(replica.reboot()).toEqual(['prepare 1.1 a', 'prepare 1.2 b', 'commit 1.2 b', 'status 1']);
  expect([replica.pending, replica.applied('n4'), replica.events('n4')]).toEqual([[], ['a'], []]);
  expect(replica.status(1, 0)[0]).toBe('newView 1');
});

test('a restarted replica still expects the batches of its NEW-VIEW', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'b');
  replica.newView(2, { prepared: [replica.certificate(1, 1, 'a')] });
  replica.persist();
  expect(only('fetchBatch', replica.reboot())).toEqual(['fetchBatch 1']);
  replica.receive(0, { type: 'batch', sequence: 1, batch: batchOf('a') });
  expect(replica.persist()).toEqual(['prepare 2.1 a']);
});

test('a replica that abstains executes decisions, but sends no vote, checkpoint or suspicion', () => {
  const replica = new Replica();
  replica.replace('n4', { incarnation: 2 });
  const sent = [replica.prePrepare(0, 3, 'c'), replica.decided(1, 'a'), replica.decided(2, 'b'), replica.persist()];
  sent.push(replica.status(2), replica.leaveFor(1), replica.persist(), replica.viewChanges(1, [0, 1, 2]));
  sent.push(replica.runTo(1_500).filter((each) => each === 'suspect 1'));
  expect([sent.flat(), replica.applied('n4')]).toEqual([[], ['a', 'b']]);
});

test('a replica with a corrupted log replaces it, and still abstains after another restart', () => {
  const replica = new Replica();
  for (const sequence of [1, 2]) replica.prePrepare(0, sequence, 'a');
  replica.persist();
  replica.corrupt('n4', 2);
  expect([replica.pending, replica.s.slots.size]).toEqual([['identity', 'forgot'], 0]);
  expect(replica.node('n4').writing).toMatchObject([{ compactTo: expect.any(Number) }]);
  replica.persist();
  replica.reboot();
  expect([replica.events('n4'), replica.pending]).toEqual([[{ type: 'abstains', reason: 'damaged' }], []]);
});

test('after corruption, later records of one step still share a write', () => {
  const replica = new Replica();
  replica.corrupt('n4', 1);
  replica.persist();
  replica.newView(1, { prepared: [replica.certificate(0, 2, 'b')] });
  expect([replica.pending, replica.node('n4').writing.length]).toEqual([['newView', 'proposal'], 1]);
});
