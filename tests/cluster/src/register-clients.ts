/** Key-value clients that record a history. Each has one request in flight. */
import { type HistoryEvent, keyValue, linearizable, type Verdict } from '@dsys/check';
import { below, type Random, seededRandom, split } from '@dsys/core';
import type { MaelstromNetwork } from './maelstrom.ts';
import { until } from './waiting.ts';

/** Workload settings. */
export interface RegisterRun {
  readonly nodes: readonly string[];
  readonly clients: number;
  readonly keys: number;
  /** `few`: 0 to 4, so that `cas` often succeeds. `unique`: distinct values, so that any stale read is detected. */
  readonly values: 'few' | 'unique';
  readonly seed: number;
  readonly timeoutMs: number;
}

/** Maelstrom error codes which guarantee that the operation was not applied. */
const DEFINITE = [1, 10, 11, 12, 14, 20, 21, 22, 30];

export class RegisterClients {
  readonly history: HistoryEvent[] = [];
  /** Number of successful requests so far. */
  answered = 0;
  private readonly network: MaelstromNetwork;
  private readonly run: RegisterRun;
  private readonly clients: Promise<void>[];
  private isStopped = false;
  private lastValue = 0;

  /** The clients start immediately. */
  constructor(network: MaelstromNetwork, run: RegisterRun) {
    this.network = network;
    this.run = run;
    this.clients = Array.from({ length: run.clients }, (_, i) => this.client(i + 1));
  }

  /** Returns the time in ms until the service responds to new requests again. */
  async back(): Promise<number> {
    const [from, seen] = [performance.now(), this.answered];
    await until('answers', () => this.answered > seen + this.run.clients);
    return performance.now() - from;
  }

  /** Resolves once all in-flight requests have completed. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.clients);
  }

  private async client(number: number): Promise<void> {
    const random = split(seededRandom(this.run.seed), `client ${number}`);
    // After an unknown outcome, use a new process ID, because the request may take effect at any later time.
    let lives = 0;
    while (!this.isStopped) {
      const process = `c${number}.${lives}`;
      if (!(await this.ask(`c${number}`, process, random))) lives++;
    }
  }

  /** Sends one request and returns whether its outcome is known. */
  private async ask(client: string, process: string, random: Random): Promise<boolean> {
    const { nodes, keys, timeoutMs } = this.run;
    const key = below(random, keys);
    const f = (['read', 'write', 'cas'] as const)[below(random, 3)]!;
    const [from, to] = [below(random, 5), this.value(random)];
    const given = f === 'write' ? { value: to } : f === 'cas' ? { from, to } : {};
    const value = f === 'write' ? to : f === 'cas' ? [from, to] : undefined;
    this.history.push({ process, type: 'invoke', f, key, value });
    const node = nodes[below(random, nodes.length)]!;
    const answer = await this.network.request(client, node, { type: f, key, ...given }, timeoutMs);
    const type = answer?.['type'];
    const ok = (seen: unknown): void => {
      this.history.push({ process, type: 'ok', f, key, value: seen });
      this.answered++;
    };
    if (type === `${f}_ok`) ok(f === 'read' ? answer!['value'] : value);
    // A key that does not exist reads as null.
    else if (type === 'error' && answer!['code'] === 20 && f === 'read') ok(null);
    // A failed `cas` shows that the key held a different value.
    else if (type === 'error' && f === 'cas' && (answer!['code'] === 20 || answer!['code'] === 22)) ok(false);
    else if (type === 'error' && DEFINITE.includes(answer!['code'] as number))
      this.history.push({ process, type: 'fail', f, key, value });
    else {
      this.history.push({ process, type: 'info', f, key, value });
      return false;
    }
    return true;
  }

  private value(random: Random): number {
    return this.run.values === 'few' ? below(random, 5) : ++this.lastValue;
  }
}

/** Checks a history for linearizability. */
export const judge = (history: readonly HistoryEvent[]): Verdict => linearizable(history, keyValue);
