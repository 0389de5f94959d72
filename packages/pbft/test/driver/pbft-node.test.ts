/** Running replicas and their clients, with in-memory network and storage. */
import { requestReply } from '@dsys/transport';
import { MemoryDisk } from '@dsys/wal';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { requestText } from '../../src/authentication/statement.ts';
import { decodeReply } from '../../src/clients/wire-format.ts';
import { checkCluster } from '../../src/cluster.ts';
import { encodeRequest } from '../../src/codec/messages.ts';
import { PbftNode, type PbftNodeOptions } from '../../src/driver/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';
import { bytes, Cluster, clusterOf, keyOf, Ledger, textOf } from '../node-parts.ts';

const clusters: Cluster[] = [];
function cluster(of?: ConstructorParameters<typeof Cluster>[0]): Cluster {
  clusters.push(new Cluster(of));
  return clusters.at(-1)!;
}
afterEach(async () => {
  for (const each of clusters.splice(0)) await each.close();
});

/** Submits an operation, asserts that it was applied, and returns the result as text. */
async function ask(client: ReturnType<Cluster['client']>, operation: string): Promise<string> {
  const proposed = await client.propose(bytes(operation));
  expect(proposed).toMatchObject({ outcome: 'applied' });
  return textOf((proposed as { answer: Uint8Array }).answer);
}

/** A short timeout, so that an unresponsive primary is replaced quickly. */
const SHORT_TIMEOUT = { viewChangeTimeoutMs: 200 };

describe('four replicas', () => {
  test('execute the requests of two clients in the same order, each once', async () => {
    const c = cluster();
    await c.startAll();
    const [alice, bob] = [c.client(100), c.client(101)];
    const answers = await Promise.all(Array.from({ length: 20 }, (_, i) => ask(i % 2 ? alice : bob, `${i}`)));
    expect(new Set(answers).size).toBe(20);
    const [first, ...others] = await c.lines(20);
    expect(new Set(first).size).toBe(20);
    for (const lines of others) expect(lines).toEqual(first);
    expect(c.nodes.get('n2')!.status()).toMatchObject({ view: 0, primary: 'n1', isActive: true, f: 1, quorum: 3 });
  });

  test('change views when the primary stops', { tags: 'extended' }, async () => {
    const c = cluster();
    for (const { id } of c.of.replicas) await c.start(id, 'bootstrap', SHORT_TIMEOUT);
    const client = c.client();
    await ask(client, 'before');
    await c.nodes.get('n1')!.close();
    expect(await ask(client, 'after')).toBe('2');
    expect(c.nodes.get('n2')!.status().view).toBeGreaterThan(0);
  });

  test('recover all acknowledged requests after a restart', { tags: 'extended' }, async () => {
    const c = cluster(clusterOf(4, { checkpointSlots: 4 }));
    await c.startAll();
    const client = c.client();
    for (let i = 0; i < 10; i++) await ask(client, `${i}`);
    await c.lines(10);
    for (const node of c.nodes.values()) await node.close();
    for (const { id } of c.of.replicas) await c.start(id, 'restart');
    expect(await ask(client, 'more')).toBe('11');
    const [first] = await c.lines(11);
    expect(first).toEqual([...'0123456789', 'more']);
  });
});

describe('a client', () => {
  test('ignores a wrong result from a single replica', async () => {
    const c = cluster();
    class Liar extends Ledger {
      override apply(entries: Parameters<Ledger['apply']>[0]) {
        return super.apply(entries).map(() => bytes('a million'));
      }
    }
    await c.start('n1', 'bootstrap', { stateMachine: new Liar() });
    for (const id of ['n2', 'n3', 'n4']) await c.start(id);
    expect(await ask(c.client(), 'x')).toBe('1');
  });

  test('whose clock was set back continues above its earlier timestamps', { tags: 'extended' }, async () => {
    const c = cluster();
    await c.startAll();
    const client = c.client();
    await ask(client, 'a');
    await client.close();
    const clock = {
      now: () => performance.now(),
      wallNow: () => 1_000_000,
      wakeAfter: timer,
      nextTurn: (turn: () => void) => timer(0, turn),
    };
    const [again, asked] = [c.client(100, { clock }), Array.from({ length: 70 }, (_, i) => `${i}`)];
    const answers = await Promise.all(asked.map((line) => ask(again, line)));
    expect(new Set(answers).size).toBe(70);
    expect((await c.lines(71))[0]).toHaveLength(71);
  });

  test('that restarts with the same clock value does not collide with its earlier requests', {
    tags: 'extended',
  }, async () => {
    const random = vi.spyOn(Math, 'random');
    const c = cluster();
    await c.startAll();
    const clock = {
      now: () => 0,
      wallNow: () => 1_000_000,
      wakeAfter: timer,
      nextTurn: (turn: () => void) => timer(0, turn),
    };
    for (const [i, part] of [0.25, 0.75].entries()) {
      random.mockReturnValue(part);
      const client = c.client(100, { clock });
      expect(await ask(client, 'pay 5')).toBe(`${i + 1}`);
      await client.close();
    }
    random.mockRestore();
  });

  test('that replays another client’s signed request is rejected', async () => {
    const c = cluster();
    const node = await c.start('n1');
    const endpoint = c.clientNetwork.join(`${keyOf(101).publicKey}`);
    const { signal } = new AbortController();
    const calls = requestReply(endpoint, { boot: 1, watch: endpoint });
    const request = { client: `${keyOf(100).publicKey}`, timestamp: 1, operation: bytes('x') };
    const signature = keyOf(100).sign(requestText(checkCluster(c.of), request));
    const reply = decodeReply(await calls.request('n1', encodeRequest({ ...request, signature }), { signal }));
    expect(reply).toMatchObject({ type: 'refused', reason: 'not-signed' });
    expect(node['driver'].core).toMatchObject({ state: { pendingRequests: new Map() } });
    await calls.close();
    await endpoint.close();
  });

  test('that is unknown is rejected, and so is an oversized request', { tags: 'extended' }, async () => {
    const c = cluster(clusterOf(4, { requestBytes: 10 }));
    await c.startAll();
    expect(await c.client(99).propose(bytes('x'))).toEqual({ outcome: 'failed', reason: 'not-signed' });
    expect(await c.client().propose(new Uint8Array(11))).toMatchObject({ outcome: 'failed' });
    expect(await c.nodes.get('n1')!.request(new Uint8Array(3))).toEqual({ outcome: 'malformed' });
  });

  test('may reuse its buffer while its request is verified', async () => {
    const c = cluster();
    await c.startAll();
    const request = { client: `${keyOf(100).publicKey}`, timestamp: 1, operation: bytes('signed') };
    const buffer = encodeRequest({ ...request, signature: keyOf(100).sign(requestText(checkCluster(c.of), request)) });
    const result = c.nodes.get('n1')!.request(buffer);
    buffer.fill(0);
    await result;
    for (const lines of await c.lines(1)) expect(lines).toEqual([expect.stringContaining('signed')]);
  });

  test('that times out gets the outcome unknown', async () => {
    const c = cluster();
    await c.start('n1');
    const client = c.client(100, { timeoutMs: 50 });
    expect(await client.propose(bytes('x'))).toMatchObject({ outcome: 'unknown' });
    expect(await client.propose(bytes('x'), { signal: AbortSignal.abort() })).toMatchObject({ outcome: 'failed' });
  });
});

const timer = (ms: number, call: () => void) => {
  const set = setTimeout(call, ms);
  return () => clearTimeout(set);
};

test('the admin API reports the view and health of a replica', async () => {
  const c = cluster();
  const node = await c.start('n1');
  const get = operatorHandler(node, { insecure: true });
  const status = await (await get(new Request('http://localhost/pbft/status'))).json();
  expect(status).toMatchObject({
    kind: 'dsys-pbft-status',
    version: 2,
    id: 'n1',
    cluster: 'ledger',
    view: 0,
    executed: 0,
  });
  expect((await get(new Request('http://localhost/ready'))).status).toBe(200);
  await node.close();
  expect((await get(new Request('http://localhost/ready'))).status).toBe(503);
});

describe('startup fails with a clear error and writes nothing', () => {
  const [, second, third, fourth] = clusterOf(4).replicas;
  const withFirst = (publicKey: string) => ({
    ...clusterOf(4),
    replicas: [{ id: 'n1', publicKey }, second!, third!, fourth!],
  });
  test.each<[string, Partial<PbftNodeOptions>, object]>([
    ['three replicas', { cluster: clusterOf(3) }, { code: 'bad-option', option: 'f' }],
    ['two replicas with one key', { cluster: withFirst(second!.publicKey) }, { code: 'bad-option' }],
    [
      'a key that is not on the curve',
      { cluster: withFirst(`02${'00'.repeat(31)}`), key: keyOf(1) },
      { code: 'wrong-key' },
    ],
    [
      'another replica’s key that is not on the curve',
      {
        cluster: {
          ...clusterOf(4),
          replicas: [...clusterOf(3).replicas, { id: 'n4', publicKey: `02${'00'.repeat(31)}` }],
        },
      },
      { code: 'bad-key' },
    ],
    ['the key of another replica', { key: keyOf(2) }, { code: 'wrong-key' }],
    ['a malformed key', { key: 'secret' }, { code: 'bad-key' }],
    ['a malformed client key', { clients: ['alice'] }, { code: 'bad-key' }],
    [
      'frames that are too small for a NEW-VIEW',
      { cluster: clusterOf(4, { windowSlots: 4_096, batchBytes: 8 << 20 }) },
      { code: 'bad-option' },
    ],
    [
      'a view change timeout of zero',
      { viewChangeTimeoutMs: 0 },
      { code: 'bad-option', option: 'viewChangeTimeoutMs' },
    ],
  ])('%s', async (_what, more, expected) => {
    const options = cluster().partsOf('n1', more);
    await expect(PbftNode.bootstrap(options)).rejects.toMatchObject(expected);
    expect(options.storage.status()).toMatchObject({ state: 'open', nextPosition: 1 });
  });

  test('storage that belongs to another cluster, has other members, is empty on restart, or is initialized on bootstrap', async () => {
    const used = cluster();
    const node = await used.start('n1');
    while (node.status().storage.nextPosition === 1) await new Promise(setImmediate); // Wait until the identity record is written.
    await node.close();
    const refusal = async (
      how: 'bootstrap' | 'restart',
      of: ReturnType<typeof clusterOf>,
      disk = used.disks.get('n1')!,
    ) => {
      const c = cluster(of);
      c.disks.set('n1', disk);
      const code = await c.start('n1', how).then(
        () => 'it started',
        (error) => error.code,
      );
      await c.close();
      return code;
    };
    expect(await refusal('restart', clusterOf(4, { name: 'other' }))).toBe('wrong-disk');
    expect(await refusal('restart', clusterOf(7))).toBe('other-cluster');
    expect(await refusal('bootstrap', clusterOf(4))).toBe('already-begun');
    expect(await refusal('restart', clusterOf(4), new MemoryDisk())).toBe('not-begun');
  });
});

test('the core’s events liar and abstains are emitted as equivocation and votingDisabled', async () => {
  const node = await cluster().start('n1');
  const subscribe = vi.spyOn(node['driver'], 'on');
  const events: unknown[] = [];
  for (const name of ['equivocation', 'votingDisabled'] as const) node.on(name, (event) => events.push(event));

  const proof = { replica: 'n2', statements: [] };
  for (const [, listener] of subscribe.mock.calls) {
    listener({ type: 'liar', accusation: proof });
    listener({ type: 'abstains', reason: 'replaced' });
  }

  expect(events).toEqual([
    { type: 'equivocation', proof },
    { type: 'votingDisabled', reason: 'replaced' },
  ]);
});
