import { mbits } from '@dsys/scenario-kit/narrow-links';
import { expect, test } from 'vitest';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import { linkedCluster } from './linked-cluster.ts';

const [DEFAULT_LIMIT, HIGHEST_LIMIT] = [64 << 10, 1 << 20];

/** Returns the argument that gives a call exactly this size. */
function contentFor(requestBytes: number): Uint8Array {
  const sample = new Uint8Array(requestBytes / 2);
  return new Uint8Array(requestBytes + sample.length - encodeOperation('commands', 'put', [sample]).length);
}

test.each([
  { rate: 100, lanes: 2, requestBytes: HIGHEST_LIMIT, options: {} },
  { rate: 10, lanes: 1, requestBytes: HIGHEST_LIMIT, options: {} },
  { rate: 10, lanes: 2, requestBytes: DEFAULT_LIMIT, options: {} },
  { rate: 1, lanes: 1, requestBytes: DEFAULT_LIMIT, options: {} },
  { rate: 1, lanes: 2, requestBytes: HIGHEST_LIMIT, options: { viewChangeTimeoutMs: 30_000 } },
] as const)(
  'a call of the maximum size completes in the first view: %j',
  async ({ rate, lanes, requestBytes, options }) => {
    const { db, run, members, uplink, peerBytes } = await linkedCluster(
      { bytesPerMs: mbits(rate), lanes },
      { requestBytes },
      options,
    );
    expect(await run(db.call.put(contentFor(requestBytes)))).toBe(2);
    expect(members.map(({ node }) => node.view)).toEqual([0, 0, 0, 0]);
    // At most one copy for each of the client's 4 links, and of the members' 12.
    expect(uplink.sentBytes() / requestBytes).toBeLessThan(4.1);
    expect(peerBytes() / requestBytes).toBeLessThan(12);
  },
);

test.each([
  { calls: 1, requestBytes: HIGHEST_LIMIT },
  { calls: 20, requestBytes: DEFAULT_LIMIT },
])('at 1 Mbit/s with the default timeouts, small calls work after %j', async ({ calls, requestBytes }) => {
  const { db, run, uplink } = await linkedCluster({ bytesPerMs: mbits(1), lanes: 1 }, { requestBytes });
  await run(Promise.allSettled(Array.from({ length: calls }, () => db.call.put(contentFor(requestBytes)))));
  expect(await run(db.call.put())).toBeGreaterThan(1);
  expect(uplink.sentBytes() / (calls * requestBytes)).toBeLessThan(4.5);
});

test('an upload of 8 s is applied completely, and little is sent twice', async () => {
  const { db, run, uplink } = await linkedCluster({ bytesPerMs: mbits(10), lanes: 1 });
  const counts = await run(Promise.all(Array.from({ length: 160 }, () => db.call.put(contentFor(DEFAULT_LIMIT)))));
  expect(new Set(counts).size).toBe(160);
  expect(uplink.sentBytes() / (160 * DEFAULT_LIMIT)).toBeLessThan(2.5); // Each call needs two members.
});

test('a state transfer completes at 1 Mbit/s', async () => {
  const { db, run, pass, members, peers } = await linkedCluster(
    { bytesPerMs: mbits(1), lanes: 2 },
    { checkpointSlots: 2 },
  );
  let isCut = true;
  peers.lose(({ to }) => isCut && to === 'n4');
  await run(db.call.allocate(1_000_000));
  for (let i = 0; i < 5; i++) await run(db.call.put());
  await pass(100);
  isCut = false;
  await pass(30_000);
  expect(members[3]!.node.status().executed).toBe(8);
});
