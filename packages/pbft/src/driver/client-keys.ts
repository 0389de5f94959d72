/** Looks up the public keys of authorized clients. */
import { wrongType } from '@dsys/codec';
import type { Cluster } from '../cluster.ts';
import { PublicKey } from '../keys/index.ts';

/**
 * The authorized clients: either a list of public keys, each 64 hexadecimal digits, or a function that maps a client
 * name to its public key and returns null for an unknown client. All replicas must authorize the same clients.
 * A reconfiguration that adds or removes a client overrides this option.
 */
export type Clients = readonly string[] | ((client: string) => string | null | Promise<string | null>);

/** Number of validated keys to cache. Validating a key takes about a millisecond. */
const MAX_CACHED_KEYS = 10_000;

/** Maps client names to validated public keys. */
export class ClientKeys {
  private readonly find: Exclude<Clients, readonly string[]>;
  private readonly checked = new Map<string, PublicKey | null>();

  /** Throws `BadKey` if a key in the list is invalid. */
  constructor(clients: Clients) {
    if (typeof clients === 'function') {
      this.find = clients;
      return;
    }
    if (!Array.isArray(clients)) throw wrongType('clients', 'an array of public keys, or a function', clients);
    const names = new Set(clients.map((key) => PublicKey.from(key).toString()));
    this.find = (client) => (names.has(client) ? client : null);
  }

  /** Returns the client's key, or null if the client is unknown or its key is invalid. */
  keyOf(client: string, { clients }: Pick<Cluster, 'clients'>): PublicKey | null | Promise<PublicKey | null> {
    const changed = clients.get(client);
    const found = changed === undefined ? this.find(client) : changed;
    if (found === null || typeof found === 'string') return this.check(found);
    return Promise.resolve(found).then((key) => this.check(key));
  }

  private check(text: string | null): PublicKey | null {
    if (typeof text !== 'string') return null;

    let key = this.checked.get(text);
    if (key !== undefined) return key;

    try {
      key = PublicKey.from(text);
    } catch {
      key = null;
    }

    if (this.checked.size >= MAX_CACHED_KEYS) this.checked.clear();
    this.checked.set(text, key);
    return key;
  }
}
