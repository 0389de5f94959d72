/**
 * Invalid startup configurations must be rejected with a remedy before any request is served, and must not modify the
 * disk. The Raft package tests disks from another cluster or a newer release, and failing state machines.
 */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Authority } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect } from 'vitest';
import { Client } from '../../../examples/advanced/lin-kv/client.ts';
import { processesOf } from '../src/index.ts';
import { PROGRAM } from './kv-cluster.ts';
import { clusterTest } from './kv-run.ts';

clusterTest('a misconfigured node reports a remedy, and keeps its data for a correct start', async () => {
  let options: Record<string, string> = {};
  const processes = await processesOf(PROGRAM, () => ({ args: Object.entries(options).flat() }));
  const authority = new Authority();
  const folder = processes.dirOf('certificates');
  mkdirSync(folder);
  const certificate = (days: number): Record<string, string> => {
    const issued = { ...authority.issue({ names: ['DNS:n1'], days }) };
    const files = (['cert', 'key', 'ca'] as const).map(
      (name) => [`--${name}`, join(folder, `${name}${days}`)] as const,
    );
    for (const [name, file] of files) writeFileSync(file, String(issued[name.slice(2) as 'cert' | 'key' | 'ca']));
    return Object.fromEntries(files);
  };
  const [peers, clients] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const right = { '--id': 'n1', '--members': `n1=${peers}`, '--clients': clients, '--data': processes.dirOf('n1') };
  const start = async (): Promise<void> => {
    options = right;
    await once(processes.start('right').stdout, 'data');
  };
  const refusalOf = async (change: Record<string, string>): Promise<string> => {
    options = { ...right, ...change };
    const name = `wrong ${JSON.stringify(change)}`;
    const [code] = await once(processes.start(name), 'close');
    expect(code).toBeGreaterThan(0);
    return processes.log(name);
  };
  const client = new Client({ nodes: { n1: clients }, tryMs: 60_000 });
  try {
    await start();
    expect(await client.put('colour', Buffer.from('red'))).toBe('done');
    const elsewhere = { '--data': processes.dirOf('elsewhere') };
    expect(await refusalOf({})).toMatch(/in use|is open/);
    expect(await refusalOf(elsewhere)).toContain('check whether this node is already running');
    await processes.kill('right');
    expect(await refusalOf({ '--id': 'n2', '--listen': peers })).toMatch(/n1.*n2/);
    expect(await refusalOf({ '--incarnation': '2' })).toMatch(/incarnation/);
    expect(await refusalOf(certificate(-1))).toContain('renew it');
    expect(await refusalOf({ ...elsewhere, '--members': `n2=${peers}`, '--listen': peers })).toMatch(
      /members must .*n1/,
    );
    await start();
    expect(await client.get('colour')).toMatchObject({ outcome: 'found', value: Buffer.from('red') });
  } finally {
    client.close();
    authority.dispose();
    await processes.close();
  }
});
