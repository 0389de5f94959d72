import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Cluster, NEEDS, until } from '@dsys/cluster';
import { openClient } from '@dsys/core/clients';
import { testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import type { Given } from './program.ts';

const PROGRAM = fileURLToPath(new URL('program.ts', import.meta.url));
const bytesOf = (text: string) => new TextEncoder().encode(text);

testWith(
  NEEDS,
  'three processes lose no acknowledged write, whichever is killed',
  async () => {
    const started = new Map<string, number>();
    const cluster = await Cluster.create(['n1', 'n2', 'n3'], PROGRAM, (place, peers) => {
      const { id, folder, listen, clients, ...tls } = place;
      const how = started.has(id) ? 'restart' : 'bootstrap';
      started.set(id, 1);
      return {
        args: [JSON.stringify({ how, id, folder, listen, clients, peers, incarnation: 1, tls } satisfies Given)],
      };
    });
    const nodes = Object.fromEntries(Object.entries(cluster.clients).map(([id, at]) => [id, `https://${at}/`]));
    const client = openClient({ nodes, tls: cluster.credentials, timeoutMs: 120_000, attemptTimeoutMs: 30_000 });
    const operators = async (id: string) => {
      const port = readFileSync(`${cluster.processes.dirOf(id)}.operators`, 'utf8');
      return (await fetch(`http://127.0.0.1:${port}/status`)).json() as Promise<{ appliedIndex: number }>;
    };
    try {
      await Promise.all(cluster.ids.map((id) => cluster.start(id)));
      const said: string[] = [];
      const add = async (word: string) => {
        const { outcome } = await client.propose(bytesOf(word));
        if (outcome === 'applied') said.push(word);
      };
      for (const victim of ['n2', 'n1', 'n3', 'n1']) {
        const adding = Array.from({ length: 40 }, (_, i) => add(`${victim}-${started.size}-${said.length}-${i}`));
        await adding[0];
        await cluster.processes.kill(victim);
        await cluster.start(victim);
        await Promise.all(adding);
      }
      expect(said).toHaveLength(160);
      const read = await client.read(new Uint8Array(0));
      const words = read.outcome === 'answered' ? new TextDecoder().decode(read.answer).split(',') : [];
      expect([...words].sort()).toEqual([...said].sort());
      const { appliedIndex } = await operators('n1');
      await until('all have come along', async () => (await operators('n3')).appliedIndex >= appliedIndex);
    } finally {
      client.close();
      await cluster.close();
    }
  },
  180_000,
);
