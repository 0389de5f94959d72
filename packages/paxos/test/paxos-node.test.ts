/** Tests of `PaxosNode` with an in-memory network and storage. */
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { PaxosNode, type PaxosNodeOptions } from '../src/driver/index.ts';
import { operatorHandler } from '../src/operator/index.ts';

const ACCEPTORS = ['n1', 'n2', 'n3'];
const bytes = (text: string) => new TextEncoder().encode(text);
const textOf = (value: Uint8Array | null) => value && new TextDecoder().decode(value);

/** Nodes to close, and the transports and storage left open by failed starts. */
const open: { close: () => Promise<void> }[] = [];
afterEach(async () => {
  for (const each of open.splice(0)) await each.close();
});

function partsOf(
  id: string,
  network = memoryNetwork(),
  disk = new MemoryDisk(),
  more: Partial<PaxosNodeOptions> = {},
): PaxosNodeOptions {
  const [transport, storage] = [network.join(id), openMemory(disk)];
  open.push(transport, storage);
  return {
    name: 'leader',
    acceptors: ACCEPTORS,
    id,
    transport,
    storage,
    retryMs: { min: 5, max: 50 },
    learnIntervalMs: 5,
    ...more,
  };
}

async function begin(options: PaxosNodeOptions, how: 'bootstrap' | 'restart' = 'bootstrap'): Promise<PaxosNode> {
  const node = await PaxosNode[how](options);
  open.unshift(node);
  return node;
}

describe('a decision', () => {
  test('that was proposed as a Buffer stays the same if callers overwrite their copies', async () => {
    const node = await begin(partsOf('n1', undefined, undefined, { acceptors: ['n1'] }));
    node.on('chosen', ({ value }) => value.fill(1));
    const buffer = Buffer.alloc(5, 'hello');
    const proposal = node.propose(buffer);
    buffer.fill(0);
    (await proposal).fill(2);
    (await node.decided()).fill(3);
    node.status().decision!.fill(4);
    expect(await node.decided()).toStrictEqual(new TextEncoder().encode('hello'));
  });

  test('is reached while one acceptor has a full disk and another a slow one', async () => {
    const clock = new ManualClock();
    const [network, full] = [memoryNetwork(), new MemoryDisk()];
    let flushMs = 0;
    const flushTakes = () => new Promise<void>((done) => (flushMs > 0 ? clock.wakeAfter(flushMs, done) : done()));
    const options = { clock, retryMs: { min: 10, max: 500 } };
    await begin(partsOf('n1', network, full, options));
    await begin(partsOf('n2', network, undefined, { ...options, storage: openMemory(undefined, { flushTakes }) }));
    const proposer = await begin(partsOf('n3', network, undefined, options));
    full.setFull(true);
    flushMs = 50;

    void proposer.propose(bytes('a')).catch(() => undefined);
    for (let ms = 0; ms < 3_000 && proposer.status().decision === null; ms += 5) {
      clock.advance(5);
      await clock.settle();
    }
    const { decision } = proposer.status();
    flushMs = 0;
    clock.advance(50);
    expect(textOf(decision)).toBe('a');
  });

  test.each([false, true])('is the same for all proposers and for a node that only waits (fast: %s)', async (fast) => {
    const network = memoryNetwork();
    const nodes: PaxosNode[] = [];
    for (const id of ACCEPTORS) nodes.push(await begin(partsOf(id, network, new MemoryDisk(), { fast })));
    const [first, second, third] = nodes as [PaxosNode, PaxosNode, PaxosNode];
    const answers = await Promise.all([first.propose(bytes('a')), second.propose(bytes('b')), third.decided()]);
    const decision = textOf(answers[0]);
    expect(['a', 'b']).toContain(decision);
    expect(answers.map(textOf)).toEqual([decision, decision, decision]);
    expect(textOf(await third.propose(bytes('c')))).toBe(decision);
    expect(textOf(third.status().decision)).toBe(decision);
  });

  test('survives a restart of all nodes, and reaches a learner that starts later', async () => {
    const [network, disks] = [memoryNetwork(), ACCEPTORS.map(() => new MemoryDisk())];
    const roles = { learners: [...ACCEPTORS, 'late'] };
    const nodes = [];
    for (const [i, id] of ACCEPTORS.entries()) nodes.push(await begin(partsOf(id, network, disks[i], roles)));
    await nodes[0]!.propose(bytes('kept'));
    for (const node of nodes) await node.close();
    for (const [i, id] of ACCEPTORS.entries()) await begin(partsOf(id, network, disks[i], roles), 'restart');
    const late = await begin(partsOf('late', network, new MemoryDisk(), roles));
    expect(textOf(await late.decided())).toBe('kept');
  });

  test('reaches a call that was pending while the data directory was missing', async () => {
    const parts = { ...partsOf('n1'), acceptors: ['n1'] };
    const { storage } = parts;
    const status = storage.status.bind(storage);
    let notify!: () => void;
    storage.onDirectoryChange = (listener) => {
      notify = listener;
      return () => undefined;
    };
    const node = await begin(parts);
    const waiting = node.decided();

    for (const fields of [{ missingDirectory: '/data' }, {}]) {
      storage.status = () => ({ ...status(), ...fields });
      notify();
      await new Promise(setImmediate);
    }

    await node.propose(bytes('a'));
    expect(textOf(await waiting)).toBe('a');
  });

  test('waits for a quorum until its signal aborts', async () => {
    const alone = await begin(partsOf('n1'));
    const reason = new Error('enough');
    const control = new AbortController();
    const waiting = alone.propose(bytes('a'), { signal: control.signal });
    control.abort(reason);
    await expect(waiting).rejects.toBe(reason);
    const forever = alone.decided();
    const closed = expect(forever).rejects.toMatchObject({ code: 'node-closed' });
    await alone.close();
    await closed;
  });
});

test('the admin API reports the decision, warnings and health', async () => {
  const node = await begin({ ...partsOf('n1'), acceptors: ['n1'] });
  const ask = operatorHandler(node, { insecure: true });
  await node.propose(bytes('a'));
  const status = await (await ask(new Request('http://localhost/paxos/status'))).json();
  expect(status).toMatchObject({
    kind: 'dsys-paxos-status',
    version: 2,
    name: 'leader',
    decision: '61',
    isVoter: true,
  });
  expect(status).toMatchObject({ warnings: [] });
  expect((await ask(new Request('http://localhost/ready'))).status).toBe(200);
  await node.close();
  expect((await ask(new Request('http://localhost/ready'))).status).toBe(503);
});

describe('invalid input causes a clear error and no write', () => {
  test.each([
    [
      'non-intersecting quorums',
      {
        quorums: {
          phase1: { kind: 'counted', members: ACCEPTORS, needed: 1 },
          phase2: { kind: 'majority', members: ACCEPTORS },
        },
      },
      { code: 'quorums-miss-each-other' },
    ],
    ['a list without the node itself', { acceptors: ['n2', 'n3'] }, { code: 'bad-option', option: 'id' }],
    ['an acceptor twice', { acceptors: ['n1', 'n1'] }, { code: 'bad-option', option: 'acceptors' }],
    ['retryMs.max below retryMs.min', { retryMs: { min: 50, max: 5 } }, { code: 'bad-option', option: 'retryMs.max' }],
  ])('%s', async (_what, more, expected) => {
    const options = { ...partsOf('n1'), ...more } as PaxosNodeOptions;
    await expect(PaxosNode.bootstrap(options)).rejects.toMatchObject(expected);
    expect(options.storage.status()).toMatchObject({ state: 'open', nextPosition: 1 });
  });

  test('a value over the maximum', async () => {
    const node = await begin(partsOf('n1', memoryNetwork(), new MemoryDisk(), { valueBytes: 3 }));
    await expect(node.propose(bytes('four'))).rejects.toMatchObject({ code: 'bad-option' });
  });

  test('a proposal on a node that is not a proposer', async () => {
    const node = await begin(partsOf('n1', memoryNetwork(), new MemoryDisk(), { proposers: ['n2'] }));
    await expect(node.propose(bytes('a'))).rejects.toMatchObject({ code: 'not-a-proposer' });
  });

  test('storage that has another instance, has other quorums, is empty, or is already initialized', async () => {
    const used = new MemoryDisk();
    const start = (how: 'bootstrap' | 'restart', on: MemoryDisk, more: Partial<PaxosNodeOptions> = {}) =>
      PaxosNode[how]({ ...partsOf('n1', memoryNetwork(), on), acceptors: ['n1'], ...more });
    const node = await start('bootstrap', used);
    await node.propose(bytes('a'));
    await node.close();
    const refusal = async (starting: Promise<PaxosNode>) => {
      await expect(starting).rejects.toThrow();
      const error = await starting.catch((refused) => refused.code);
      for (const each of open.splice(0)) await each.close();
      return error;
    };
    expect(await refusal(start('restart', used, { name: 'other' }))).toBe('wrong-disk');
    expect(await refusal(start('restart', used, { acceptors: ['n1', 'n2'] }))).toBe('other-quorums');
    expect(await refusal(start('bootstrap', used))).toBe('already-begun');
    expect(await refusal(start('restart', new MemoryDisk()))).toBe('not-begun');
  });
});
