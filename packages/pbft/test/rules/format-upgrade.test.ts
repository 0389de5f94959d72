/** The request that switches a service to a newer format version. */
import { expect, test } from 'vitest';
import { batchDigest } from '../../src/authentication/digest.ts';
import { signaturesOfRequests } from '../../src/authentication/signing.ts';
import { consentText } from '../../src/authentication/statement.ts';
import { decodeRequests, encodeBundle } from '../../src/codec/bundles.ts';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { decodeRecord, encodeRecords } from '../../src/codec/records.ts';
import { isUpgrade, upgradeRequest } from '../../src/reconfiguration/format-upgrade.ts';
import { reconfigurationRequest } from '../../src/reconfiguration/request.ts';
import { Replica, signature, signers } from './replica.ts';

const consents = (count: number) => Array.from({ length: count }, (_, i) => new Uint8Array(64).fill(i + 1));
const UPGRADE = upgradeRequest(4, 0, consents(4));
const SECOND_UPGRADE = upgradeRequest(5, 0, consents(4));
const CHANGE = reconfigurationRequest(0, {
  change: { replaceReplica: null, addClients: [], removeClients: ['c1'] },
  signatures: [],
});

test.each([4, 5, 6])('an upgrade to version %i needs the signature of each replica for that version', (version) => {
  const { cluster } = new Replica();
  expect(signaturesOfRequests(cluster, [upgradeRequest(version, 0, consents(4))])).toMatchObject(
    consents(4).map((each, i) => ({
      signer: { id: `n${i + 1}` },
      text: consentText(cluster, version, i),
      signature: each,
    })),
  );
  expect(consentText(cluster, version, 0).toHex()).toBe(
    `09647379732d70626674010ee96321940352db28776141ce587c9269be833d7c8e01f189419b5cbde33256ed026e310${version}`,
  );
});

test.each([
  ['only a quorum of consents', upgradeRequest(4, 0, consents(3))],
  ['too many consents', upgradeRequest(4, 0, consents(5))],
  ['another epoch', upgradeRequest(4, 1, consents(4))],
])('an upgrade with %s is refused', (_, request) => {
  const replica = new Replica();
  expect(() => signaturesOfRequests(replica.cluster, [request])).toThrow('consent');
  expect(replica.submit(request)()).toEqual({ outcome: 'unknown' });
});

test('the same bytes from a client are no upgrade', () => {
  expect([UPGRADE, { ...UPGRADE, client: 'c1' }, { ...UPGRADE, signature }].map(isUpgrade)).toEqual([
    true,
    false,
    false,
  ]);
});

test('only versions 4 to 6 are upgrades', () => {
  const versions = [3, 4, 5, 6, 7];
  expect(versions.filter((version) => isUpgrade(upgradeRequest(version, 0, consents(4))))).toEqual([4, 5, 6]);
});

test.each([
  [4, '04942163e9ff00010100000081020401'],
  [5, '05942163e9ff00010100000081020501'],
  [6, '06942163e9ff00010100000081020601'],
])('a message with an upgrade to version %i has that version, so that earlier releases refuse it', (version, start) => {
  const { cluster } = new Replica();
  const message = { type: 'requests', requests: [upgradeRequest(version, 0, consents(4))] } as const;
  const bytes = encodeMessage(cluster, message);
  expect(bytes.subarray(0, 16).toHex()).toBe(start);
  expect(decodeMessage(cluster, bytes)).toEqual(message);
});

test('a log record has the version of its highest upgrade', () => {
  const { cluster } = new Replica();
  const versionOf = (...batch: (typeof UPGRADE)[]) => {
    const vote = { view: 0, sequence: 1, digest: batchDigest(cluster, batch), replica: 0, signature };
    return encodeRecords([{ type: 'proposal', vote, batch }])[0]![0];
  };
  expect([versionOf(UPGRADE), versionOf(UPGRADE, SECOND_UPGRADE), versionOf(SECOND_UPGRADE, UPGRADE)]).toEqual([
    4, 5, 5,
  ]);
});

test('a batch with any mix of request kinds reads back from a message and from a log record', () => {
  const { cluster } = new Replica();
  const calls = [1, 2].map((timestamp) => ({ timestamp, operation: Uint8Array.of(timestamp) }));
  const bundled = decodeRequests(
    cluster,
    encodeBundle(cluster, 'c1', calls, () => signature),
  );
  const kinds = [[], [{ ...calls[0]!, client: 'c2', signature }], bundled, [CHANGE], [UPGRADE], [SECOND_UPGRADE]];
  for (const batch of kinds.flatMap((a) => kinds.flatMap((b) => kinds.map((c) => [...a, ...b, ...c])))) {
    const vote = { view: 0, sequence: 1, digest: batchDigest(cluster, batch), replica: 0, signature };
    const message = { type: 'prePrepare', vote, batch } as const;
    expect(decodeMessage(cluster, encodeMessage(cluster, message))).toEqual(message);
    const record = { type: 'proposal', vote, batch } as const;
    expect(encodeRecords([record]).map(decodeRecord)).toEqual([record]);
  }
});

test('after an upgrade, a backup drops its replay, and still accepts a configuration change', () => {
  const replica = new Replica();
  const answer = replica.submit(UPGRADE);
  const certificate = {
    view: 0,
    sequence: 1,
    digest: batchDigest(replica.cluster, [UPGRADE]),
    signatures: signers(0, 1, 2),
  };
  replica.receive(0, { type: 'decided', certificate, batch: [UPGRADE] });
  expect(answer()).toMatchObject({ outcome: 'applied' });
  replica.decided(2, 'a');
  const entries = replica.node(replica.id).outputs.flatMap((output) => (output.type === 'apply' ? output.entries : []));
  expect(entries.map((entry) => 'isUpgrade' in entry)).toEqual([true, false]);
  replica.runTo(500);
  replica.receive(1, { type: 'requests', requests: [UPGRADE, CHANGE] });
  expect(Array.from(replica.s.pendingRequests.values(), ({ request }) => request)).toEqual([CHANGE]);
});
