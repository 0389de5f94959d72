/**
 * A client for the service. `openClient` finds the leader and retries until it gets a response. Retried commands are
 * deduplicated.
 */
import { type ClientOptions, openClient } from '@dsys/core/clients';
import { type Command, decode, encode } from './store.ts';

/** Long enough for several elections, because waiting is preferable to an unknown outcome. */
const TIMEOUT_MS = 60_000;

export class Client {
  private readonly cluster: ReturnType<typeof openClient>;

  /** `nodes` maps node IDs to client URLs: `{ n1: 'http://127.0.0.1:8001' }`. `https` URLs need `tls`. */
  constructor(nodes: Readonly<Record<string, string>>, tls?: ClientOptions['tls']) {
    const urls = Object.entries(nodes).map(([id, url]) => [id, `${url}/client`]);
    this.cluster = openClient({ nodes: Object.fromEntries(urls), timeoutMs: TIMEOUT_MS, ...(tls && { tls }) });
  }

  async get(key: string): Promise<number | null> {
    const read = await this.cluster.read(new TextEncoder().encode(key));
    if (read.outcome !== 'answered') throw new Error(read.reason);
    return decode(read.answer);
  }

  put(key: string, value: number): Promise<number> {
    return this.change({ op: 'put', key, value });
  }

  add(key: string, value: number): Promise<number> {
    return this.change({ op: 'add', key, value });
  }

  /** Throws if no node responds within a minute. After `unknown`, the command may or may not be applied. */
  private async change(command: Command): Promise<number> {
    const changed = await this.cluster.propose(encode(command));
    if (changed.outcome !== 'applied') throw new Error(`${changed.outcome}: ${changed.reason}`);
    return decode(changed.answer);
  }
}
