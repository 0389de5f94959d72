/** Reconfiguration and backups with real keys, through `PbftNode`, `PbftClient` and the admin API. */
import { joinBytes } from '@dsys/codec';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { MemoryDisk, openMemory, SnapshotDigest } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { checkpointText } from '../../src/authentication/statement.ts';
import { PbftClient } from '../../src/clients/index.ts';
import { encodeReply, watchedEpoch } from '../../src/clients/wire-format.ts';
import { encodeAs, TRANSITION } from '../../src/codec/reconfiguration.ts';
import { encodeBackupHead } from '../../src/driver/backup-file.ts';
import { openBackup, PbftNode, restoreReplica } from '../../src/driver/index.ts';
import {
  type Approval,
  type ConfigurationChange,
  checkCluster,
  decodeRequest,
  type Transition,
} from '../../src/index.ts';
import { approveChange, verifyHistory } from '../../src/keys/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';
import { encodeOutcome } from '../../src/reply-cache/results.ts';
import { bytes, Cluster, clusterOf, keyOf } from '../node-parts.ts';

const publicKeyOf = (n: number) => `${keyOf(n).publicKey}`;
const OF = clusterOf(4, { checkpointSlots: 4 });
const INITIAL = checkCluster(OF);
const REPLACE_N4 = { replaceReplica: { id: 'n4', newId: 'n5', publicKey: publicKeyOf(5) } };
const FAST = { resendMs: 20 };

const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
});

async function running(ids = ['n1', 'n2', 'n3']): Promise<Cluster> {
  const cluster = new Cluster(OF);
  open.push(cluster);
  for (const id of ids) await cluster.start(id, 'bootstrap', { ...FAST, nextKey: keyOf(10 + Number(id.slice(1))) });
  return cluster;
}

const approvals = (change: ConfigurationChange, signers = [1, 2, 3], configuration = INITIAL): Approval[] =>
  signers.map((n) => approveChange(configuration, change, keyOf(n)));

test('a replica is replaced and a key rotated while a client that knows only epoch 0 submits requests', {
  tags: 'extended',
}, async () => {
  const cluster = await running();
  const client = cluster.client();
  const n1 = cluster.nodes.get('n1')!;
  const load = Promise.all(['a', 'b', 'c'].map((each) => client.propose(bytes(each))));
  expect(await n1.reconfigure(approvals(REPLACE_N4))).toEqual({ outcome: 'reconfigured', epoch: 1 });
  const history = JSON.parse(JSON.stringify(n1.history())) as Transition[];
  await cluster.start('n5', 'join', { ...FAST, history });
  const rotation = approvals(
    { replaceReplica: { id: 'n2', publicKey: publicKeyOf(12) } },
    [1, 2, 5],
    n1.configuration(),
  );
  expect(await client.reconfigure(rotation)).toEqual({ outcome: 'reconfigured', epoch: 2 });
  expect((await load).map(({ outcome }) => outcome)).toEqual(['applied', 'applied', 'applied']);
  await cluster.nodes.get('n3')!.close(); // The quorum needs the new replica and the new key.
  expect(await client.propose(bytes('d'))).toMatchObject({ outcome: 'applied', answer: bytes('4') });
  expect(client.configuration().ids).toEqual(['n1', 'n2', 'n3', 'n5']);
  await cluster.nodes.get('n2')!.close();
  const n2 = await cluster.start('n2', 'restart', { key: keyOf(12) });
  expect(n2.status()).toMatchObject({ epoch: 2, isVoter: true });
});

test('a removed client is refused although `clients` lists it, and an added one is accepted', {
  tags: 'extended',
}, async () => {
  const cluster = await running();
  const [removed, added] = [cluster.client(100), cluster.client(102)];
  expect(await removed.propose(bytes('a'))).toMatchObject({ outcome: 'applied' });
  const change = { addClients: [{ publicKey: publicKeyOf(102) }], removeClients: [publicKeyOf(100)] };
  const signed = [...cluster.nodes.values()].map((node) => node.approve(change));
  await Promise.all([...cluster.nodes.values()].map((node) => node.reconfigure(signed)));
  expect(await removed.propose(bytes('b'))).toMatchObject({ reason: expect.stringContaining('not-signed') });
  expect(await added.propose(bytes('c'))).toMatchObject({ outcome: 'applied', answer: bytes('2') });
});

test('invalid approvals are rejected with the reason, and repeating valid ones changes nothing', {
  tags: 'extended',
}, async () => {
  const node = (await running()).nodes.get('n2')!;
  const change = { removeClients: ['alice'] };
  const [first, second, third] = approvals(change) as [Approval, Approval, Approval];
  const reasonFor = async (...given: Approval[]) => ((await node.reconfigure(given)) as { reason: string }).reason;
  expect(await reasonFor(first, second, second)).toBe('3 members must approve the change, but only 2 did');
  expect(await reasonFor(first, second, { ...third, signature: first.signature })).toContain('invalid signature');
  expect(await reasonFor(first, second, ...approvals(REPLACE_N4, [3]))).toContain('different change');
  expect(await reasonFor(first, second, { ...third, replica: 'n9' })).toBe('n9 is not a member');
  expect(await reasonFor(...approvals(change, [1, 2, 3], checkCluster({ ...OF, name: 'other' })))).toContain('invalid');
  for (let i = 0; i < 2; i++)
    expect(await node.reconfigure([first, second, third])).toEqual({ outcome: 'reconfigured', epoch: 1 });
  expect(await reasonFor(...approvals(REPLACE_N4))).toContain('another change has ended');
  expect(await reasonFor(...approvals(REPLACE_N4).map((each) => ({ ...each, epoch: 1 })))).toContain('invalid');
  expect(node.status().epoch).toBe(1);
});

test.each<[string, ConfigurationChange, number, string]>([
  ['an empty change', {}, 1, 'empty'],
  ['a misspelled field', { removeClient: ['a'] } as never, 1, 'removeClient'],
  ['an invalid key', { addClients: [{ publicKey: '00'.repeat(32) }] }, 1, 'small order'],
  ['an ID that is in use', { replaceReplica: { ...REPLACE_N4.replaceReplica, newId: 'n1' } }, 1, 'already a member'],
  ['a signer that is not a member', REPLACE_N4, 5, 'the key of a member'],
])('approveChange rejects %s', (_what, change, signer, message) => {
  expect(() => approvals(change, [signer])).toThrow(message);
});

test('a retired key cannot become a member key again', { tags: 'extended' }, async () => {
  const node = (await running()).nodes.get('n1')!;
  await node.reconfigure(approvals(REPLACE_N4));
  expect(() => node.approve({ replaceReplica: { id: 'n5', publicKey: publicKeyOf(4) } })).toThrow('retired');
});

test('a replica that has lost its disk cannot join again with a key that has signed a transition', {
  tags: 'extended',
}, async () => {
  const cluster = await running();
  const n1 = cluster.nodes.get('n1')!;
  await n1.reconfigure(approvals(REPLACE_N4));
  await cluster.start('n5', 'join', { ...FAST, history: n1.history() });
  await cluster.nodes.get('n3')!.close(); // The next transition needs the signature of n5.
  await n1.reconfigure(approvals({ removeClients: ['alice'] }, [1, 2, 5], n1.configuration()));
  const parts = { id: 'n5', key: keyOf(5), transport: memoryNetwork().join('n5'), history: n1.history() };
  await expect(PbftNode.join({ ...cluster.partsOf('n6'), ...parts })).rejects.toThrow('has voted in epoch 1');
});

describe('given a history', () => {
  async function historyOf(change: ConfigurationChange = REPLACE_N4): Promise<[Cluster, Transition]> {
    const cluster = await running();
    const node = cluster.nodes.get('n1')!;
    await node.reconfigure(approvals(change));
    return [cluster, node.history()[0]!];
  }
  const forge = (it: Transition): Transition => ({ ...it, change: { ...it.change, removeClients: ['alice'] } });
  const result = (of: Uint8Array) => encodeReply({ type: 'result', view: 0, bytes: of });
  const executed = (text: string) => result(encodeOutcome({ outcome: 'executed', result: bytes(text) }));
  const step = (): [Promise<void>, () => void] => {
    let done!: () => void;
    return [new Promise((resolve) => (done = resolve)), done];
  };

  test('a replica joins only if the history is valid and has added its key', { tags: 'extended' }, async () => {
    const [cluster, transition] = await historyOf();
    let unused = 20;
    const join = async (id: string, history: Transition[], key = keyOf(Number(id.slice(1)))) => {
      const parts = { transport: memoryNetwork().join(id), storage: openMemory(), key, history, id };
      return await PbftNode.join({ ...cluster.partsOf(`n${++unused}`), ...parts });
    };
    await expect(join('n5', [forge(transition)])).rejects.toMatchObject({ code: 'pbft-invalid-history' });
    await expect(join('n5', [transition], keyOf(6))).rejects.toMatchObject({ code: 'wrong-key' });
    await expect(join('n1', [transition])).rejects.toMatchObject({ option: 'history' });
    expect(() => verifyHistory(OF, [transition, transition])).toThrow('Entry 1');
    expect(() => verifyHistory(OF, [{ epoch: 0 } as never])).toThrow('Entry 0');
  });

  test('a stale client ignores a forged transition, and stops counting the replies of a retired replica', {
    tags: 'extended',
  }, async () => {
    const [, transition] = await historyOf();
    const network = memoryNetwork();
    const [[sent, onSent], [learned, onReconfigured], [lied, onLied]] = [step(), step(), step()];
    // n1 is Byzantine, and n4 is retired. The honest n2 and n3 reply to the operation after n4 has.
    for (const id of INITIAL.ids) {
      const transport = network.join(id);
      const isFaulty = id === 'n1' || id === 'n4';
      const onRequest = async (request: Uint8Array) => {
        const epoch = watchedEpoch(request);
        if (epoch === 0 && isFaulty) return result(encodeAs(TRANSITION, forge(transition)));
        if (epoch === 0) return sent.then(() => result(encodeAs(TRANSITION, transition)));
        if (epoch !== null) throw new Error('no later epoch');
        if (decodeRequest(request).timestamp === 0) return result(encodeOutcome({ outcome: 'passed-over', last: 0 }));
        if (id === 'n1') onSent();
        if (id === 'n4') await learned.then(() => setImmediate(onLied));
        if (!isFaulty) await lied;
        return executed(isFaulty ? 'forged' : 'true');
      };
      open.push(transport, requestReply(transport, { boot: 1, watch: transport, onRequest }));
    }
    const client = PbftClient.open({
      cluster: OF,
      key: keyOf(100),
      transport: network.join('alice'),
      broadcastAfterMs: 1,
      onReconfigured,
    });
    open.push(client);
    expect(await client.propose(bytes('a'))).toEqual({ outcome: 'applied', answer: bytes('true') });
    expect(client.history()).toEqual([transition]);
  });

  test.each(['before', 'after'])(
    'a client discards the reply of a replica that is replaced under its ID %s it replies',
    async (when) => {
      const [, transition] = await historyOf({ replaceReplica: { id: 'n1', publicKey: publicKeyOf(5) } });
      const network = memoryNetwork();
      const [sent, learned, lied] = [step(), step(), step()];
      let isReplaced = false;
      // The old n1 is Byzantine in epoch 0, and n2 in epoch 1. The honest replicas reply last.
      for (const id of INITIAL.ids) {
        const transport = network.join(id);
        const onRequest = async (request: Uint8Array) => {
          const epoch = watchedEpoch(request);
          if (epoch === 0) return sent[0].then(() => result(encodeAs(TRANSITION, transition)));
          if (epoch !== null) throw new Error('no later epoch');
          if (decodeRequest(request).timestamp === 0) return result(encodeOutcome({ outcome: 'passed-over', last: 0 }));
          const isOld = id === 'n1' && !isReplaced;
          if (isOld) {
            isReplaced = true;
            setImmediate(sent[1]);
            if (when === 'before') await learned[0];
          } else if (id === 'n2') await learned[0].then(() => setImmediate(lied[1]));
          else await lied[0];
          return executed(isOld || id === 'n2' ? 'forged' : 'true');
        };
        open.push(transport, requestReply(transport, { boot: 1, watch: transport, onRequest }));
      }
      const transport = network.join('alice');
      const client = PbftClient.open({
        cluster: OF,
        key: keyOf(100),
        transport,
        broadcastAfterMs: 1,
        onReconfigured: learned[1],
      });
      open.push(client);
      expect(await client.propose(bytes('a'))).toEqual({ outcome: 'applied', answer: bytes('true') });
    },
  );
});

test('the admin API serves the history, orders approved changes and rejects malformed ones', {
  tags: 'extended',
}, async () => {
  const handler = operatorHandler((await running()).nodes.get('n1')!, { insecure: true });
  const post = async (body: unknown) => {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return (await handler(new Request('http://localhost/reconfigure', init))).status;
  };
  const signed = approvals(REPLACE_N4);
  expect([await post({}), await post({ approvals: [{}] }), await post({ approvals: signed.slice(1) })]).toEqual([
    400, 400, 409,
  ]);
  expect(await post({ approvals: signed })).toBe(200);
  const { history } = (await (await handler(new Request('http://localhost/history'))).json()) as { history: [] };
  expect(verifyHistory(OF, history).ids).toContain('n5');
});

describe('a backup', () => {
  async function* chunksOf(...chunks: Uint8Array[]): AsyncIterable<Uint8Array> {
    yield* chunks;
  }
  async function readAll(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
    const all: Uint8Array[] = [];
    for await (const chunk of chunks) all.push(chunk);
    return joinBytes(all);
  }
  async function backUp(node: PbftNode): Promise<Uint8Array> {
    const backup = await node.backup();
    if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
    return await readAll(backup.bytes);
  }

  test('includes the latest request, and restores into a new cluster whose other replicas fetch the state', {
    tags: 'extended',
  }, async () => {
    const old = await running();
    const node = old.nodes.get('n2')!;
    expect(await node.backup()).toEqual({ outcome: 'no-snapshot' });
    await node.reconfigure(approvals(REPLACE_N4));
    await old.client().propose(bytes('a'));
    await old.lines(1);
    const file = await backUp(node);
    const { checkpoint, configuration } = await openBackup(chunksOf(file), OF);
    expect([checkpoint.sequence, configuration.epoch]).toEqual([8, 1]);

    const cluster = new Cluster({ ...OF, name: 'ledger-2', restoredFrom: checkpoint });
    open.push(cluster);
    const restore = (of = cluster.of, disk = new MemoryDisk()) => {
      const storage = openMemory(disk);
      return restoreReplica(storage, chunksOf(file), { cluster: of, id: 'n1' }).finally(() => storage.close());
    };
    await expect(restore({ ...cluster.of, name: OF.name })).rejects.toMatchObject({ option: 'cluster' });
    await expect(restore({ ...OF, name: 'ledger-2' })).rejects.toMatchObject({ option: 'restoredFrom' });
    cluster.disks.set('n1', new MemoryDisk());
    await restore(cluster.of, cluster.disks.get('n1'));
    await cluster.start('n1', 'restart', FAST);
    for (const id of ['n2', 'n3']) await cluster.start(id, 'bootstrap', FAST);
    await cluster.client().propose(bytes('b'));
    expect(await cluster.lines(2)).toEqual(new Array(3).fill(['a', 'b']));
  });

  test('is rejected if its state is forged, its signatures are too few, or it is of another cluster', {
    tags: 'extended',
  }, async () => {
    const cluster = await running();
    await cluster.client().propose(bytes('a'));
    await cluster.lines(1);
    const node = cluster.nodes.get('n1')!;
    const file = await backUp(node);
    const verify = async (chunks: AsyncIterable<Uint8Array>, of = OF) => readAll((await openBackup(chunks, of)).bytes);
    const snapshot = await verify(chunksOf(file));
    const { stable } = node['core'].state.baseSnapshot!;
    const signatures = stable.signatures.map(({ replica }) => ({
      replica,
      signature: keyOf(replica + 1).sign(checkpointText(INITIAL, stable, replica)),
    }));
    const rebuilt = (state: Uint8Array, more = {}) => {
      const digest = new SnapshotDigest();
      digest.update(state);
      const head = {
        cluster: OF.name,
        history: [],
        stable: { ...stable, signatures, ...more },
        checksum: digest.finish(),
      };
      return chunksOf(encodeBackupHead(head), state);
    };
    expect(await verify(rebuilt(snapshot))).toEqual(snapshot);
    await expect(verify(rebuilt(snapshot.toReversed()))).rejects.toThrow('signed digest');
    await expect(verify(rebuilt(snapshot, { digest: 'ab'.repeat(32) }))).rejects.toThrow('no quorum');
    await expect(verify(rebuilt(snapshot, { signatures: signatures.slice(1) }))).rejects.toThrow('no quorum');
    await expect(verify(chunksOf(file), { ...OF, batchRequests: 7 })).rejects.toThrow('no quorum');
    await expect(verify(chunksOf(file.subarray(0, -1)))).rejects.toMatchObject({ code: 'pbft-wrong-backup' });
  });
});
