/** Runs the built main packages on Bun and Deno, and compares their output with that on Node.js. */
import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HERE, newFolder } from '@dsys/machine-kit';
import { beforeAll, describe, expect, test } from 'vitest';
import { installTool, RUNTIMES, succeed } from './tools.ts';

const PORTS = `
import { once } from 'node:events';
import { createServer } from 'node:net';
async function freeAddresses(ids) {
  const probes = ids.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(probes.map((probe) => once(probe, 'listening')));
  const addresses = Object.fromEntries(ids.map((id, i) => [id, '127.0.0.1:' + probes[i].address().port]));
  await Promise.all(probes.map((probe) => once(probe.close(), 'close')));
  return addresses;
}`;

const COUNTER = '{ state: { count: 0 }, commands: { add: (state, n) => (state.count += n) } }';

/** Three members on TCP and files. They lose one member, and then all restart. */
const durableCluster = (protocol: string) => `${PORTS}
import { replicate } from '@dsys/${protocol}/service';
const members = await freeAddresses(['n1', 'n2', 'n3']);
for (const run of [1, 2]) {
  const open = (id) => replicate({ ...${COUNTER}, name: 'counter', id, members, dir: id });
  const [n1, n2, n3] = await Promise.all(Object.keys(members).map(open));
  console.log(await n1.call.add(run));
  await n1.close();
  console.log(await n2.call.add(run));
  await Promise.all([n2.close(), n3.close()]);
}`;

const PROGRAMS = {
  'the ring and the sketches': `
import { createHash } from 'node:crypto';
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';
const print = (data) => console.log(createHash('sha256').update(data).digest('hex'));
const keys = Array.from({ length: 20_000 }, (_, i) => 'clé:' + i);
const ring = Ring.of(['a', 'b', 'c']);
print(keys.map((key) => ring.owner(key)).join());
const filter = BloomFilter.forItems({ expected: 2 * keys.length, falsePositiveRate: 0.01 });
for (const sketch of [filter, CountMinSketch.forError({ epsilon: 0.01, delta: 0.01 }), HyperLogLog.create()]) {
  sketch.addMany(keys);
  for (const key of keys) sketch.add(key + '!');
  print(sketch.toBytes());
}`,
  'Raft on TCP and files': durableCluster('raft'),
  'Multi-Paxos on TCP and files': durableCluster('paxos'),
  'PBFT on the memory transport': `
import { testCluster } from '@dsys/pbft/service-testing';
const cluster = await testCluster({ ...${COUNTER}, accept: () => true });
const client = await cluster.connect();
console.log(await client.call.add(1), await client.call.add(2));
await cluster.close();`,
};

const folder = newFolder('dsys-runtimes-');
symlinkSync(join(import.meta.dirname, '../node_modules'), join(folder, 'node_modules'), 'junction');
writeFileSync(join(folder, 'package.json'), '{}');

function run(text: string, command: string, ...flags: string[]): Promise<string> {
  const cwd = mkdtempSync(join(folder, 'run-'));
  writeFileSync(join(cwd, 'main.mjs'), text);
  const env = { NODE_OPTIONS: '', DENO_DIR: join(folder, 'cache'), DENO_NO_UPDATE_CHECK: '1', FORCE_COLOR: '' };
  return succeed(command, [...flags, 'main.mjs'], { cwd, env, timeoutMs: 120_000 });
}

describe.each([
  ['bun', ['--no-install']],
  ['deno', ['run', '--allow-all']],
] as const)('%s', (name, flags) => {
  const home = newFolder(`dsys-${name}-`);
  const command = join(home, 'node_modules/.bin', name);
  beforeAll(() => installTool(home, RUNTIMES[name]));

  test.each(Object.entries(PROGRAMS))('runs %s as Node.js does', async (_, text) => {
    expect(await run(text, command, ...flags)).toBe(await run(text, HERE.path));
  });
});
