/** Tracks the newest layout, and sends fenced calls. Clients and copiers are both built on it. */
import type { Ring, RingDialect } from '@dsys/hashring';
import { ShardError } from './errors.ts';
import {
  describe,
  describeKey,
  fenceOf,
  firstLayout,
  type Layout,
  parseRecord,
  recordOf,
  restoreLayout,
  type Server,
  serversOf,
} from './layout.ts';
import { askSeeds } from './seeds.ts';
import { type LayoutRecord, type Store, WrongFence } from './store.ts';

export interface ConnectOptions {
  /** Addresses of some servers of the ring. One of them must be reachable at the start. */
  readonly seeds: readonly string[];
  /** Returns the store for an address, such as `(address) => new RedisStore(address)`. */
  readonly connect: (address: string) => Store;
  /** The dialects of the ring and of any ring that it will move to, apart from the default one. */
  readonly dialects?: readonly RingDialect[];
}

/** The router has learned a newer layout. The call had no effect, and can be repeated with that layout. */
export class Outdated extends Error {
  override readonly message = 'the layout has just changed; try again';
}

export class Router {
  private readonly options: ConnectOptions;
  private readonly stores = new Map<string, Store>();
  /** The imports in progress, by epoch and key. */
  private readonly imports = new Map<string, Promise<void>>();
  private newest: Layout | undefined;
  private refreshing: Promise<void> | undefined;
  private isClosed = false;

  constructor(options: ConnectOptions) {
    this.options = options;
  }

  /** Resolves once the seeds have supplied a layout. */
  static async open(options: ConnectOptions): Promise<Router> {
    const router = new Router(options);
    try {
      for (const record of await askSeeds(options.seeds, (address) => router.storeOf({ address })))
        router.learn(record);
      return router;
    } catch (error) {
      router.close();
      throw error;
    }
  }

  get layout(): Layout {
    return this.newest!;
  }

  storeOf({ address }: Pick<Server, 'address'>): Store {
    if (this.isClosed) throw new Error('the client is closed');
    return this.stores.getOrInsertComputed(address, () => this.options.connect(address));
  }

  /** Asks the seeds and all known servers for their layouts. It ignores those that fail. */
  refresh(): Promise<void> {
    const askAll = async (): Promise<void> => {
      for (let asked: Layout | undefined; asked !== this.layout;) {
        asked = this.layout;
        const addresses = new Set([...this.options.seeds, ...serversOf(asked).map(({ address }) => address)]);
        await Promise.allSettled([...addresses].map((address) => this.learnFrom(address)));
      }
      this.refreshing = undefined;
    };
    this.refreshing ??= askAll();
    return this.refreshing;
  }

  /** Makes a call in the epoch of `layout`. Throws {@link Outdated} if the server has left that epoch. */
  async send<T>(layout: Layout, server: Server, call: (store: Store, fence: string) => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await call(this.storeOf(server), fenceOf(layout, server));
      } catch (error) {
        if (!(error instanceof WrongFence)) throw error;
      }
      await this.advance(layout, server);
    }
  }

  /**
   * Installs `layout` on a server that is one epoch behind, and resolves if the server has it afterwards. Any process may
   * do so, which is why a copier that dies blocks no client.
   */
  async advance(layout: Layout, server: Server): Promise<void> {
    const wanted = recordOf(layout, server);
    const earlierFence = fenceOf({ ringId: layout.ringId, epoch: layout.epoch - 1 }, server);
    const found = await this.storeOf(server).installLayout(wanted, earlierFence);
    if (found !== null) this.learn(found);

    if (found?.json === wanted.json) return;
    if (this.layout !== layout && this.layout.epoch >= layout.epoch) throw new Outdated();

    // A move waits for every server at each epoch, so a server that is further behind has lost data.
    throw new ShardError(
      'layout-lost',
      `${describe(server)} should have the layout ${wanted.fence}, but has ${found?.fence ?? 'none'}, so it lost data or ` +
        `is another server; restore its latest data, or run "admin.ts accept-loss ${server.id}" to continue without it`,
    );
  }

  /** Installs `layout` on a server that has none, or an older one of any age. It refuses a server of another ring or ID. */
  async admit(layout: Layout, server: Server): Promise<void> {
    const store = this.storeOf(server);
    const found = await store.readLayout();
    const stored = found && parseRecord(found);
    if (stored && (stored.ringId !== layout.ringId || stored.serverId !== server.id)) {
      throw new ShardError(
        'unsuitable-server',
        `${describe(server)} has the layout ${found.fence}, from another ring or ID; check its address, or empty it ` +
          'if it is no longer in use and you can lose all its keys',
      );
    }

    // Installing the same epoch again would clear the marks of a move.
    if (!stored || stored.epoch < layout.epoch) {
      await store.installLayout(recordOf(layout, server), found?.fence ?? null);
    }
    await this.advance(layout, server);
  }

  /** Copies a key to its new owner, unless it is marked there. Overlapping calls share one copy, which may be large. */
  importKey(layout: Layout, key: Buffer, oldOwner: Server): Promise<void> {
    const id = `${layout.epoch}/${key.toString('latin1')}`;
    const copying = this.imports.get(id) ?? this.copy(layout, key, oldOwner).finally(() => this.imports.delete(id));
    this.imports.set(id, copying);
    return copying;
  }

  /** Throws unless a process with this router's options could read a layout that has this ring. */
  checkDialectOf(ring: Ring<Server>): void {
    restoreLayout(parseRecord(recordOf(firstLayout(ring), ring.nodes[0]!)), this.options.dialects ?? []);
  }

  close(): void {
    this.isClosed = true;
    for (const store of this.stores.values()) store.close();
  }

  private async copy(layout: Layout, key: Buffer, oldOwner: Server): Promise<void> {
    const owner = layout.ring.owner(key);
    try {
      const entry = await this.send(layout, oldOwner, (store, fence) => store.export(fence, key));
      await this.send(layout, owner, (store, fence) => store.import(fence, key, entry));
    } catch (cause) {
      if (!(cause instanceof ShardError)) throw cause;
      const task = `copy the key ${describeKey(key)} from ${describe(oldOwner)} to ${describe(owner)}`;
      throw new ShardError(cause.code, `cannot ${task}: ${cause.message}`, { cause });
    }
  }

  private async learnFrom(address: string): Promise<void> {
    const record = await this.storeOf({ address }).readLayout();
    if (record !== null) this.learn(record);
  }

  private learn(record: LayoutRecord): void {
    const stored = parseRecord(record);
    const known = this.newest;
    if (known === undefined || (stored.ringId === known.ringId && stored.epoch > known.epoch)) {
      this.newest = restoreLayout(stored, this.options.dialects ?? []);
    }
  }
}
