/** Faults that implementations of PBFT shipped, about slots, certificates and disks. The numbers are the museum's: see `museum.ts`. */
import { expect, test } from 'vitest';
import { isPrepared, isQuorum, isStable } from '../../src/certificates.js';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.js';
import {
  checkCluster,
  largestMessageBytes,
  type PbftMessage,
  type StableCheckpoint,
  UNSIGNED,
} from '../../src/index.js';
import { Hand, infoOf } from '../harness.js';
import { clusterOf } from '../samples.js';

const BACKUPS = ['n2', 'n3', 'n4'];
const digest = 'ab'.repeat(32);
const signedBy = (...replicas: number[]) =>
  replicas.map((replica) => ({ replica, signature: new Uint8Array(64).fill(1) }));

/** The request is ordered up to here, and no further. */
function begin(hand: Hand, until: 'proposed' | 'prepared'): void {
  hand.ask('n1', 'a');
  hand.flush('n1');
  hand.deliver({ type: 'prePrepare' });
  if (until === 'proposed') return;
  for (const id of BACKUPS) hand.flush(id);
  hand.deliver({ type: 'prepare' });
}

test('B2: a batch with a request that its client has not signed changes nothing', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.flush('n1');
  const [letter] = hand.waiting({ type: 'prePrepare', to: 'n2' });
  const { vote, batch } = letter!.message as Extract<PbftMessage, { type: 'prePrepare' }>;
  const unsigned = batch.map((request) => ({ ...request, signature: new Uint8Array(64).fill(1) }));
  hand.hear({ ...letter!, message: { type: 'prePrepare', vote, batch: unsigned } });
  expect(hand.state('n2').slots.size).toBe(0);
  hand.hear(letter!);
  expect(hand.state('n2').slots.size).toBe(1);
});

test('B3: a certificate with a signature that nobody has made changes nothing', () => {
  const hand = new Hand();
  const prepared = [{ view: 0, sequence: 1, digest, signatures: signedBy(0, 1, 2) }];
  const viewChange = { view: 1, replica: 3, stable: null, prepared, signature: UNSIGNED };
  hand.hear({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange } });
  expect(hand.state('n2').viewChanges[3]).toBeNull();
});

test('B9: a decided slot waits for those before it', () => {
  const hand = new Hand();
  hand.ask('n1', 'a', { timestamp: 1 });
  hand.ask('n1', 'b', { timestamp: 2 });
  hand.flush('n1');
  const isFirst = ({ message }: { message: PbftMessage }) => 'vote' in message && message.vote.sequence === 1;
  const late = hand.mail.filter((letter) => isFirst(letter) && letter.to === 'n4');
  for (const letter of late) hand.mail.splice(hand.mail.indexOf(letter), 1);
  for (let i = 0; i < 3; i++) {
    for (const id of hand.cluster.ids) hand.flush(id);
    const first = hand.mail.filter((letter) => isFirst(letter) && letter.to === 'n4');
    for (const letter of first) late.push(...hand.mail.splice(hand.mail.indexOf(letter), 1));
    hand.deliver();
  }
  expect(hand.state('n4').slots.get(2)!.decided).not.toBeNull();
  expect(hand.applied('n4')).toEqual([]);
  for (const letter of late) hand.hear(letter);
  hand.settle();
  expect(hand.applied('n4')).toEqual(['a', 'b']);
});

test('B9: a state that arrives late takes nothing back', () => {
  const hand = new Hand({ checkpointSlots: 4 });
  for (let timestamp = 1; timestamp < 6; timestamp++) {
    hand.ask('n1', `${timestamp}`, { timestamp });
    hand.settle(['n1', 'n2', 'n3']);
  }
  hand.lose();
  hand.hear({ from: 'n1', to: 'n4', message: { type: 'stable', stable: hand.state('n1').stable! } });
  hand.deliver({ type: 'fetchState' });
  hand.deliver({ type: 'state' });
  expect(hand.unwritten('n4').map(({ type }) => type)).toContain('stable');
  const message = { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } as const;
  hand.hear({ from: 'n4', to: 'n1', message });
  hand.deliver({ type: 'decided' });
  expect(hand.applied('n4')).toHaveLength(5);
  hand.settle();
  expect(hand.executed('n4')).toEqual(['1', '2', '3', '4', '5']);
});

test('B11: replicas count, and not signatures', () => {
  const cluster = checkCluster(clusterOf(4));
  expect(isQuorum(cluster, signedBy(0, 1, 2))).toBe(true);
  expect(isQuorum(cluster, signedBy(0, 1, 1))).toBe(false);
  expect(isQuorum(cluster, signedBy(0, 1, 4))).toBe(false);
  expect(isPrepared(cluster, { view: 3, sequence: 1, digest, signatures: signedBy(0, 1, 2) })).toBe(false);
});

test('B11: any two quorums share an honest replica, also where n is not 3f + 1', () => {
  for (let n = 4; n <= 16; n++) {
    const { f, quorum } = checkCluster(clusterOf(n));
    expect(2 * quorum - n).toBeGreaterThan(f);
    expect(quorum).toBeLessThanOrEqual(n - f);
  }
});

test('B12: a slot outside the window is not taken, and no view or slot is so high that numbers end', () => {
  const hand = new Hand({ checkpointSlots: 2 });
  const propose = (sequence: number) => {
    const empty = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
    const vote = { view: 0, sequence, digest: empty, replica: 0, signature: UNSIGNED };
    hand.hear({ from: 'n1', to: 'n2', message: { type: 'prePrepare', vote, batch: [] } });
    hand.hear({ from: 'n3', to: 'n2', message: { type: 'prepare', vote: { ...vote, replica: 2 } } });
  };
  for (const sequence of [0, 5, 2 ** 42]) propose(sequence);
  expect([...hand.state('n2').slots.keys()]).toEqual([]);
  propose(4);
  expect([...hand.state('n2').slots.keys()]).toEqual([4]);
  const cluster = checkCluster(clusterOf(4));
  const vote = { view: 2 ** 53 - 1, sequence: 1, digest, replica: 1, signature: UNSIGNED };
  expect(() => decodeMessage(cluster, encodeMessage(cluster, { type: 'prepare', vote }))).toThrow('view');
  // Behind 2^53 one more is the same number: a loop over the next slots would never end.
  const status = { type: 'status', view: 0, isActive: true, executed: 2 ** 53 - 1, stable: 0 } as const;
  expect(() => decodeMessage(cluster, encodeMessage(cluster, status))).toThrow('executed');
});

test('B13: a checkpoint without a quorum behind it moves no window', () => {
  const hand = new Hand({ checkpointSlots: 2 });
  const stable: StableCheckpoint = { sequence: 2, bytes: 1, digest, signatures: [{ replica: 3, signature: UNSIGNED }] };
  expect(isStable(hand.cluster, stable)).toBe(false);
  hand.hear({ from: 'n4', to: 'n2', message: { type: 'stable', stable } });
  expect(hand.state('n2').stable).toBeNull();
});

test('B13: a state with another digest than the one that was signed is not taken', () => {
  const hand = new Hand({ checkpointSlots: 2 });
  for (let timestamp = 1; timestamp < 5; timestamp++) {
    hand.ask('n1', `${timestamp}`, { timestamp });
    hand.settle(['n1', 'n2', 'n3']);
  }
  hand.lose();
  hand.hear({ from: 'n1', to: 'n4', message: { type: 'stable', stable: hand.state('n1').stable! } });
  hand.deliver({ type: 'fetchState' });
  const [letter] = hand.waiting({ type: 'state' });
  const message = letter!.message as Extract<PbftMessage, { type: 'state' }>;
  const bytes = message.bytes.map((byte) => (byte === 0x31 ? 0x39 : byte));
  hand.lose({ type: 'state' });
  hand.hear({ from: 'n1', to: 'n4', message: { ...message, bytes, checksum: infoOf('', bytes).checksum } });
  hand.flush('n4');
  expect(hand.applied('n4')).toEqual([]);
  hand.settle(); // Another replica is asked.
  expect(hand.applied('n4')).toEqual(['1', '2', '3', '4']);
});

test('B14: a frame with one wrong signature leaves no trace', () => {
  const hand = new Hand();
  begin(hand, 'proposed');
  const before = hand.fingerprint('n2');
  const vote = { view: 0, sequence: 1, digest, replica: 2, signature: new Uint8Array(64).fill(1) };
  for (const type of ['prepare', 'commit'] as const) hand.hear({ from: 'n3', to: 'n2', message: { type, vote } });
  expect(hand.fingerprint('n2')).toBe(before);
});

test('B17: a PREPARE leaves once the proposal is on disk, and not before', () => {
  const hand = new Hand();
  begin(hand, 'proposed');
  expect(hand.unwritten('n2')).toMatchObject([{ type: 'proposal' }]);
  expect(hand.waiting({ from: 'n2' })).toEqual([]);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'prepare' })).toHaveLength(3);
});

test('B17: a COMMIT leaves once the certificate is on disk, and not before', () => {
  const hand = new Hand();
  begin(hand, 'prepared');
  expect(hand.unwritten('n2')).toMatchObject([{ type: 'prepared' }]);
  expect(hand.waiting({ from: 'n2', type: 'commit' })).toEqual([]);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'commit' })).toHaveLength(3);
});

test('B17: a VIEW-CHANGE leaves once the disk has given up the view, and not before', () => {
  const hand = new Hand({}, { viewChangeTimeoutMs: 100, resendMs: 100 });
  hand.ask('n2', 'a');
  hand.lose();
  hand.now = 100;
  hand.step('n2', { type: 'timeout' });
  expect(hand.waiting({ type: 'viewChange' })).toEqual([]);
  hand.flush('n2');
  expect(hand.waiting({ type: 'viewChange' })).toHaveLength(3);
});

test('B17: a primary that restarts proposes nothing else in a slot that it has spoken of', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  expect(hand.mail).toEqual([]);
  hand.flush('n1');
  hand.deliver({ type: 'prePrepare', to: 'n2' });
  hand.lose();
  hand.restart('n1');
  hand.ask('n1', 'b', { timestamp: 2 });
  hand.flush('n1');
  expect(hand.state('n1').slots.get(1)!.proposal!.digest).toBe(hand.state('n2').slots.get(1)!.proposal!.digest);
  expect(hand.state('n1').slots.get(2)!.proposal).not.toBeNull();
});

test('B20: the largest NEW-VIEW fits into the largest message', () => {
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
  const [hand, other] = [new Hand(), new Hand()];
  const [signed, swapped] = [prePrepareForN2(hand, 'a'), prePrepareForN2(other, 'b')];
  hand.hear({ from: 'n1', to: 'n2', message: { ...signed, batch: swapped.batch } });
  expect(hand.state('n2').slots.size).toBe(0);
  hand.settle();
  expect(hand.executed('n2')).toEqual(['a']);
});

function prePrepareForN2(hand: Hand, operation: string): Extract<PbftMessage, { type: 'prePrepare' }> {
  hand.ask('n1', operation);
  hand.flush('n1');
  return hand.waiting({ type: 'prePrepare', to: 'n2' })[0]!.message as Extract<PbftMessage, { type: 'prePrepare' }>;
}

test('B22: a forwarded decision is executed only if a quorum signed it', () => {
  const hand = new Hand();
  const { batch } = prePrepareForN2(hand, 'a');
  hand.settle(['n1', 'n3', 'n4']);
  const decided = hand.state('n4').slots.get(1)!.decided!;
  const forward = (count: number) => {
    const certificate = { ...decided, signatures: decided.signatures.slice(-count) };
    hand.hear({ from: 'n4', to: 'n2', message: { type: 'decided', certificate, batch } });
    hand.flush('n2');
    return [...hand.executed('n2')];
  };
  expect([1, 2, 3].map(forward)).toEqual([[], [], ['a']]);
});
