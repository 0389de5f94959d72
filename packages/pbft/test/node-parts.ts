/** Keys and clusters for node and client tests. The keys are not secret. */
import type { Entry, StateMachine } from '@dsys/core';
import { type MemoryNetwork, memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { PbftClient, type PbftClientOptions } from '../src/clients/index.ts';
import type { PbftCluster } from '../src/cluster.ts';
import { PbftNode, type PbftNodeOptions, serveClients } from '../src/driver/index.ts';
import { SigningKey } from '../src/keys/index.ts';

/** Returns the n-th deterministic test key. */
export const keyOf = (n: number): SigningKey => SigningKey.from(new Uint8Array(32).fill(n));

/** Replicas n1, n2 … with the keys 1, 2 … */
export function clusterOf(count: number, more: Partial<PbftCluster> = {}): PbftCluster {
  const replicas = Array.from({ length: count }, (_, i) => ({
    id: `n${i + 1}`,
    publicKey: `${keyOf(i + 1).publicKey}`,
  }));
  return { name: 'ledger', replicas, ...more };
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (of: Uint8Array): string => new TextDecoder().decode(of);

/** Appends each operation to a list and returns the list's length. */
export class Ledger implements StateMachine {
  lines: string[] = [];

  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map((entry) => bytes(`${this.lines.push(textOf(entry.bytes))}`));
  }

  async *snapshot(): AsyncIterable<Uint8Array> {
    yield bytes(JSON.stringify(this.lines));
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    let text = '';
    for await (const chunk of chunks) text += textOf(chunk);
    this.lines = JSON.parse(text);
  }
}

/** Replicas with in-memory network and storage, and clients on a separate network. */
export class Cluster {
  readonly network: MemoryNetwork = memoryNetwork({ delivery: setImmediate });
  readonly clientNetwork: MemoryNetwork = memoryNetwork({ delivery: setImmediate });
  readonly of: PbftCluster;
  readonly nodes = new Map<string, PbftNode>();
  readonly ledgers = new Map<string, Ledger>();
  readonly disks = new Map<string, MemoryDisk>();
  private readonly open = new Set<{ close(): Promise<void> }>();

  constructor(of: PbftCluster = clusterOf(4)) {
    this.of = of;
  }

  /** Returns the options of a replica. Its transport and storage are closed with the cluster. */
  partsOf(id: string, more: Partial<PbftNodeOptions> = {}): PbftNodeOptions {
    const disk = this.disks.get(id) ?? new MemoryDisk();
    this.disks.set(id, disk);
    const [transport, storage] = [this.network.join(id), openMemory(disk)];
    this.open.add(transport).add(storage);
    const key = keyOf(Number(id.slice(1)));
    const clients = [keyOf(100), keyOf(101)].map((each) => `${each.publicKey}`);
    const times = { viewChangeTimeoutMs: 60_000 }; // Prevents view changes on a busy machine.
    return {
      cluster: this.of,
      id,
      key,
      clients,
      transport,
      storage,
      stateMachine: new Ledger(),
      threads: 0,
      ...times,
      ...more,
    };
  }

  async start(
    id: string,
    how: 'bootstrap' | 'join' | 'restart' = 'bootstrap',
    more: Partial<PbftNodeOptions> = {},
  ): Promise<PbftNode> {
    const parts = this.partsOf(id, more);
    const node = await PbftNode[how]({ history: [], ...parts });
    this.nodes.set(id, node);
    this.ledgers.set(id, parts.stateMachine as Ledger);
    const endpoint = this.clientNetwork.join(id);
    this.open.add(node).add(endpoint);
    serveClients(node, endpoint);
    void node['driver'].ended.then(() => endpoint.close());
    return node;
  }

  async startAll(): Promise<void> {
    for (const { id } of this.of.replicas) await this.start(id);
  }

  client(n = 100, more: Partial<PbftClientOptions> = {}): PbftClient {
    const transport = this.clientNetwork.join(`${keyOf(n).publicKey}`);
    const client = PbftClient.open({ cluster: this.of, key: keyOf(n), transport, broadcastAfterMs: 100, ...more });
    this.open.add(client);
    return client;
  }

  /** Resolves with the ledgers of these replicas once each has `count` lines. */
  async lines(count: number, ids: Iterable<string> = this.nodes.keys()): Promise<string[][]> {
    const ledgers = Array.from(ids, (id) => this.ledgers.get(id)!);
    while (ledgers.some(({ lines }) => lines.length < count)) await new Promise((resolve) => setTimeout(resolve, 5));
    return ledgers.map(({ lines }) => lines);
  }

  async close(): Promise<void> {
    for (const each of [...this.open].reverse()) await each.close();
  }
}
