import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PbftNode } from '@dsys/pbft/driver';
import { SigningKey, verifyHistory } from '@dsys/pbft/keys';
import { operatorListener } from '@dsys/pbft/operator';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const seedOf = (n: number) => `${n}`.padStart(64, '0');
const publicKeyOf = (n: number) => `${SigningKey.from(seedOf(n)).publicKey}`;
const cluster = { name: 'ledger', replicas: [1, 2, 3, 4].map((n) => ({ id: `n${n}`, publicKey: publicKeyOf(n) })) };

/** Starts three of the four replicas, and returns the URL of the first one's admin API. */
async function startCluster(): Promise<string> {
  const network = memoryNetwork({ delivery: setImmediate });
  const stateMachine = { apply: () => [], snapshot: async function* () {}, restore: async () => undefined };
  const nodes = await Promise.all(
    [1, 2, 3].map((n) => {
      const own = { id: `n${n}`, key: seedOf(n), transport: network.join(`n${n}`), storage: openMemory() };
      return PbftNode.bootstrap({
        cluster,
        clients: [],
        stateMachine,
        threads: 0,
        viewChangeTimeoutMs: 60_000,
        ...own,
      });
    }),
  );
  const server = createServer(operatorListener(nodes[0]!)).listen(0, '127.0.0.1');
  onTestFinished(async () => {
    server.close();
    for (const node of nodes) await node.close();
  });
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('dsys pbft approves and applies a change, saves the history, and backs up, verifies and restores', async () => {
  const url = ['--url', await startCluster()];
  const clusterFile = file('cluster.json', JSON.stringify(cluster));
  const initial = ['--cluster', clusterFile];
  const pbft = (...args: (string | string[])[]) => dsys(['pbft', ...args.flat()]);
  const change = [
    '--replace',
    'n4',
    '--new-id',
    'n5',
    '--public-key',
    publicKeyOf(5),
    '--add-client',
    `al=${publicKeyOf(9)}`,
  ];
  const approve = (n: number, ...more: string[]) =>
    pbft('approve', initial, '--signing-key', file(`${n}.key`, seedOf(n)), more);
  const approvals: string[] = [];
  for (const n of [1, 2, 3]) approvals.push(file(`${n}.json`, (await approve(n, ...change, ...url)).out));

  expect(await pbft('reconfigure', approvals.slice(1), url)).toMatchObject({
    code: 1,
    out: expect.stringContaining('only 2'),
  });
  expect(await pbft('reconfigure', clusterFile, url)).toMatchObject({
    code: 3,
    err: expect.stringContaining('approvals[0]'),
  });
  expect(await pbft('reconfigure', approvals, url)).toMatchObject({ code: 0, out: 'the change has started epoch 1\n' });

  const history = `${clusterFile}.history`;
  expect((await pbft('history', initial, url, '--out', history)).out).toMatch(/epoch 1.*replica +n5.*client +al/s);
  expect(verifyHistory(cluster, JSON.parse(readFileSync(history, 'utf8'))).ids).toContain('n5');
  const offline = ['--history', history, '--remove-client', 'al'];
  expect(JSON.parse((await approve(5, ...offline)).out)).toMatchObject({ epoch: 1, replica: 'n5' });
  expect(await approve(4, ...offline)).toMatchObject({ code: 2, err: expect.stringContaining('key of a member') });
  expect(await approve(1, '--replace', 'n1')).toMatchObject({ code: 2, err: expect.stringContaining('--public-key') });

  const backup = `${clusterFile}.backup`;
  expect(await pbft('backup', backup, initial, url)).toMatchObject({
    code: 0,
    out: expect.stringContaining('slot 128'),
  });
  const { checkpoint } = JSON.parse((await pbft('verify', backup, initial, '--json')).out);
  const other = file('other.json', JSON.stringify({ ...cluster, batchRequests: 7 }));
  expect(await pbft('verify', backup, '--cluster', other)).toMatchObject({
    code: 3,
    err: expect.stringContaining('no quorum'),
  });

  const folder = `${clusterFile}.data`;
  expect(await pbft('restore', backup, folder, initial, '--id', 'n1')).toMatchObject({ code: 3 });
  const restored = file('restored.json', JSON.stringify({ ...cluster, name: 'ledger-2', restoredFrom: checkpoint }));
  expect(await pbft('restore', backup, folder, '--cluster', restored, '--id', 'n1')).toMatchObject({
    code: 0,
    err: '',
  });
  expect(JSON.parse((await pbft('inspect', folder, '--json')).out)).toMatchObject({
    identity: { cluster: 'ledger-2' },
    stable: 128,
  });
});
