import { checkOneArgument, Printable, type PrintedForm } from '@dsys/codec';
import { resolveStructureOptions, wrongType } from '../errors.ts';
import { checkPointCount, type PointTable, runOf, tableOf } from '../ring/points.ts';
import { LookupCache } from './npm-cache.ts';
import { type Digester, digesterOf, type NpmAlgorithm } from './npm-digest.ts';
import { countOption, type NpmHashringOptions, OPTION_NAMES, replicasOf } from './npm-options.ts';
import { mergeServers, type NpmServer, type NpmServers, parseServers, vnodesOf } from './npm-servers.ts';
import { npmHashringDigests } from './point-count.ts';

/**
 * A drop-in replacement for npm `hashring` 3.2.0, with the same constructor, methods and key placement.
 *
 * - Label `server-k`, or `host-k` on the default port. Points: 4 · floor(w / W · 40 · n) in double precision, or 4 ·
 *   vnodes. Hash: MD5, four little-endian words per digest. Search: first point at or above. Equal points: server order
 *   (V8's sort is stable since Node.js 11).
 *
 * These defects of the original are preserved, because they affect placement. Each server's point count depends on w /
 * W · n, so `add` and `remove` move keys between the remaining servers. Rounding costs each server four points when
 * there are 7, 14, 28 … equal servers. `remove` with a list removes only its last server.
 *
 * These defects are fixed. The original throws for a server object with a weight, and its cache writes to
 * `Object.prototype` and `Object` for the keys `__proto__` and `constructor`. It throws on the first `get` with `'max
 * cache size': 0`, which here disables the cache. Its old method names print warnings.
 *
 * Migration: `Ring.of(servers, { dialect: npmHashringDialect() })` places every key identically. You can then use
 * `diff` to plan changes, and {@link compare} to evaluate other dialects.
 *
 * @example
 * ```ts
 * import { NpmHashring } from '@dsys/hashring/compat';
 *
 * const server = new NpmHashring(['10.0.0.1:11211', '10.0.0.2:11211']).get('user:42');
 * console.log(server); // → 10.0.0.1:11211
 * ```
 */
export class NpmHashring extends Printable {
  /** The version of npm `hashring` that this class reproduces. */
  static readonly version = '3.2.0';

  /** The number of digests for a server of average weight. */
  readonly vnode: number;
  /** Points per digest. */
  readonly replicas: number;
  /** The digest algorithm. */
  readonly algorithm: NpmAlgorithm;
  /** The port that is omitted from labels, or null. */
  readonly defaultport: number | null;
  /** The parsed servers. */
  servers: NpmServer[];
  /** Explicit digest counts by server name; 0 if the weight determines the count. */
  vnodes: Record<string, number | undefined>;
  /** Points on the ring. */
  size = 0;

  readonly #digester: Digester;
  readonly #recent: LookupCache;
  #table: PointTable | null = null;
  /** The server name for each owner index in the table. `swap` replaces names here without rebuilding the table. */
  #names: string[] = [];
  /** Cached points, by digest count and name. Hashing dominates a rebuild, and most servers keep their points. */
  #pointCache: ReadonlyMap<string, Uint32Array> = new Map();

  /** Creates a ring. Throws `TypeError` or `RangeError` for invalid servers or options, or too many points. */
  constructor(servers?: NpmServers, algorithm?: NpmAlgorithm | null, options?: NpmHashringOptions | null) {
    super();
    options = resolveStructureOptions('NpmHashring', options || {}, OPTION_NAMES);
    this.vnode = countOption('vnode count', options['vnode count'] ?? 40, 2 ** 24);
    this.algorithm = algorithm || 'md5';
    this.defaultport = options['default port'] || null;
    this.replicas = replicasOf(options);
    this.#digester = digesterOf(this.algorithm);
    this.#recent = new LookupCache(
      countOption('max cache size', options['max cache size'] ?? 5000, Number.POSITIVE_INFINITY),
    );
    this.servers = parseServers(servers);
    this.vnodes = vnodesOf(this.servers);
    this.continuum();
  }

  /** Returns the server for a key, or undefined if the ring is empty. */
  get(key: string): string | undefined {
    const table = this.#table;
    if (table === null) return undefined;
    const text = `${key}`;
    const recent = this.#recent.get(text);
    if (recent !== undefined) return recent;
    const server = this.#names[table.owners[table.atOrAbove(this.#digester.word(text))]!]!;
    this.#recent.set(text, server);
    return server;
  }

  /**
   * Returns up to `size` servers, clockwise from the key's position. `size` defaults to the number of servers.
   * Duplicates are skipped unless `unique` is false.
   */
  range(key: string, size?: number, unique = true): string[] {
    const table = this.#table;
    if (table === null) return [];

    const wanted = size || this.servers.length;
    const first = this.find(this.hashValue(key));
    const servers = new Set<string>();
    const list: string[] = [];
    for (let step = 0; step < table.count; step++) {
      const server = this.#names[table.owners[(first + step) % table.count]!]!;
      if (unique && servers.has(server)) continue;
      servers.add(server);
      list.push(server);
      if (list.length === wanted) break;
    }

    return list;
  }

  /** Returns the index of the first point at or above a position, wrapping around to 0. */
  find(hashValue: number): number {
    const table = this.#table;
    if (table === null || !(hashValue > 0 && hashValue < 2 ** 32)) return 0;
    const i = table.atOrAbove(Math.ceil(hashValue));
    return i === table.count ? 0 : i;
  }

  /** The digest of a key: 16 bytes with MD5. */
  digest(key: string): ArrayLike<number> {
    return this.#digester.digest(`${key}`);
  }

  /** The position of a key: the first four bytes of its digest, little-endian. */
  hashValue(key: string): number {
    return this.#digester.word(`${key}`);
  }

  /**
   * Returns each server's point positions in ascending order. If `servers` is given, only those servers are included.
   */
  points(servers?: readonly string[]): Record<string, number[]> {
    const points: Record<string, number[]> = Object.create(null);
    for (const server of Array.isArray(servers) ? servers : Object.keys(this.vnodes)) points[server] = [];
    for (const { server, value } of this.ring) points[server]?.push(value);
    return points;
  }

  /** All points in order. Each access builds a new array. */
  get ring(): { value: number; server: string }[] {
    const table = this.#table;
    if (table === null) return [];
    return Array.from({ length: table.count }, (_, i) => ({
      value: table.positions[i]!,
      server: this.#names[table.owners[i]!]!,
    }));
  }

  /** True when a server of this name has points. */
  has(server: string): boolean {
    const owners = this.#table?.owners.subarray(0, this.#table.count);
    return owners?.some((owner) => this.#names[owner] === server) ?? false;
  }

  /**
   * Adds servers, ignoring any that are already in the ring. Throws the same errors as the constructor, in which case
   * the ring is unchanged.
   */
  add(servers: NpmServers): this {
    if (arguments.length > 1) checkOneArgument('add', arguments);
    const all = mergeServers(this.servers, parseServers(servers));
    const vnodes = vnodesOf(all);
    this.#place(all, this.#pointsOf(all, vnodes));
    this.servers = all;
    this.vnodes = vnodes;
    return this;
  }

  /** Removes a server. Given a list, it removes only the last entry, like the original. */
  remove(server: NpmServers): this {
    if (arguments.length > 1) checkOneArgument('remove', arguments);
    const removed = parseServers(server).at(-1);
    if (removed === undefined) throw wrongType('server', 'a server or a non-empty list of servers', server);
    delete this.vnodes[removed.string];
    this.servers = this.servers.filter(({ string }) => string !== removed.string);
    return this.continuum();
  }

  /** Replaces a server with another, which takes over its points. No other key moves until the ring is next rebuilt. */
  swap(from: string, to: string): this {
    const target = parseServers(to).at(-1);
    this.#names = this.#names.map((name) => (name === from ? to : name));
    this.#recent.clear();
    this.vnodes[to] = this.vnodes[from];
    delete this.vnodes[from];
    this.servers = this.servers.map((server) =>
      server.string === from && target !== undefined
        ? { ...server, string: to, host: target.host, port: target.port }
        : server,
    );
    return this;
  }

  /** Recomputes the points of `servers`. */
  continuum(): this {
    this.#place(this.servers, this.#pointsOf(this.servers, this.vnodes));
    return this;
  }

  /** Removes all points, but keeps the servers. */
  reset(): this {
    this.#table = null;
    this.#names = [];
    this.#recent.clear();
    this.size = 0;
    return this;
  }

  /** Removes all points and servers. */
  end(): this {
    this.reset();
    this.vnodes = {};
    this.servers = [];
    return this;
  }

  /** @deprecated The original's old name of `get`. */
  getNode(key: string): string | undefined {
    return this.get(key);
  }

  /** @deprecated The original's old name of `find`. */
  getNodePosition(hashValue: number): number {
    return this.find(hashValue);
  }

  /** @deprecated The original's old name of `find`. */
  position(hashValue: number): number {
    return this.find(hashValue);
  }

  /** @deprecated The original's old name of `add`. */
  addServer(servers: NpmServers): this {
    return this.add(servers);
  }

  /** @deprecated The original's old name of `remove`. */
  removeServer(server: NpmServers): this {
    return this.remove(server);
  }

  #pointsOf(servers: readonly NpmServer[], vnodes: Record<string, number | undefined>): Uint32Array[] {
    const totalWeight = servers.reduce((sum, { weight }) => sum + weight, 0);
    const counts = servers.map(({ string, weight }) => {
      const own = vnodes[string] || this.vnode;
      const share = { weight, totalWeight, serverCount: servers.length };
      const digests = own === this.vnode ? npmHashringDigests(share, own) : own;
      return Math.max(0, Math.ceil(digests)) || 0;
    });

    checkPointCount(counts.reduce((sum, count) => sum + count, 0) * this.replicas);
    const pointCache = new Map<string, Uint32Array>();
    const points = servers.map((server, i) => {
      const name = this.defaultport && server.port === this.defaultport ? server.host : server.string;
      const memo = `${counts[i]} ${name}`;
      const own = pointCache.get(memo) ?? this.#pointCache.get(memo) ?? this.#hashed(name, counts[i]!);
      pointCache.set(memo, own);
      return own;
    });

    this.#pointCache = pointCache;
    return points;
  }

  #hashed(name: string, digests: number): Uint32Array {
    const points = new Uint32Array(digests * this.replicas);
    for (let k = 0; k < digests; k++) {
      this.#digester.words(`${name}-${k}`, points.subarray(k * this.replicas, (k + 1) * this.replicas));
    }
    return points;
  }

  #place(servers: readonly NpmServer[], points: readonly Uint32Array[]): void {
    const run = runOf(
      points,
      servers.map((_, i) => i),
      false,
      'first',
    );
    this.size = run.positions.length;
    this.#table = this.size === 0 ? null : tableOf(run, servers.length);
    this.#names = servers.map(({ string }) => string);
    this.#recent.clear();
  }

  /** @internal */
  printedForm(): PrintedForm {
    return ['NpmHashring', { servers: this.servers.map(({ string }) => string), algorithm: this.algorithm }];
  }
}

/** Calls `new NpmHashring(…)`, for code that prefers a function. */
export function npmHashring(
  servers?: NpmServers,
  algorithm?: NpmAlgorithm | null,
  options?: NpmHashringOptions | null,
): NpmHashring {
  return new NpmHashring(servers, algorithm, options);
}
