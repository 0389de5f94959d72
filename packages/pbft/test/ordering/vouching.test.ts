/** Requests that only some replicas accept. */
import { expect, test } from 'vitest';
import { guardOf, signRequest, symbolic } from '../../sim/symbolic.ts';
import { batchDigest, requestDigest } from '../../src/authentication/digest.ts';
import { vouchText } from '../../src/authentication/statement.ts';
import { type PbftMessage, pbft, signaturesIn, UNSIGNED, type Vouch } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { clusterOf } from '../samples.ts';
import { isolating, type Loss, runFor, viewsOf } from '../view-change/timeouts.ts';

const { encodeMessage } = pbft(clusterOf(4));

/** Only these replicas authorize the client `new`. The others drop every frame that relies on its signature. */
const knownTo =
  ({ cluster }: Harness, ids: readonly string[]): Loss =>
  ({ to, message }) =>
    !ids.includes(to) &&
    signaturesIn(cluster, encodeMessage(message)).some(({ signer }) => 'client' in signer && signer.client === 'new');

test.each([
  ['two backups', ['n2', 'n3']],
  ['the primary and a backup', ['n1', 'n4']],
])('a request that %s accept is executed by all replicas without a view change', (_, ids) => {
  const harness = new Harness();
  harness.ask(ids[0]!, 'a', { client: 'new' });
  runFor(harness, 5_000, knownTo(harness, ids));
  expect(harness.cluster.ids.map(harness.applied)).toEqual([['a'], ['a'], ['a'], ['a']]);
  expect(viewsOf(harness)).toBe('0 0 0 0');
});

test('a primary that accepts a request for its vouches sends them with the first PRE-PREPARE', () => {
  const harness = new Harness();
  harness.ask('n2', 'a', { client: 'new' });
  const isRejected = knownTo(harness, ['n2', 'n3']);
  runFor(harness, 1_200, (envelope) => isRejected(envelope) || envelope.message.type === 'status');
  expect(harness.applied('n4')).toEqual(['a']);
  expect(harness.sent.filter(({ from, message }) => from === 'n1' && message.type === 'vouch')).toEqual([]);
});

test('a request that one backup accepts expires as unknown, names its client and causes no suspicion', () => {
  const harness = new Harness();
  harness.ask('n2', 'a', { client: 'new' });
  runFor(harness, 11_000, knownTo(harness, ['n2']));
  expect(harness.answers('n2')).toEqual([{ outcome: 'unknown' }]);
  expect(harness.events('n2')).toEqual([{ type: 'requestsExpired', client: 'new', requests: 1 }]);
  expect(harness.state('n2')).toMatchObject({ pendingRequests: { size: 0 }, quotaUsage: { size: 0 } });
});

test('a primary that cannot propose removes expired requests from its queue', () => {
  const harness = new Harness({}, { pipeline: 1 });
  for (const timestamp of [1, 2]) harness.ask('n1', 'a', { timestamp });
  expect(harness.state('n1').proposalQueue).toHaveLength(1);
  runFor(harness, 11_000, isolating('n1'));
  expect(harness.state('n1').proposalQueue).toEqual([]);
});

test('a request that f + 1 replicas vouch for does not expire', () => {
  const harness = new Harness();
  harness.ask('n2', 'a');
  runFor(harness, 11_000, isolating('n1', 'n4'));
  expect(harness.answers('n2')).toEqual([]);
  runFor(harness, 3_000);
  expect(harness.answers('n2')).toMatchObject([{ outcome: 'applied' }]);
});

test('rejected requests do not block the retransmission of another client’s request', () => {
  const harness = new Harness();
  for (let timestamp = 1; timestamp <= 40; timestamp++) harness.ask('n2', 'x', { client: 'new', timestamp });
  harness.ask('n2', 'a');
  harness.drop();
  runFor(harness, 600, knownTo(harness, ['n2']));
  expect(harness.applied('n1')).toEqual(['a']);
});

test('vouches that arrive after the deadline give the primary half a timeout', () => {
  const harness = new Harness();
  harness.ask('n2', 'a');
  runFor(harness, 3_000, isolating('n2'));
  while (harness.state('n2').viewChangeAt === null && harness.now < 9_000) runFor(harness, 100, isolating('n1'));
  expect(harness.state('n2').viewChangeAt).toBe(harness.now + 1_000);
});

const { cluster } = new Harness();
const forged = {
  ...signRequest(cluster, { client: 'c1', timestamp: 1, operation: Uint8Array.of(1) }),
  signature: new Uint8Array(64).fill(1),
};

function vouchOf(replica: number, digest = requestDigest(cluster, forged), signer = replica): Vouch {
  const vouch = { digest, replica, signature: UNSIGNED };
  return { ...vouch, signature: symbolic(cluster.ids[signer]!, vouchText(cluster, vouch)) };
}

test.each([
  ['f + 1 vouches', [vouchOf(1), vouchOf(2)], true],
  ['f vouches', [vouchOf(1)], false],
  ['one replica’s vouch twice', [vouchOf(1), vouchOf(1)], false],
  ['a vouch for another request', [vouchOf(1), vouchOf(2, 'ab'.repeat(32))], false],
  ['a vouch with another replica’s signature', [vouchOf(1), vouchOf(2, undefined, 1)], false],
])('only f + 1 valid vouches replace a client signature: %s', (_, vouches, isAccepted) => {
  const vote = { view: 0, sequence: 1, digest: batchDigest(cluster, [forged]), replica: 0, signature: UNSIGNED };
  const messages: PbftMessage[] = [
    { type: 'vouch', vouches, requests: [forged] },
    { type: 'vouchedPrePrepare', vote, batch: [forged], vouches },
  ];
  for (const message of messages) {
    const frame = guardOf(cluster, ['n1']).seal('n4', encodeMessage(message));
    expect(guardOf(cluster, ['n4']).open('n1', frame) !== null, message.type).toBe(isAccepted);
  }
});

test('a PRE-PREPARE with vouches needs the primary’s signature', () => {
  const vote = { view: 0, sequence: 1, digest: batchDigest(cluster, [forged]), replica: 0, signature: UNSIGNED };
  const frame = encodeMessage({ type: 'vouchedPrePrepare', vote, batch: [forged], vouches: [vouchOf(1), vouchOf(2)] });
  expect(guardOf(cluster, ['n4']).open('n2', guardOf(cluster, ['n2']).seal('n4', frame))).toBeNull();
});

test('a replica does not vouch for a request that it has accepted only for its vouches', () => {
  const harness = new Harness();
  harness.inject({
    from: 'n2',
    to: 'n4',
    message: { type: 'vouch', vouches: [vouchOf(1), vouchOf(2)], requests: [forged] },
  });
  runFor(harness, 600, isolating('n4'));
  const relayed = harness.sent.flatMap(({ message }) => (message.type === 'vouch' ? message.vouches : []));
  expect(new Set(relayed.map(({ replica }) => replica))).toEqual(new Set([1, 2]));
});

test('a request that only a faulty primary also vouches for expires after causing a suspicion', () => {
  const harness = new Harness();
  harness.order(1, 1, ['n1', 'n2', 'n3']); // n4 cannot know that the others take its request for a replay.
  harness.drop();
  harness.ask('n4', 'another operation', { timestamp: 1 });
  const [digest] = harness.state('n4').pendingRequests.keys();
  harness.inject({ from: 'n1', to: 'n4', message: { type: 'vouch', vouches: [vouchOf(0, digest)], requests: [] } });
  runFor(harness, 11_000, (envelope) => isolating('n1')(envelope) || envelope.message.type === 'decided');
  expect(harness.events('n4')).toMatchObject([{ type: 'suspicion' }, { type: 'requestsExpired' }]);
  expect(harness.answers('n4')).toMatchObject([{ outcome: 'unknown' }]);
});

test('a repeated vouch counts once', () => {
  const harness = new Harness();
  harness.ask('n2', 'a');
  const [digest] = harness.state('n2').pendingRequests.keys();
  const message = { type: 'vouch', vouches: [vouchOf(3, digest), vouchOf(3, digest)], requests: [] } as const;
  harness.inject({ from: 'n4', to: 'n2', message });
  expect(harness.state('n2').pendingRequests.get(digest!)!.vouches).toHaveLength(1);
});
