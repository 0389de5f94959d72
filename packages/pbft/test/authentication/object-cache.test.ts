import { expect, test } from 'vitest';
import { requestDigest } from '../../src/authentication/digest.ts';
import { isSmall } from '../../src/authentication/object-cache.ts';
import { checkCluster } from '../../src/cluster.ts';
import { clusterOf } from '../samples.ts';

test('requests that collide in the cache get their own digests, in any order', () => {
  const cluster = checkCluster(clusterOf(4));
  const requestOf = (timestamp: number) => ({
    client: 'c',
    timestamp,
    operation: new Uint8Array(1),
    signature: new Uint8Array(64),
  });
  const requests = [1, 2, 3].map(requestOf);
  const digests = requests.map((request) => requestDigest(cluster, request));
  expect(new Set(digests).size).toBe(3);
  for (const at of [2, 0, 1, 1, 0, 2]) expect(requestDigest(cluster, requests[at]!)).toBe(digests[at]);
});

test('a short slice of a large frame is not small, because it keeps the whole frame in memory', () => {
  const frame = new Uint8Array(200_000);
  expect(isSmall(frame.slice(0, 10))).toBe(true);
  expect(isSmall(frame.subarray(0, 10))).toBe(false);
});
