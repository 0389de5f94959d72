/** Regression tests for known PBFT bugs in slots, certificates and persistence. The IDs refer to `mutants.ts`. */
import { snapshotInfo } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { isPrepared, isQuorum, isStable } from '../../src/authentication/certificates.ts';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import {
  checkCluster,
  largestMessageBytes,
  type PbftMessage,
  type StableCheckpoint,
  UNSIGNED,
} from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { clusterOf } from '../samples.ts';
import { leaveView } from '../view-change/timeouts.ts';

const BACKUPS = ['n2', 'n3', 'n4'];
const digest = 'ab'.repeat(32);
const signedBy = (...replicas: number[]) =>
  replicas.map((replica) => ({ replica, signature: new Uint8Array(64).fill(1) }));

/** Runs a request up to the given phase. */
function begin(harness: Harness, until: 'proposed' | 'prepared'): void {
  harness.ask('n1', 'a');
  harness.flush('n1');
  harness.deliver({ type: 'prePrepare' });
  if (until === 'proposed') return;
  for (const id of BACKUPS) harness.flush(id);
  harness.deliver({ type: 'prepare' });
}

test('B2: a batch with an invalid client signature is ignored', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.flush('n1');
  const [envelope] = harness.waiting({ type: 'prePrepare', to: 'n2' });
  const { vote, batch } = envelope!.message as Extract<PbftMessage, { type: 'prePrepare' }>;
  const unsigned = batch.map((request) => ({ ...request, signature: new Uint8Array(64).fill(1) }));
  harness.inject({ ...envelope!, message: { type: 'prePrepare', vote, batch: unsigned } });
  expect(harness.state('n2').slots.size).toBe(0);
  harness.inject(envelope!);
  expect(harness.state('n2').slots.size).toBe(1);
});

test('B3: a certificate with a forged signature is ignored', () => {
  const harness = new Harness();
  const prepared = [{ view: 0, sequence: 1, digest, signatures: signedBy(0, 1, 2) }];
  const viewChange = { view: 1, replica: 3, stable: null, prepared, signature: UNSIGNED };
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange } });
  expect(harness.state('n2').viewChanges[3]).toBeNull();
});

test('B9: a decided slot is not executed before earlier slots', () => {
  const harness = new Harness();
  harness.ask('n1', 'a', { timestamp: 1 });
  harness.ask('n1', 'b', { timestamp: 2 });
  harness.flush('n1');
  const isFirst = ({ message }: { message: PbftMessage }) => 'vote' in message && message.vote.sequence === 1;
  const late = harness.mail.filter((envelope) => isFirst(envelope) && envelope.to === 'n4');
  for (const envelope of late) harness.mail.splice(harness.mail.indexOf(envelope), 1);
  for (let i = 0; i < 3; i++) {
    for (const id of harness.cluster.ids) harness.flush(id);
    const first = harness.mail.filter((envelope) => isFirst(envelope) && envelope.to === 'n4');
    for (const envelope of first) late.push(...harness.mail.splice(harness.mail.indexOf(envelope), 1));
    harness.deliver();
  }
  expect(harness.state('n4').slots.get(2)!.decided).not.toBeNull();
  expect(harness.applied('n4')).toEqual([]);
  for (const envelope of late) harness.inject(envelope);
  harness.settle();
  expect(harness.applied('n4')).toEqual(['a', 'b']);
});

test('B9: a late snapshot does not roll back the state', () => {
  const harness = new Harness({ checkpointSlots: 4 });
  for (let timestamp = 1; timestamp < 6; timestamp++) {
    harness.ask('n1', `${timestamp}`, { timestamp });
    harness.settle(['n1', 'n2', 'n3']);
  }
  harness.drop();
  harness.inject({ from: 'n1', to: 'n4', message: { type: 'stable', stable: harness.state('n1').stableCheckpoint! } });
  harness.deliver({ type: 'fetchState' });
  harness.deliver({ type: 'state' });
  expect(harness.unwritten('n4').map(({ type }) => type)).toContain('stable');
  const message = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
  harness.inject({ from: 'n4', to: 'n1', message });
  harness.deliver({ type: 'decided' });
  expect(harness.applied('n4')).toHaveLength(5);
  harness.settle();
  expect(harness.executed('n4')).toEqual(['1', '2', '3', '4', '5']);
});

test('B11: a quorum counts distinct replicas, not signatures', () => {
  const cluster = checkCluster(clusterOf(4));
  expect(isQuorum(cluster, signedBy(0, 1, 2))).toBe(true);
  expect(isQuorum(cluster, signedBy(0, 1, 1))).toBe(false);
  expect(isQuorum(cluster, signedBy(0, 1, 4))).toBe(false);
  expect(isPrepared(cluster, { view: 3, sequence: 1, digest, signatures: signedBy(0, 1, 2) })).toBe(false);
});

test('B11: any two quorums share an honest replica, even if n is not 3f + 1', () => {
  for (let n = 4; n <= 16; n++) {
    const { f, quorum } = checkCluster(clusterOf(n));
    expect(2 * quorum - n).toBeGreaterThan(f);
    expect(quorum).toBeLessThanOrEqual(n - f);
  }
});

test('B12: a slot outside the window is rejected, and views and slots stay far below 2^53', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  const propose = (sequence: number) => {
    const empty = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
    const vote = { view: 0, sequence, digest: empty, replica: 0, signature: UNSIGNED };
    harness.inject({ from: 'n1', to: 'n2', message: { type: 'prePrepare', vote, batch: [] } });
    harness.inject({ from: 'n3', to: 'n2', message: { type: 'prepare', vote: { ...vote, replica: 2 } } });
  };
  for (const sequence of [0, 5, 2 ** 42]) propose(sequence);
  expect([...harness.state('n2').slots.keys()]).toEqual([]);
  propose(4);
  expect([...harness.state('n2').slots.keys()]).toEqual([4]);
  const cluster = checkCluster(clusterOf(4));
  const vote = { view: 2 ** 53 - 1, sequence: 1, digest, replica: 1, signature: UNSIGNED };
  expect(() => decodeMessage(cluster, encodeMessage(cluster, { type: 'prepare', vote }))).toThrow('view');
  // At 2^53, adding one has no effect, so a loop over the next slots would never end.
  const status = { type: 'status', view: 0, isActive: true, executed: 2 ** 53 - 1, stable: 0 } as const;
  expect(() => decodeMessage(cluster, encodeMessage(cluster, status))).toThrow('executed');
});

test('B13: a checkpoint without a quorum does not advance the window', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  const stable: StableCheckpoint = { sequence: 2, bytes: 1, digest, signatures: [{ replica: 3, signature: UNSIGNED }] };
  expect(isStable(harness.cluster, stable)).toBe(false);
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'stable', stable } });
  expect(harness.state('n2').stableCheckpoint).toBeNull();
});

test('B13: a snapshot that does not match the signed digest is rejected', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  for (let timestamp = 1; timestamp < 5; timestamp++) {
    harness.ask('n1', `${timestamp}`, { timestamp });
    harness.settle(['n1', 'n2', 'n3']);
  }
  harness.drop();
  harness.inject({ from: 'n1', to: 'n4', message: { type: 'stable', stable: harness.state('n1').stableCheckpoint! } });
  harness.deliver({ type: 'fetchState' });
  const [envelope] = harness.waiting({ type: 'state' });
  const message = envelope!.message as Extract<PbftMessage, { type: 'state' }>;
  const bytes = message.bytes.map((byte) => (byte === 0x31 ? 0x39 : byte));
  harness.drop({ type: 'state' });
  harness.inject({ from: 'n1', to: 'n4', message: { ...message, bytes, checksum: snapshotInfo('', bytes).checksum } });
  harness.flush('n4');
  expect(harness.applied('n4')).toEqual([]);
  harness.settle(); // The replica tries another source.
  expect(harness.applied('n4')).toEqual(['1', '2', '3', '4']);
});

test('a frame with one invalid signature has no effect', () => {
  const harness = new Harness();
  begin(harness, 'proposed');
  const before = harness.fingerprint('n2');
  const vote = { view: 0, sequence: 1, digest, replica: 2, signature: new Uint8Array(64).fill(1) };
  for (const type of ['prepare', 'commit'] as const) harness.inject({ from: 'n3', to: 'n2', message: { type, vote } });
  expect(harness.fingerprint('n2')).toBe(before);
});

test('B17: a PREPARE is sent only after the proposal is durable', () => {
  const harness = new Harness();
  begin(harness, 'proposed');
  expect(harness.unwritten('n2')).toMatchObject([{ type: 'proposal' }]);
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2', type: 'prepare' })).toHaveLength(3);
});

test('B17: a COMMIT is sent only after the prepared certificate is durable', () => {
  const harness = new Harness();
  begin(harness, 'prepared');
  expect(harness.unwritten('n2')).toMatchObject([{ type: 'prepared' }]);
  expect(harness.waiting({ from: 'n2', type: 'commit' })).toEqual([]);
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2', type: 'commit' })).toHaveLength(3);
});

test('B17: a VIEW-CHANGE is sent only after the new view number is durable', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  leaveView(harness, ['n2']);
  expect(harness.waiting({ type: 'viewChange' })).toEqual([]);
  harness.flush('n2');
  expect(harness.waiting({ type: 'viewChange' })).toHaveLength(3);
});

test('B17: a restarted primary does not propose a different batch for the same slot', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  expect(harness.mail).toEqual([]);
  harness.flush('n1');
  harness.deliver({ type: 'prePrepare', to: 'n2' });
  harness.drop();
  harness.restart('n1');
  harness.ask('n1', 'b', { timestamp: 2 });
  harness.flush('n1');
  expect(harness.state('n1').slots.get(1)!.proposal!.digest).toBe(harness.state('n2').slots.get(1)!.proposal!.digest);
  expect(harness.state('n1').slots.get(2)!.proposal).not.toBeNull();
});

test('B20: the largest NEW-VIEW fits in largestMessageBytes', () => {
  const cluster = checkCluster(
    clusterOf(7, { checkpointSlots: 32, requestBytes: 100, batchBytes: 100, batchRequests: 1 }),
  );
  const signatures = signedBy(0, 1, 2, 3, 4, 5, 6);
  const all = Array.from({ length: cluster.windowSlots }, (_, i) => i);
  const low = 2 ** 42 - 2 ** 10;
  const stable = { sequence: low, bytes: 2 ** 52, digest, signatures };
  const prepared = all.map((i) => ({ view: 2 ** 48 - 1, sequence: low + 1 + i, digest, signatures }));
  const viewChanges = signatures.map((signed) => ({ view: 2 ** 48, stable, prepared, ...signed }));
  const proposals = prepared.map(({ sequence }) => ({ sequence, digest, signature: UNSIGNED }));
  const newView = { view: 2 ** 48, viewChanges, proposals, signature: UNSIGNED };
  const { length } = encodeMessage(cluster, { type: 'newView', newView });
  expect(length).toBeLessThanOrEqual(largestMessageBytes(cluster));
  expect(length).toBeGreaterThan(0.9 * largestMessageBytes(cluster));
});

test('B21: a PRE-PREPARE whose batch does not match its digest is ignored', () => {
  const [harness, other] = [new Harness(), new Harness()];
  const [signed, swapped] = [prePrepareForN2(harness, 'a'), prePrepareForN2(other, 'b')];
  harness.inject({ from: 'n1', to: 'n2', message: { ...signed, batch: swapped.batch } });
  expect(harness.state('n2').slots.size).toBe(0);
  harness.settle();
  expect(harness.executed('n2')).toEqual(['a']);
});

function prePrepareForN2(harness: Harness, operation: string): Extract<PbftMessage, { type: 'prePrepare' }> {
  harness.ask('n1', operation);
  harness.flush('n1');
  return harness.waiting({ type: 'prePrepare', to: 'n2' })[0]!.message as Extract<PbftMessage, { type: 'prePrepare' }>;
}

test('B22: a forwarded decision is executed only if a quorum signed it', () => {
  const harness = new Harness();
  const { batch } = prePrepareForN2(harness, 'a');
  harness.settle(['n1', 'n3', 'n4']);
  const decided = harness.state('n4').slots.get(1)!.decided!;
  const forward = (count: number) => {
    const certificate = { ...decided, signatures: decided.signatures.slice(-count) };
    harness.inject({ from: 'n4', to: 'n2', message: { type: 'decided', certificate, batch } });
    harness.flush('n2');
    return [...harness.executed('n2')];
  };
  expect([1, 2, 3].map(forward)).toEqual([[], [], ['a']]);
});
