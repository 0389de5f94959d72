/**
 * A cluster client that supports concurrent requests. It finds the leader, reconnects and retries, and uses a client
 * session so that each write is applied at most once.
 *
 *     const kv = new Client({ nodes: { n1: 'localhost:8101', n2: 'localhost:8102', n3: 'localhost:8103' } });
 *     await kv.put('colour', Buffer.from('red'));                        // → 'done'
 *     await kv.cas('colour', Buffer.from('red'), Buffer.from('blue'));   // → 'done'
 *     await kv.get('colour');                                            // → { outcome: 'found', value: <blue> }
 *     kv.close();
 */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientSession, decodeResult as decodeSessionResult, encodeCommand } from '@dsys/raft';
import { Connection, type Reply } from './connection.ts';
import type { Credentials } from './port.ts';
import { decodeResult, encodeOperation, type Operation, type Result } from './store.ts';

export interface ClientOptions {
  /** Client address (`host:port`) of each node, by ID. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly tls?: Credentials;
  /** Time after which retries stop, in ms. An attempt in flight is still awaited. Default 10,000. */
  readonly tryMs?: number;
  /** Timeout for one attempt before trying another node, in ms. Default 1000. */
  readonly patienceMs?: number;
}

/** `unknown`: the write may be applied, at most once. `failed`: it was not applied and never will be. */
export type Changed = Result | 'unknown' | 'failed';

/** `failed`: no node responded in time. */
export type Found =
  { readonly outcome: 'found'; readonly value: Uint8Array } | { readonly outcome: 'missing' | 'failed' };

/** Routing options for a request. */
export interface Where {
  /** The only node to contact. By default the client uses the leader and fails over to other nodes. */
  readonly at?: string;
}

/** Maximum span of in-flight sequence numbers. A session caches at most 1024 responses. */
const WINDOW = 1000;
const PAUSE_MS = 20;

export class Client {
  private readonly options: Required<Omit<ClientOptions, 'tls'>> & { readonly tls: Credentials | null };
  private readonly ids: readonly string[];
  private readonly connections = new Map<string, Connection>();
  private readonly orders = new Map<string, Connection>();
  private favourite: string;
  private session: Promise<ClientSession | null> | null = null;
  private lastSequence = 0;
  private blocked: (() => void)[] = [];
  private isClosed = false;

  constructor({ nodes, tls, tryMs = 10_000, patienceMs = 1000 }: ClientOptions) {
    this.options = { nodes, tryMs, patienceMs, tls: tls ?? null };
    this.ids = Object.keys(nodes);
    this.favourite = this.ids[0]!;
  }

  put(key: string, value: Uint8Array): Promise<Changed> {
    return this.change({ type: 'put', key, value });
  }

  /** Puts `to` if the key holds `from`; `null`: if there is no such key. */
  cas(key: string, from: Uint8Array | null, to: Uint8Array): Promise<Changed> {
    return this.change({ type: 'cas', key, from, to });
  }

  /** Performs a linearizable read. */
  async get(key: string, { at }: Where = {}): Promise<Found> {
    const bytes = new TextEncoder().encode(key);
    const until = performance.now() + this.options.tryMs;
    do {
      const { answer, bytes: value } = await this.ask('get', bytes, at);
      if (answer === 'found') return { outcome: 'found', value };
      if (answer === 'missing') return { outcome: 'missing' };
    } while (await this.maybeAgain(until));
    return { outcome: 'failed' };
  }

  /**
   * Sends an admin command, such as `{ order: 'status' }`, to one node without retrying. Rejects if there is no
   * response.
   */
  async order(at: string, order: Readonly<Record<string, unknown>>): Promise<unknown> {
    // Use a separate connection, because a membership change can be slow.
    const connection = this.connection(this.orders, at, 120_000);
    const { answer, bytes } = await connection.ask('order', new TextEncoder().encode(JSON.stringify(order)));
    const text = new TextDecoder().decode(bytes);
    if (answer !== 'done') throw new Error(`${at} answered ${answer} ${text}`);
    return JSON.parse(text);
  }

  /** Closes the client. In-flight requests resolve to `unknown` or `failed`. */
  close(): void {
    this.isClosed = true;
    for (const connection of [...this.connections.values(), ...this.orders.values()]) connection.close();
  }

  private async change(operation: Operation): Promise<Changed> {
    const payload = encodeOperation(operation);
    const until = performance.now() + this.options.tryMs;
    for (;;) {
      const session = await this.openSession(until);
      if (session === null) return 'failed';
      const { sequence, bytes } = session.command(payload);
      this.lastSequence = sequence;
      const changed = await this.propose(bytes, until);
      // The command will not be retried, so nodes may discard its cached response.
      session.answered(sequence);
      if (this.blocked.length > 0) this.unblock();
      if (changed !== 'session-expired') return changed;
      if ((await this.session) === session) this.session = null;
    }
  }

  /** Retries the same bytes until the outcome is known. `session-expired` means that they were never applied. */
  private async propose(command: Uint8Array, until: number): Promise<Changed | 'session-expired'> {
    let mayHaveHappened = false;
    do {
      const { answer, bytes } = await this.ask('change', command);
      if (answer === 'applied') {
        const result = decodeSessionResult(bytes);
        if (result.outcome === 'applied') return decodeResult(result.result);
        // This client has not acknowledged the command, so `acknowledged` means that another one has taken the session.
        const isLost = result.outcome === 'session-expired' || result.outcome === 'acknowledged';
        if (isLost) return mayHaveHappened ? 'unknown' : 'session-expired';
      } else if (answer === 'unknown') mayHaveHappened = true;
      else if (answer === 'refused') throw new Error(`refused: ${new TextDecoder().decode(bytes)}`);
    } while (await this.maybeAgain(until));
    return mayHaveHappened ? 'unknown' : 'failed';
  }

  private async openSession(until: number): Promise<ClientSession | null> {
    for (;;) {
      this.session ??= this.openNew(until);
      const session = await this.session;
      if (session === null) this.session = null;
      if (session === null || this.lastSequence - session.firstUnanswered < WINDOW) return session;
      await new Promise<void>((resolve) => this.blocked.push(resolve));
    }
  }

  private async openNew(until: number): Promise<ClientSession | null> {
    const command = encodeCommand({ type: 'open' });
    do {
      const { answer, bytes } = await this.ask('change', command);
      if (answer !== 'applied') continue;
      const result = decodeSessionResult(bytes);
      if (result.outcome !== 'opened')
        throw new Error(`a session was to be opened, and the answer was ${result.outcome}`);
      // A restored log reuses session IDs. Two clients that both counted from 1 would get each other's results.
      this.lastSequence = randomInt(2 ** 47);
      return new ClientSession(result.session, { firstSequence: this.lastSequence + 1 });
    } while (await this.maybeAgain(until));
    return null;
  }

  private unblock(): void {
    const { blocked } = this;
    this.blocked = [];
    for (const resolve of blocked) resolve();
  }

  private async ask(question: 'get' | 'change', bytes: Uint8Array, at = this.favourite): Promise<Reply> {
    const reply = await this.connection(this.connections, at, this.options.patienceMs).ask(question, bytes);
    const { answer } = reply;
    // If many requests fail at once, only the first switches nodes.
    if (at === this.favourite && (answer === 'notLeader' || answer === 'unsent' || answer === 'unknown'))
      this.favourite = this.another(at, answer === 'notLeader' ? new TextDecoder().decode(reply.bytes) : '');
    return reply;
  }

  /** Returns the hinted leader if its address is known, or else the next node in the list. */
  private another(id: string, leader: string): string {
    return this.ids.includes(leader) ? leader : this.ids[(this.ids.indexOf(id) + 1) % this.ids.length]!;
  }

  /** Returns the open connection, or creates one. */
  private connection(among: Map<string, Connection>, id: string, patienceMs: number): Connection {
    let connection = among.get(id);
    if (connection === undefined || connection.isEnded) {
      connection = this.connect(id, patienceMs);
      among.set(id, connection);
    }
    return connection;
  }

  private connect(id: string, patienceMs: number): Connection {
    const address = this.options.nodes[id] ?? '';
    const colon = address.lastIndexOf(':');
    if (colon === -1) throw new RangeError(`nodes must have ${id} as host:port, got ${address || 'nothing'}`);
    const [host, port] = [address.slice(0, colon), Number(address.slice(colon + 1))];
    return new Connection({ id, host, port, tls: this.options.tls, patienceMs });
  }

  /** Pauses, and returns whether there is time for another attempt. */
  private async maybeAgain(until: number): Promise<boolean> {
    if (this.isClosed || performance.now() > until) return false;
    await sleep(PAUSE_MS);
    return !this.isClosed;
  }
}
