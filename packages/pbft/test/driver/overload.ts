/**
 * Simulates an overloaded cluster in virtual time. Real nodes, client endpoints and clients share one simulated
 * processor, on which each signature and frame takes time. Signatures are symbolic, and every run is the same.
 */
import { below, seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork, type WatchedTransport } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { onTestFinished, vi } from 'vitest';
import { symbolic } from '../../sim/symbolic.ts';
import { PbftClient } from '../../src/clients/index.ts';
import { decodeMessage } from '../../src/codec/messages.ts';
import { PbftNode, serveClients } from '../../src/driver/index.ts';
import { PublicKey, SigningKey } from '../../src/keys/index.ts';
import { clusterOf, keyOf } from '../node-parts.ts';

/** Processor time in milliseconds. With these costs, the cluster executes about 4,000 bundled requests per second. */
const COST_MS = { verify: 0.1, sign: 0.04, frame: 0.03, byte: 0.0005 };
const OPERATION = new Uint8Array(32);
const CLUSTER = clusterOf(4);

export class LoadedCluster {
  /** The factor by which the processor is slower than `COST_MS`. */
  slowdown: number;
  /** Whether the network loses a frame. */
  isLost: (from: string, to: string, frame: Uint8Array) => boolean = () => false;
  readonly nodes: PbftNode[] = [];
  /** Number of applied requests of each client. */
  readonly applied = new Map<string, number>();
  /** Number of requests that were not applied. */
  failures = 0;
  private readonly clock = new ManualClock();
  private readonly replicaNetwork = memoryNetwork({ delivery: (turn) => this.clock.nextTurn(turn) });
  private readonly clientNetwork = memoryNetwork({ delivery: (turn) => this.clock.nextTurn(turn) });

  static async start(slowdown: number): Promise<LoadedCluster> {
    const cluster = new LoadedCluster(slowdown);
    const random = seededRandom(1);
    replace(Math, 'random', () => below(random, 2 ** 24) / 2 ** 24);
    replace(SigningKey.prototype, 'sign', (text) => {
      cluster.spend(COST_MS.sign);
      return symbolic('', text);
    });
    // No participant forges signatures, so only the cost matters.
    replace(PublicKey.prototype, 'verify', () => {
      cluster.spend(COST_MS.verify);
      return true;
    });
    for (const [i, { id }] of CLUSTER.replicas.entries()) await cluster.startNode(id, keyOf(i + 1));
    return cluster;
  }

  private constructor(slowdown: number) {
    this.slowdown = slowdown;
  }

  get views(): number[] {
    return this.nodes.map(({ view }) => view);
  }

  /** Adds clients that each keep `depth` requests in flight. They are named c0, c1 and so on. */
  addClients(count: number, depth: number): void {
    const key = keyOf(100);
    for (let i = 0; i < count; i++) {
      const name = `c${this.applied.size}`;
      this.applied.set(name, 0);
      const transport = this.metered(this.clientNetwork.join(name));
      const client = PbftClient.open({ cluster: CLUSTER, key, transport, clock: this.clock });
      for (let j = 0; j < depth; j++) void this.proposeForever(client);
    }
  }

  /** Makes a replica ignore a client's requests, also when other replicas forward them. */
  censor(replica: string, client: string): void {
    const cluster = this.nodes[0]!.configuration();
    this.isLost = (from, to, frame) => {
      if (to !== replica) return false;
      if (!cluster.ids.includes(from)) return from === client;
      const message = decodeMessage(cluster, frame);
      return 'requests' in message && message.requests.some((request) => request.client === client);
    };
  }

  /** Runs for this long, and returns the number of applied requests per second. */
  async run(ms: number): Promise<number> {
    const { clock } = this;
    const total = () => [...this.applied.values()].reduce((sum, count) => sum + count, 0);
    const [before, startMs] = [total(), clock.now()];
    while (clock.now() < startMs + ms) {
      await new Promise(setImmediate); // Runs all pending promise callbacks.
      if (clock.fire() + clock.turn() === 0) clock.stall(5);
    }
    return (1_000 * (total() - before)) / (clock.now() - startMs);
  }

  private async proposeForever(client: PbftClient): Promise<never> {
    for (;;) {
      const { outcome } = await client.propose(OPERATION);
      if (outcome === 'applied') this.applied.set(client.name, this.applied.get(client.name)! + 1);
      else this.failures++;
    }
  }

  private async startNode(id: string, key: SigningKey): Promise<void> {
    const { clock } = this;
    const clientKey = `${keyOf(100).publicKey}`;
    const stateMachine = {
      apply: (entries: readonly unknown[]) => entries.map(() => new Uint8Array(0)),
      async *snapshot() {},
      async restore() {},
    };
    const own = { id, key, transport: this.metered(this.replicaNetwork.join(id)), storage: openMemory(), stateMachine };
    // The verification queue ignores the `clock` option, and captures these globals when it is created.
    vi.stubGlobal('performance', clock).stubGlobal('setImmediate', (turn: () => void) => clock.nextTurn(turn));
    const starting = PbftNode.bootstrap({ cluster: CLUSTER, clients: () => clientKey, threads: 0, clock, ...own });
    vi.unstubAllGlobals();
    await this.run(50);
    const node = await starting;
    serveClients(node, this.metered(this.clientNetwork.join(id)));
    this.nodes.push(node);
  }

  private metered(transport: WatchedTransport): WatchedTransport {
    const send = transport.send.bind(transport);
    transport.send = (to, frame, lane) => {
      this.spend(COST_MS.frame + COST_MS.byte * frame.length);
      return this.isLost(transport.self, to, frame) ? 'queued' : send(to, frame, lane);
    };
    return transport;
  }

  private spend(ms: number): void {
    this.clock.stall(ms * this.slowdown * (0.5 + Math.random()));
  }
}

/** Replaces a method until the test ends. A spy would retain the arguments of every call. */
function replace<T, Name extends keyof T>(object: T, name: Name, method: T[Name]): void {
  const original = object[name];
  object[name] = method;
  onTestFinished(() => {
    object[name] = original;
  });
}
