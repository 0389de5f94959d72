/** The authenticator signs its own replica's statements, accepts valid frames and rejects all others. */
import { describe, expect, test } from 'vitest';
import { findEquivocations, verifyEquivocation } from '../../src/authentication/evidence.ts';
import { requestText, voteText } from '../../src/authentication/statement.ts';
import { checkCluster } from '../../src/cluster.ts';
import { encodeMessage } from '../../src/codec/messages.ts';
import { PbftAuthenticator } from '../../src/driver/authenticator.ts';
import { ClientKeys } from '../../src/driver/client-keys.ts';
import { SignatureCache } from '../../src/driver/signature-cache.ts';
import type { Signed } from '../../src/driver/verifiers.ts';
import { verifyClaim } from '../../src/keys/index.ts';
import { type PbftMessage, type Request, UNSIGNED } from '../../src/message.ts';
import { bytes, clusterOf, keyOf } from '../node-parts.ts';

const cluster = checkCluster(clusterOf(4));
const client = keyOf(9);
const digest = 'ab'.repeat(32);

function guardOf(n: number, clients: ConstructorParameters<typeof ClientKeys>[0] = [`${client.publicKey}`]) {
  const verified: Signed[] = [];
  const verifiers = {
    verify: async (signed: readonly Signed[]) => {
      verified.push(...signed);
      return signed.every(({ key, message, signature }) => key.verify(message, signature));
    },
  };
  const signatureCache = new SignatureCache(cluster, new ClientKeys(clients), verifiers, () => 0);
  return {
    guard: new PbftAuthenticator({ cluster, id: `n${n}`, key: keyOf(n), signatureCache, lowWatermark: () => 0 }),
    verified,
  };
}

const vote = (replica: number) => ({ view: 0, sequence: 1, digest, replica, signature: UNSIGNED });
const vote0 = vote(0);
const prepare = (replica: number): PbftMessage => ({ type: 'prepare', vote: vote(replica) });
const requestOf = (name = `${client.publicKey}`, key = client): Request => {
  const unsigned = { client: name, timestamp: 1, operation: bytes('x') };
  return { ...unsigned, signature: key.sign(requestText(cluster, unsigned)) };
};
const sent = (message: PbftMessage, by = 2) => guardOf(by).guard.seal('n1', encodeMessage(cluster, message));

describe('the authenticator', () => {
  test('signs its replica’s statements once for all receivers', async () => {
    const { guard } = guardOf(2);
    const frame = encodeMessage(cluster, prepare(1));
    const sealed = guard.seal('n1', frame);
    expect(guard.seal('n3', frame)).toBe(sealed);
    const other = guardOf(1).guard;
    expect(await other.open('n2', sealed)).toBe(sealed);
    expect(await other.open('n2', frame)).toBeNull(); // The original frame is still unsigned.
  });

  test('never signs for another replica', async () => {
    expect(await guardOf(1).guard.open('n2', sent(prepare(2)))).toBeNull();
  });

  test('rejects a PREPARE that is replayed as a COMMIT (B6)', async () => {
    const sealed = sent(prepare(1)).slice();
    const commit = encodeMessage(cluster, { type: 'commit', vote: vote(1) });
    const kindAt = sealed.findIndex((byte, i) => byte !== commit[i]);
    sealed[kindAt] = commit[kindAt]!;
    expect(await guardOf(1).guard.open('n2', sealed)).toBeNull();
  });

  test('verifies each signature once, even if it arrives again during verification', async () => {
    const { guard, verified } = guardOf(1);
    const requests = { type: 'requests', requests: [requestOf()] } as const;
    const batch = { type: 'prePrepare', vote: vote(0), batch: [requestOf()] } as const;
    const opened = [
      guard.open('n2', sent(requests)),
      guard.open('n3', sent(requests)),
      guard.open('n1', sent(batch, 1)),
    ];
    expect((await Promise.all(opened)).every(Boolean)).toBe(true);
    expect(verified).toHaveLength(2);
    expect(guard.open('n4', sent(requests))).toBeInstanceOf(Uint8Array); // Cached, so the result is synchronous.
  });

  test('accepts a valid frame that arrives together with an invalid one', async () => {
    const { guard } = guardOf(1);
    const forged = { ...requestOf(), timestamp: 2 };
    const [spoilt, good] = [
      guard.open('n2', sent({ type: 'requests', requests: [requestOf(), forged] })),
      guard.open('n3', sent({ type: 'requests', requests: [requestOf()] })),
    ];
    expect([await spoilt, Boolean(await good)]).toEqual([null, true]);
  });

  test('accepts requests of clients that a list or a function authorizes', async () => {
    const stranger = sent({ type: 'requests', requests: [requestOf(`${keyOf(8).publicKey}`, keyOf(8))] });
    const named = sent({ type: 'requests', requests: [requestOf('alice')] });
    const byName = async (name: string) => (name === 'alice' ? `${client.publicKey}` : null);
    expect(await guardOf(1).guard.open('n2', stranger)).toBeNull();
    expect(await guardOf(1).guard.open('n2', named)).toBeNull();
    expect(await guardOf(1, byName).guard.open('n2', named)).toBe(named);
    expect(await guardOf(1, byName).guard.open('n2', stranger)).toBeNull();
    await expect(guardOf(1, () => Promise.reject(new Error('no database'))).guard.open('n2', named)).rejects.toThrow(
      'database',
    );
  });

  test('rejects bytes that are not a message of this cluster', () => {
    expect(() => guardOf(1).guard.open('n2', new Uint8Array(9))).toThrow(
      expect.objectContaining({ name: 'DecodeError' }),
    );
    const other = checkCluster(clusterOf(4, { name: 'other' }));
    expect(() => guardOf(1).guard.open('n2', encodeMessage(other, prepare(1)))).toThrow('mark');
  });
});

test('anyone with the public keys can verify a proof that the primary equivocated', () => {
  const told = [digest, 'cd'.repeat(32)].map((each) => {
    const vote = { ...vote0, digest: each };
    return { type: 'prePrepare', ...vote, signature: keyOf(1).sign(voteText(cluster, 'prePrepare', vote, 0)) } as const;
  });
  const [accusation] = findEquivocations(cluster, told);
  expect(accusation!.replica).toBe('n1');
  expect(verifyEquivocation(cluster, accusation!, verifyClaim)).toBe(true);
  const [forged] = findEquivocations(cluster, [told[0]!, { ...told[1]!, signature: told[0]!.signature }]);
  expect(verifyEquivocation(cluster, forged!, verifyClaim)).toBe(false);
});

test.each([
  ['an invalid client key', () => new ClientKeys(['00'.repeat(32)]), 'bad-key'],
  ['clients that are neither a list nor a function', () => new ClientKeys('x' as never), 'bad-option'],
  [
    'a replica key that is not on the curve',
    () =>
      new SignatureCache(
        checkCluster({
          ...clusterOf(4),
          replicas: [...clusterOf(3).replicas, { id: 'n4', publicKey: `02${'00'.repeat(31)}` }],
        }),
        new ClientKeys([]),
        null as never,
      ),
    'bad-key',
  ],
])('%s is rejected with an error code', (_what, make, code) => {
  expect(make).toThrow(expect.objectContaining({ code }));
});
