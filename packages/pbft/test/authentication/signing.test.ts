/** Each statement has a distinct signed payload, and a frame is rejected if any of its signatures is invalid. */
import { expect, test } from 'vitest';
import { guardOf, isTrue, signRequest } from '../../sim/symbolic.ts';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { checkCluster, type PbftMessage, signaturesIn, UNSIGNED } from '../../src/index.ts';
import { clusterOf } from '../samples.ts';

const cluster = checkCluster(clusterOf(4));
const digest = 'cd'.repeat(32);
const vote = { view: 2, sequence: 9, digest, replica: 1, signature: UNSIGNED };
const framed = (message: PbftMessage): Uint8Array => encodeMessage(cluster, message);

test('B5: a vote is accepted only with its own replica’s signature', () => {
  const honest = guardOf(cluster, ['n2']);
  const liar = guardOf(cluster, ['n4']);
  const frame = honest.seal('n1', framed({ type: 'prepare', vote }));
  expect(liar.open('n2', frame)).toBe(frame);
  expect(honest.open('n4', liar.seal('n1', framed({ type: 'prepare', vote })))).toBeNull();
});

test('B6: no vote can be replayed as another kind, in another view or slot, for another batch or by another replica', () => {
  const frame = guardOf(cluster, ['n2']).seal('n1', framed({ type: 'prepare', vote }));
  const decoded = decodeMessage(cluster, frame) as Extract<PbftMessage, { type: 'prepare' }>;
  const others: PbftMessage[] = [
    { type: 'commit', vote: decoded.vote },
    { type: 'prePrepare', vote: decoded.vote, batch: [] },
    ...[{ view: 3 }, { sequence: 10 }, { digest: 'ce'.repeat(32) }, { replica: 2 }].map((change) => ({
      type: 'prepare' as const,
      vote: { ...decoded.vote, ...change },
    })),
  ];
  for (const other of others) expect(guardOf(cluster, []).open('n4', framed(other))).toBeNull();
  const elsewhere = checkCluster(clusterOf(4, { name: 'another' }));
  const [claim] = signaturesIn(elsewhere, encodeMessage(elsewhere, decoded));
  expect(isTrue(claim!)).toBe(false);
});

test('a certificate can be verified by a replica that received none of its votes', () => {
  const signatures = [0, 1, 3].map((replica) => {
    const kind = replica === 2 ? 'prePrepare' : 'prepare'; // n3 is the primary of view 2.
    const frame = guardOf(cluster, [cluster.ids[replica]!]).seal(
      '',
      framed({ type: kind, vote: { ...vote, replica } } as PbftMessage),
    );
    return {
      replica,
      signature: (decodeMessage(cluster, frame) as Extract<PbftMessage, { type: 'prepare' }>).vote.signature,
    };
  });
  const prepared = [{ view: 2, sequence: 9, digest, signatures }];
  const viewChange = { view: 3, replica: 0, stable: null, prepared, signature: UNSIGNED };
  const frame = guardOf(cluster, ['n1']).seal('n4', framed({ type: 'viewChange', viewChange }));
  expect(guardOf(cluster, []).open('n1', frame)).toBe(frame);
});

test('a signed client request cannot be altered', () => {
  const request = signRequest(cluster, { client: 'c1', timestamp: 1, operation: new Uint8Array([1]) });
  const open = (requests: readonly (typeof request)[]) =>
    guardOf(cluster, []).open('n4', framed({ type: 'requests', requests })) !== null;
  expect(open([request])).toBe(true);
  for (const change of [{ timestamp: 2 }, { client: 'c2' }, { operation: new Uint8Array([2]) }])
    expect(open([request, { ...request, ...change }])).toBe(false);
});
