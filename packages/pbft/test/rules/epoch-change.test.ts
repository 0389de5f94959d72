/** The end of an epoch, as one replica sees it. */
import { expect, test } from 'vitest';
import { batchDigest } from '../../src/authentication/digest.ts';
import { healthOf } from '../../src/driver/health.ts';
import { type ConfigurationChange, pbft } from '../../src/index.ts';
import { checkChange } from '../../src/reconfiguration/change.ts';
import { approved, keyOf } from '../epochs.ts';
import { only, Replica, requestOf, signature, signers, stableOf } from './replica.ts';

const REMOVAL: ConfigurationChange = { removeClients: ['c9'] };
const { signatures: _, ...FINAL } = stableOf(2, 'a');

/** Returns a replica that has executed `a` and this change in one slot. Its final snapshot is not yet recorded. */
function ending(change = REMOVAL, replica = new Replica(), sequence = 1): Replica {
  const batch = [requestOf('a'), approved(replica.cluster, change)];
  const certificate = { view: 0, sequence, digest: batchDigest(replica.cluster, batch), signatures: signers(0, 1, 2) };
  replica.receive(1, { type: 'decided', certificate, batch });
  return replica;
}

function finalCheckpoints(replica: Replica, from: readonly number[], fields = {}, change = REMOVAL): string[] {
  return from.flatMap((signer) => {
    const checkpoint = { ...FINAL, replica: signer, signature, ...fields };
    return replica.receive(signer, { type: 'finalCheckpoint', checkpoint, change: checkChange(change) });
  });
}

const snapshotCount = (replica: Replica): number => replica.node(replica.id).snapshots.size;

test('a replica repeats its FINAL-CHECKPOINT and STATUS every interval, and neither proposes nor suspects', () => {
  for (const id of ['n1', 'n4']) {
    const replica = ending(REMOVAL, new Replica(id));
    expect([replica.runTo(100), replica.persist()]).toEqual([['status 2'], ['finalCheckpoint 2']]);
    expect(replica.runTo(200)).toEqual(['finalCheckpoint 2', 'status 2']);
    replica.submit(requestOf('b'));
    replica.vouch(requestOf('b'), 1, 2);
    expect([only('suspect', replica.runTo(2_000)), replica.pending]).toEqual([[], []]);
  }
});

test('the next epoch starts with a quorum of FINAL-CHECKPOINTs for one state', () => {
  const replica = ending();
  replica.persist();
  expect([finalCheckpoints(replica, [0, 1, 1]), finalCheckpoints(replica, [2], stableOf(2, 'b'))]).toEqual([[], []]);
  expect(finalCheckpoints(replica, [2])).toEqual(['transition']);
  expect([replica.last[0]!.message.epoch, replica.pending]).toEqual([
    undefined,
    ['transition', 'transition', 'identity', 'stable'],
  ]);
  replica.persist();
  expect([snapshotCount(replica), replica.eventsOf('abstains')]).toEqual([1, []]);
});

test('only a STATUS of an earlier epoch is answered, with the transition that ended it', () => {
  const replica = ending();
  finalCheckpoints(replica, [0, 1, 2]);
  const status = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
  expect([replica.receive(0, status), replica.receive(0, { ...status, epoch: 2 })]).toEqual([['transition'], []]);
  expect(replica.votes('commit', 0, 3, 'b', 0)).toEqual([]);
});

test('a final snapshot from before a restart is removed once a new one is recorded', () => {
  const replica = ending();
  replica.persist();
  expect(only('finalCheckpoint', [...replica.reboot(), ...replica.runTo(100)])).toEqual([]);
  expect([snapshotCount(replica), replica.persist()]).toEqual([2, ['finalCheckpoint 2']]);
  finalCheckpoints(replica, [0, 1, 2]);
  replica.persist();
  expect(snapshotCount(replica)).toBe(1);
});

test('a replica that restarts after the transition resumes from its final snapshot', () => {
  const replica = ending();
  replica.persist();
  finalCheckpoints(replica, [0, 1, 2]);
  replica.persist(1);
  replica.reboot();
  expect([replica.applied('n4'), replica.s.cluster.epoch, replica.s.finalSnapshot]).toEqual([['a'], 1, null]);
});

test('a replica that is replaced reports once that it abstains', () => {
  const change = { replaceReplica: { id: 'n4', newId: 'n5', publicKey: keyOf(9) } };
  const replica = ending(change);
  finalCheckpoints(replica, [0, 1, 2], {}, change);
  expect([replica.eventsOf('abstains'), replica.s.replica]).toEqual([[{ type: 'abstains', reason: 'replaced' }], 3]);
});

test.each([
  ['a replacement disk', (replica: Replica) => replica.replace('n4', { incarnation: 2 }), 'replaced'],
  ['a corrupted log', (replica: Replica) => replica.corrupt('n4', 1), 'damaged'],
])('a replica with %s signs no final checkpoint, and still abstains in the next epoch', (_, act, reason) => {
  const replica = new Replica();
  act(replica);
  expect(ending(REMOVAL, replica).persist()).toEqual([]);
  finalCheckpoints(replica, [0, 1, 2]);
  expect([replica.s.cluster.epoch, replica.s.abstainReason]).toEqual([1, reason]);
});

test('an earlier snapshot that finishes while the epoch ends is an ordinary checkpoint', () => {
  const replica = new Replica();
  replica.slow.add('n4');
  for (const sequence of [1, 2]) replica.decided(sequence, '');
  ending(REMOVAL, replica, 3).slow.clear();
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual(['checkpoint 2']);
  expect(replica.persist()).toEqual(['finalCheckpoint 4']);
});

test('a vote of the next epoch is sent and recovered with that epoch', () => {
  const replica = ending();
  replica.persist();
  finalCheckpoints(replica, [0, 1, 2]);
  const vote = { view: 0, sequence: 3, digest: replica.digestOf('b'), replica: 0, signature };
  replica.receive(0, { type: 'prePrepare', epoch: 1, vote, batch: [requestOf('b')] });
  for (const send of [replica.persist, replica.reboot]) {
    expect(send()[0]).toBe('prepare 0.3 b');
    expect(replica.last[0]!.message.epoch).toBe(1);
  }
});

test('a replica without its member key reports that once, however many epochs pass', () => {
  const replica = new Replica();
  replica.upgrade('n4', pbft(replica.cluster, { publicKeys: [keyOf(9)] }));
  finalCheckpoints(replica, [0, 1, 2]);
  expect([replica.s.cluster.epoch, replica.eventsOf('abstains').length]).toEqual([1, 1]);
});

test('a replica writes a given history once, also when it replaces a corrupted log', () => {
  const source = ending();
  finalCheckpoints(source, [0, 1, 2]);
  const replica = new Replica();
  replica.upgrade('n4', pbft(replica.cluster, { history: source.s.transitions }));
  expect(replica.pending).toEqual(['transition']);
  replica.corrupt('n4', 1);
  expect(replica.pending).toEqual(['transition', 'identity', 'forgot', 'checkpoint']);
});

test('an epoch change removes the snapshot of a checkpoint whose record it discards', () => {
  const replica = new Replica();
  for (const sequence of [1, 2]) replica.decided(sequence, '');
  replica.checkpoints(stableOf(2, ''), 0, 1);
  ending(REMOVAL, replica, 3);
  finalCheckpoints(replica, [0, 1, 2], { sequence: 4 });
  replica.persist();
  expect([snapshotCount(replica), replica.s.baseSnapshot?.stable.sequence]).toEqual([1, 4]);
});

test('a joining replica writes its history and identity together', () => {
  const source = ending();
  finalCheckpoints(source, [0, 1, 2]);
  const replica = new Replica();
  replica.releases.set('n4', pbft(replica.cluster, { history: source.s.transitions }));
  replica.boot('n4');
  expect([replica.pending, replica.node('n4').writing.length]).toEqual([['transition', 'identity'], 1]);
});

test('an identity that a full disk rejected is still written after an epoch change', () => {
  const replica = new Replica();
  replica.boot('n4');
  replica.refuse('n4');
  finalCheckpoints(replica, [0, 1, 2]);
  replica.runTo(100);
  expect(replica.pending).toEqual(['identity', 'transition']);
});

test('a replaced replica can restart, and then abstains', () => {
  const replica = new Replica();
  finalCheckpoints(replica, [0, 1, 2], {}, { replaceReplica: { id: 'n4', newId: 'n5', publicKey: keyOf(9) } });
  replica.persist();
  replica.reboot();
  expect(replica.s).toMatchObject({ abstainReason: 'replaced', replica: 3 });
});

test('STATUS messages of an earlier epoch are rate-limited per member, and for all non-members together', () => {
  const replica = new Replica();
  finalCheckpoints(replica, [0, 1, 2]);
  const status = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
  const flood = (from: number) => Array.from({ length: 70 }, () => replica.receive(from, status)).flat().length;
  expect([7, 8, 0, 1].map(flood)).toEqual([64, 0, 64, 64]);
  replica.runTo(100);
  expect(flood(8)).toBe(64);
});

test('a primary does not propose a request that was queued when its client got a new key', () => {
  const replica = new Replica('n1');
  finalCheckpoints(replica, [1, 2, 3], {}, { addClients: [{ name: 'c1', publicKey: keyOf(9) }] });
  const answers = () => ['c1', 'c2'].map((client) => replica.submit(requestOf('a', client))());
  expect(answers()).toEqual([{ outcome: 'unknown' }, undefined]);
  replica.runTo(replica.now);
  expect(answers()).toEqual([undefined, undefined]);
});

test('a replica answers a version query, but not the reply', () => {
  const replica = new Replica();
  expect(replica.receive(0, { type: 'versionQuery' })).toEqual(['versionReply']);
  expect(replica.receive(0, { type: 'versionReply' })).toEqual([]);
});

test.each([
  { change: REMOVAL, warnings: 1 },
  { change: { replaceReplica: { id: 'n2', publicKey: 'ab'.repeat(32) } }, warnings: 0 },
])('health warns about an equivocation until that key is replaced (%#)', ({ change, warnings }) => {
  const replica = new Replica();
  const health = () => healthOf({ live: true, ready: true, reasons: [], warnings: [] }, replica.node(replica.id).core);
  for (const batch of 'ab') replica.votes('prepare', 0, 2, batch, 1);
  expect(health()).toMatchObject({
    ready: true,
    warnings: [{ code: 'equivocation', detail: expect.stringMatching(/^n2 /) }],
  });
  ending(change, replica).persist();
  finalCheckpoints(replica, [0, 1, 2], {}, change);
  expect([replica.s.cluster.epoch, health().warnings.length]).toEqual([1, warnings]);
});
