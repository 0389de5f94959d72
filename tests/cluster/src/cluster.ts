/**
 * A protocol-independent cluster of real processes, connected by mutual TLS through a fault-injecting proxy, each with
 * a fault-injecting disk. A program must print one line to stdout when it is ready.
 */
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Authority, FaultyDisk, GCC, OPENSSL, type Program } from '@dsys/machine-kit';
import type { Processes } from '../../../packages/chaos/src/driver/processes.ts';
import { TcpProxy } from '../../../packages/chaos/src/driver/proxy.ts';
import { type Given, processesOf } from './programs.ts';

/** A node's addresses, data directory and credentials. */
export interface Place {
  readonly id: string;
  /** The data directory. The node creates it, and it survives a kill. */
  readonly folder: string;
  /** Where it listens for peers, and for clients: `host:port`. */
  readonly listen: string;
  readonly clients: string;
  /** Paths of PEM files. The certificate contains the node's ID. */
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/** Programs that a cluster requires. */
export const NEEDS: readonly Program[] = [OPENSSL, GCC];

/** The name in the clients' certificate. */
const CLIENT = 'client';

export class Cluster {
  readonly processes: Processes;
  readonly proxy: TcpProxy;
  /** The proxy address of each node, for member lists. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The peer address of each node, which bypasses the proxy. */
  readonly direct: Readonly<Record<string, string>>;
  /** The client address of each node, which bypasses the proxy. */
  readonly clients: Readonly<Record<string, string>>;
  /** PEM, for clients. */
  readonly credentials: Credentials;
  private readonly disks: ReadonlyMap<string, FaultyDisk>;

  /** `program` is a TypeScript file. Its arguments may differ on each start. */
  static async create(
    ids: readonly string[],
    program: string,
    given: (place: Place, addresses: Cluster['addresses']) => ReturnType<Given>,
  ): Promise<Cluster> {
    const places = new Map<string, Place>();
    const disks = new Map<string, FaultyDisk>();
    const addresses: Record<string, string> = {};
    const processes = await processesOf(program, (id) => {
      const { env, ...rest } = given(places.get(id)!, addresses);
      return { ...rest, env: { ...env, ...disks.get(id)!.env } };
    });
    const proxy = new TcpProxy(() => processes.trees());
    const certificates = processes.dirOf('certificates');
    const credentials = await writeCredentials(certificates, ids);
    for (const id of ids) {
      const { address, listenPort } = await proxy.listen(id);
      places.set(id, {
        id,
        folder: processes.dirOf(id),
        listen: `127.0.0.1:${listenPort}`,
        clients: `127.0.0.1:${(await proxy.listen(id)).listenPort}`,
        cert: join(certificates, `${id}.crt`),
        key: join(certificates, `${id}.key`),
        ca: join(certificates, 'ca.crt'),
      });
      disks.set(id, new FaultyDisk(processes.dirOf('disks'), id));
      addresses[id] = address;
    }
    const clients = Object.fromEntries([...places].map(([id, place]) => [id, place.clients] as const));
    const direct = Object.fromEntries([...places].map(([id, place]) => [id, place.listen] as const));
    return new Cluster({ processes, proxy, addresses, direct, clients, credentials, disks });
  }

  private constructor(
    parts: Pick<Cluster, 'processes' | 'proxy' | 'addresses' | 'direct' | 'clients' | 'credentials'> & {
      disks: ReadonlyMap<string, FaultyDisk>;
    },
  ) {
    this.processes = parts.processes;
    this.proxy = parts.proxy;
    this.addresses = parts.addresses;
    this.direct = parts.direct;
    this.clients = parts.clients;
    this.credentials = parts.credentials;
    this.disks = parts.disks;
  }

  get ids(): readonly string[] {
    return Object.keys(this.addresses);
  }

  /** Starts or restarts a node. Resolves when it is ready, and rejects if it exits first. */
  async start(id: string): Promise<void> {
    const child = this.processes.start(id);
    const ended = once(child, 'close').then(() => Promise.reject(new Error(`${id} ended: ${this.processes.log(id)}`)));
    await Promise.race([once(child.stdout, 'data'), ended]);
    ended.catch(() => undefined);
  }

  disk(id: string): FaultyDisk {
    return this.disks.get(id)!;
  }

  async close(): Promise<void> {
    await this.processes.close();
    await this.proxy.close();
  }
}

export interface Credentials {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer;
}

const issued = new Map<string, ReadonlyMap<string, string>>();

/** Writes the nodes' credentials and returns the clients'. */
async function writeCredentials(folder: string, ids: readonly string[]): Promise<Credentials> {
  // Cached per set of IDs, because openssl is slow.
  const files = issued.get(ids.join()) ?? issue([...ids, CLIENT]);
  issued.set(ids.join(), files);
  await mkdir(folder, { recursive: true });
  for (const [name, pem] of files) await writeFile(join(folder, name), pem, { mode: 0o600 });
  const read = (name: string): Buffer => Buffer.from(files.get(name)!);
  return { cert: read(`${CLIENT}.crt`), key: read(`${CLIENT}.key`), ca: read('ca.crt') };
}

function issue(names: readonly string[]): ReadonlyMap<string, string> {
  const authority = new Authority();
  const files = new Map([['ca.crt', authority.ca]]);
  for (const name of names) {
    const { cert, key } = authority.issue({ names: [`DNS:${name}`] });
    files.set(`${name}.crt`, String(cert)).set(`${name}.key`, String(key));
  }
  authority.dispose();
  return files;
}
