import { expect, test } from 'vitest';
import { checkCluster } from '../src/cluster.js';
import { requestDigest } from '../src/digest.js';
import { isSmall } from '../src/object-cache.js';
import { clusterOf } from './samples.js';

test('requests that share a place have digests of their own, in whatever order they are asked for', () => {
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

test('a short part of a large frame is not small, since it keeps all of that in memory', () => {
  const frame = new Uint8Array(200_000);
  expect(isSmall(frame.slice(0, 10))).toBe(true);
  expect(isSmall(frame.subarray(0, 10))).toBe(false);
});
