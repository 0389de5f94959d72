/**
 * A cluster of replica processes on loopback, with default options and synced logs, and one more process for its
 * clients. Replicas use mutual TLS, and clients use secure WebSockets.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { certify } from '@dsys/machine-kit/certificates';
import { freePort } from '@dsys/machine-kit/ports';
import type { PbftCluster } from '@dsys/pbft';
import { keyOf } from './keys.ts';
import { type ServedCluster, startProcesses } from './served-processes.ts';

/** The contents of `settings.json`, which all processes read. */
export interface Settings {
  readonly cluster: PbftCluster;
  readonly ports: Readonly<Record<string, { readonly peers: number; readonly clients: number }>>;
}

const THIS_CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));

/** Starts the programs of a built checkout of this repository, with their data in an empty folder. */
export async function startCluster(folder: string, checkout = THIS_CHECKOUT): Promise<ServedCluster> {
  const ids = ['n1', 'n2', 'n3', 'n4'];
  const replicas = ids.map((id) => ({ id, publicKey: `${keyOf(id).publicKey}` }));
  const ports: Record<string, Settings['ports'][string]> = {};
  for (const id of ids) ports[id] = { peers: await freePort(), clients: await freePort() };
  const settings: Settings = { cluster: { name: 'bench', replicas }, ports };
  await writeFile(join(folder, 'settings.json'), JSON.stringify(settings));
  certify(folder, ids);

  const node = (name: string, ...args: string[]) =>
    [process.execPath, ...process.execArgv, join(checkout, 'packages/pbft/bench', name), folder, ...args] as const;
  return await startProcesses({
    replicas: ids.map((id) => node('served-replica.ts', id)),
    clients: node('served-clients.ts'),
  });
}
