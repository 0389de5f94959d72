import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { POSIX, testWith } from '@dsys/machine-kit';
import { PbftNode } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import { operatorListener } from '@dsys/pbft/operator';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

let count = 0;
/** A folder that is thrown away. */
function scratch(): string {
  const folder = join(dirname(file('there', '')), `pbft-${++count}`);
  mkdirSync(folder);
  return folder;
}

describe('dsys pbft keys', () => {
  testWith([POSIX], 'makes keys that only their owner may read, and never replaces one', async () => {
    const folder = join(scratch(), 'keys');
    const made = await dsys(['pbft', 'keys', 'acme', 'bolt', '--out', folder]);
    expect([made.code, made.err]).toEqual([0, '']);
    const [line] = made.out.split('\n');
    const path = join(folder, 'acme.key');
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(line).toBe(`acme ${SigningKey.from(readFileSync(path, 'utf8')).publicKey}`);

    const before = readFileSync(path, 'utf8');
    const again = await dsys(['pbft', 'keys', 'acme', '--out', folder, '--json']);
    expect(JSON.parse(again.out)).toMatchObject({
      kind: 'dsys-pbft-key',
      name: 'acme',
      publicKey: line!.slice(5),
      new: false,
    });
    expect(again.err).toContain('was not changed');
    expect(readFileSync(path, 'utf8')).toBe(before);
  });

  test('rejects invalid file names, and files that are not keys', async () => {
    const folder = scratch();
    expect((await dsys(['pbft', 'keys', '../acme', '--out', folder])).code).toBe(2);
    writeFileSync(join(folder, 'acme.key'), 'secret');
    const refused = await dsys(['pbft', 'keys', 'acme', '--out', folder]);
    expect([refused.code, refused.err.includes('secret')]).toEqual([3, false]);
  });
});

test('dsys pbft status and inspect show a replica that runs, and its folder once it is stopped', {
  tags: 'extended',
}, async () => {
  const keys = [1, 2, 3, 4].map((fill) => SigningKey.from(new Uint8Array(32).fill(fill)));
  const replicas = keys.map(({ publicKey }, i) => ({ id: `n${i + 1}`, publicKey: `${publicKey}` }));
  const folder = join(scratch(), 'n1');
  const storage = await openLog(folder);
  const node = await PbftNode.bootstrap({
    cluster: { name: 'ledger', replicas },
    id: 'n1',
    key: keys[0]!,
    clients: [],
    transport: memoryNetwork().join('n1'),
    storage,
    stateMachine: { apply: () => [], snapshot: async function* () {}, restore: async () => undefined },
  });
  const server = createServer(operatorListener(node)).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    const status = await dsys(['pbft', 'status', '--url', url]);
    expect([status.code, status.err]).toEqual([0, '']);
    expect(status.out).toMatch(/^cluster ledger: 1 may lie, a decision takes 3\n/);
    expect(status.out).toMatch(/n1 +0 +n1 +0 +0 +0 +ready/);
    expect((await dsys(['pbft', 'inspect', folder])).err).toContain('a replica is running on it');
    while (node.status().storage.nextPosition === 1) await new Promise(setImmediate);
  } finally {
    await node.close();
    server.close();
  }
  const inspected = await dsys(['pbft', 'inspect', folder]);
  expect([inspected.code, inspected.err]).toEqual([0, '']);
  expect(inspected.out).toContain('replica n1 of cluster ledger, started 1 time');
  expect(JSON.parse((await dsys(['pbft', 'inspect', folder, '--json'])).out)).toMatchObject({
    kind: 'dsys-pbft-disk',
    version: 2,
    view: 0,
  });
  expect((await dsys(['raft', 'inspect', folder])).code).toBe(3);
});
