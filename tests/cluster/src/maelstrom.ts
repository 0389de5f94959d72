/**
 * A fault-injecting network for programs that use Maelstrom's protocol on stdin and stdout.
 *
 *     n1 stdout ──► cut? lost? twice? how late? ──► n2 stdin
 *     client    ──────────────────────────────────► n1 stdin     likewise copied and delayed, never cut
 */
import { createInterface } from 'node:readline';
import { type Random, seededRandom, unit } from '@dsys/core';
import type { Processes } from '../../../packages/chaos/src/driver/processes.ts';
import { sleep } from './waiting.ts';

/** Message faults, with rates in 0..1. Client messages are only duplicated and delayed. */
export interface Faults {
  readonly lossRate: number;
  readonly copyRate: number;
  /** Maximum delay per message. Delays are independent, so messages can be reordered. */
  readonly delayMs: number;
}

/** Delays rejections, so that retrying clients leave the processes time to start. */
const REFUSED_AFTER_MS = 20;

export const NO_FAULTS: Faults = { lossRate: 0, copyRate: 0, delayMs: 0 };

interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Readonly<Record<string, unknown>>;
}

interface Waiting {
  /** The stdin of the process that received the request. A restarted process has a new one. */
  readonly pipe: NodeJS.WritableStream | undefined;
  answer(body: Message['body'] | null): void;
}

export class MaelstromNetwork {
  faults: Faults = NO_FAULTS;
  private readonly processes: Processes;
  private readonly ids: readonly string[];
  private readonly random: Random;
  private readonly stdin = new Map<string, NodeJS.WritableStream>();
  private readonly waiting = new Map<string, Waiting>();
  private readonly cuts = new Set<string>();
  private nextId = 1;

  constructor(processes: Processes, ids: readonly string[], seed: number) {
    this.processes = processes;
    this.ids = ids;
    this.random = seededRandom(seed);
  }

  /** Starts or restarts a node and sends it `init`. */
  async start(id: string): Promise<void> {
    const child = this.processes.start(id);
    this.stdin.set(id, child.stdin);
    // Fail pending requests immediately, like a broken connection. All output has been read by then.
    child.once('close', () => {
      for (const waiting of this.waiting.values()) if (waiting.pipe === child.stdin) waiting.answer(null);
    });
    const lines = createInterface({ input: child.stdout });
    lines.on('line', (line) => this.carry(JSON.parse(line) as Message));
    const answer = await this.request('c0', id, { type: 'init', node_id: id, node_ids: this.ids }, 60_000);
    if (answer?.['type'] !== 'init_ok') throw new Error(`${id} does not begin: ${this.processes.logTails()}`);
  }

  /** Cuts the link in one direction. */
  cut(from: string, to: string): void {
    this.cuts.add(`${from} ${to}`);
  }

  heal(): void {
    this.cuts.clear();
    this.faults = NO_FAULTS;
  }

  /**
   * Returns the response, or null if none arrives in time. A stopped process rejects the request, like a closed port.
   */
  async request(client: string, to: string, body: Message['body'], timeoutMs: number): Promise<Message['body'] | null> {
    if (!this.processes.isRunning(to)) {
      await sleep(REFUSED_AFTER_MS);
      return { type: 'error', code: 11, text: `${to} does not run` };
    }
    const id = this.nextId++;
    const name = `${client} ${id}`;
    const answered = new Promise<Message['body'] | null>((resolve) => {
      const timer = setTimeout(() => resolve(null), timeoutMs);
      this.waiting.set(name, {
        pipe: this.stdin.get(to),
        answer(body) {
          clearTimeout(timer);
          resolve(body);
        },
      });
    });
    this.carry({ src: client, dest: to, body: { ...body, msg_id: id } });
    const answer = await answered;
    this.waiting.delete(name);
    return answer;
  }

  private carry(message: Message): void {
    const { src, dest } = message;
    const { lossRate, copyRate, delayMs } = this.faults;
    const isBetweenNodes = this.ids.includes(src) && this.ids.includes(dest);
    if (isBetweenNodes && this.cuts.has(`${src} ${dest}`)) return;
    if (isBetweenNodes && unit(this.random) < lossRate) return;
    const isIntroduction = src === 'c0' || dest === 'c0';
    const copies = !isIntroduction && unit(this.random) < copyRate ? 2 : 1;
    for (let i = 0; i < copies; i++) {
      if (delayMs === 0 || isIntroduction) this.deliver(message);
      else setTimeout(() => this.deliver(message), unit(this.random) * delayMs);
    }
  }

  private deliver({ src, dest, body }: Message): void {
    if (this.ids.includes(dest)) {
      if (this.processes.isRunning(dest)) this.stdin.get(dest)?.write(`${JSON.stringify({ src, dest, body })}\n`);
    } else this.waiting.get(`${dest} ${String(body['in_reply_to'])}`)?.answer(body);
  }
}
