/** Requests to a running `PaxosNode`: cancellation, overload, and callers that modify results. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { PaxosNode, type PaxosNodeOptions } from '../src/driver/index.ts';
import { textOf } from './harness.ts';

const ACCEPTORS = ['n1', 'n2', 'n3'];
const bytes = (text: string) => new TextEncoder().encode(text);
const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

const nodes: PaxosNode[] = [];
afterEach(async () => {
  for (const node of nodes.splice(0)) await node.close({ abandon: true });
});

async function begin(id: string, network = memoryNetwork(), more: Partial<PaxosNodeOptions> = {}, disk?: MemoryDisk) {
  const parts = { transport: network.join(id), storage: openMemory(disk) };
  const node = await PaxosNode.bootstrap({
    name: 'asked',
    acceptors: ACCEPTORS,
    id,
    ...parts,
    learnIntervalMs: 5,
    ...more,
  });
  nodes.push(node);
  return node;
}

describe('a pending request', () => {
  test.each(['at once', 'later'])('rejects when its signal aborts %s, even while the node is busy', async (when) => {
    const node = await begin('n1', undefined, { limits: { outstanding: 1 } });
    const first = expect(node.decided()).rejects.toMatchObject({ code: 'node-closed' });
    const control = new AbortController();
    const ended = expect(node.propose(bytes('a'), { signal: control.signal })).rejects.toThrow('enough');
    if (when === 'later') await nextTurn();
    control.abort(new Error('enough'));
    await ended;
    await node.close();
    await first;
  });

  test('rejects when the node fails', async () => {
    const disk = new MemoryDisk();
    const node = await begin('n1', undefined, {}, disk);
    node.on('failed', () => undefined);
    disk.failNextFlush();
    await expect(node.propose(bytes('a'))).rejects.toMatchObject({ code: 'node-failed' });
  });

  test('gets the same result as many concurrent requests', { tags: 'extended' }, async () => {
    const network = memoryNetwork();
    const node = await begin('n1', network, { learnIntervalMs: 60_000 });
    const waiting = Array.from({ length: 60_000 }, () => node.decided());
    await nextTurn();
    const other = await begin('n2', network);
    await other.propose(bytes('a'));
    expect(new Set((await Promise.all(waiting)).map(textOf))).toEqual(new Set(['a']));
  });

  test.each([null, 'now', { signal: 5 }])('is rejected if its options are %j', async (options) => {
    const node = await begin('n1');
    await expect(node.decided(options as never)).rejects.toMatchObject({ code: 'bad-option' });
    await expect(node.propose(bytes('a'), options as never)).rejects.toMatchObject({ code: 'bad-option' });
  });
});

test('modifying a returned decision affects only the caller’s copy', async () => {
  const node = await begin('n1', undefined, { acceptors: ['n1'] });
  node.on('chosen', ({ value }) => value.fill(0));
  (await node.propose(bytes('kept'))).fill(0);
  (await node.decided()).fill(0);
  node.status().decision!.fill(0);
  expect(textOf(await node.decided())).toBe('kept');
});

describe('a large value', () => {
  test('does not stop an acceptor with a lower record limit', async () => {
    const network = memoryNetwork({ delivery: setImmediate });
    const small = await begin('n3', network, {}, new MemoryDisk({ maxRecordBytes: 5_000 }));
    const refused = new Promise((resolve) => small.on('rejected', resolve));
    const [first] = [await begin('n1', network), await begin('n2', network)];
    expect(await first.propose(new Uint8Array(100_000))).toHaveLength(100_000);
    expect(await refused).toMatchObject({ reason: 'malformed', detail: expect.stringContaining('5000') });
    expect(small.status().state).toBe('running');
  });

  test('is rejected if it exceeds the frame limit, regardless of the driver’s limits', async () => {
    const network = memoryNetwork({ maxFrameBytes: 2_000 });
    const node = await begin('n1', network, { limits: { commandBytes: 2_000 } });
    await expect(node.propose(new Uint8Array(1_990))).rejects.toMatchObject({ code: 'bad-option' });
  });
});
