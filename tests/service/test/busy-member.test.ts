/** A member waits for a busy peer for as long as its election timeout allows. */
import { Port } from '@dsys/transport/port';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { setup } from './tcp-cluster.ts';
import { PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

async function startAlone(nodeOptions: object) {
  const openTransport = vi.spyOn(Port.prototype, 'openTransport');
  onTestFinished(() => openTransport.mockRestore());
  const { start, members } = await setup();
  await start('n1', { members: { n1: members.n1 }, create: 'if-all-empty', nodeOptions });
  return openTransport.mock.calls[0]![0];
}

test.each([
  [undefined, 2_000],
  [{ min: 1_000, max: 2_000 }, 2_000], // The default of @dsys/kv.
  [8_000, 16_000],
])('with electionTimeoutMs %j, the limits of a TCP link are %i ms', async (electionTimeoutMs, ms) => {
  const limits = { connectTimeoutMs: ms, handshakeTimeoutMs: ms, idleTimeoutMs: ms };

  expect(await startAlone({ electionTimeoutMs })).toMatchObject(limits);
});

test.each([2_000.25, 2 ** 31])('an electionTimeoutMs of %d is rejected under its own name', (electionTimeoutMs) =>
  expect(startAlone({ electionTimeoutMs })).rejects.toThrow(/electionTimeoutMs/),
);

describe.each(PROTOCOLS)('%s', (_, testCluster) => {
  test('with a high election timeout, a read succeeds although each barrier takes 3 s', async () => {
    const { clock, run, member } = await virtualCluster(testCluster, { nodeOptions: { electionTimeoutMs: 4_000 } });
    const db = member('n1');
    const read = db.node.read.bind(db.node);
    db.node.read = (options) =>
      new Promise<void>((resolve) => clock.wakeAfter(3_000, resolve)).then(() => read(options));

    expect(await run(db.query.count())).toBe(0);
  });
});
