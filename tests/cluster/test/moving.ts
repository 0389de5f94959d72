/** Restarts three mutual-TLS nodes at new addresses, as containers do, and passes each the new peer addresses. */
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { certify } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { Client } from '../../../examples/advanced/lin-kv/client.ts';
import { processesOf } from '../src/index.ts';
import { PROGRAM } from './kv-cluster.ts';

const IDS = ['n1', 'n2', 'n3'];

type Ports = ReadonlyMap<string, { readonly peers: number; readonly clients: number }>;

/**
 * Moves the cluster `times` times. Returns, per move, the time in ms from the last start until a write was acknowledged
 * and read on every node.
 */
export async function move(times: number): Promise<number[]> {
  let ports = await newPorts();
  const processes = await processesOf(PROGRAM, (id, folder) => {
    const { peers, clients } = ports.get(id)!;
    const members = IDS.map((member) => `${member}=127.0.0.1:${ports.get(member)!.peers}`).join();
    const [cert, key, ca] = [`${id}.crt`, `${id}.key`, 'ca.crt'].map((name) => join(certificates, name));
    const args = ['--id', id, '--listen', `127.0.0.1:${peers}`, '--clients', `${clients}`, '--members', members];
    return { args: [...args, '--data', folder, '--cert', cert!, '--key', key!, '--ca', ca!] };
  });
  const certificates = processes.dirOf('certificates');
  mkdirSync(certificates);
  certify(certificates, [...IDS, 'client']);
  const tookMs: number[] = [];
  try {
    await startAll();
    await serves('begun');
    for (let time = 1; time <= times; time++) {
      await Promise.all(IDS.map((id) => processes.kill(id)));
      ports = await newPorts();
      await startAll();
      const from = performance.now();
      await serves(`moved ${time} times`);
      tookMs.push(performance.now() - from);
    }
    return tookMs;
  } catch (error) {
    console.error(processes.logTails());
    throw error;
  } finally {
    await processes.close();
  }

  async function startAll(): Promise<void> {
    const up = IDS.map((id) => once(processes.start(id).stdout, 'data'));
    await Promise.all(up);
  }

  async function serves(value: string): Promise<void> {
    const [cert, key, ca] = ['client.crt', 'client.key', 'ca.crt'].map((name) =>
      readFileSync(join(certificates, name)),
    );
    const nodes = Object.fromEntries(IDS.map((id) => [id, `127.0.0.1:${ports.get(id)!.clients}`]));
    const client = new Client({ nodes, tls: { cert: cert!, key: key!, ca: ca! }, tryMs: 60_000 });
    try {
      const changed = await client.put('state', Buffer.from(value));
      if (changed !== 'done') throw new Error(`${value}, and a change was ${changed}`);
      for (const at of IDS) {
        const found = await client.get('state', { at });
        if (found.outcome !== 'found' || `${Buffer.from(found.value)}` !== value)
          throw new Error(`${value}, and ${at} answers ${found.outcome}`);
      }
    } finally {
      client.close();
    }
  }
}

async function newPorts(): Promise<Ports> {
  const ports = new Map<string, { peers: number; clients: number }>();
  for (const id of IDS) ports.set(id, { peers: await freePort(), clients: await freePort() });
  return ports;
}
