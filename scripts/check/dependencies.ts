/**
 * The allowed runtime dependencies between packages. `npm run check -- conventions` checks manifests and imports
 * against this table. A new dependency needs a record in `docs/decisions/`.
 */

/** Maps each library to the other libraries that its `src` may import. */
export const ALLOWED_DEPENDENCIES: Readonly<Record<string, readonly string[]>> = {
  hash: [],
  codec: ['hash'],
  // Data structures.
  hashring: ['hash', 'codec'],
  bloom: ['hash', 'codec'],
  cms: ['hash', 'codec'],
  hll: ['hash', 'codec'],
  // Protocols. Only quorum, kv and the apps use both data structures and protocols.
  transport: ['codec'],
  wal: ['codec', 'hash'],
  core: ['codec', 'transport', 'wal'],
  raft: ['core', 'codec', 'transport', 'wal'],
  paxos: ['core', 'codec', 'transport', 'wal'],
  pbft: ['core', 'codec', 'transport', 'wal'],
  generals: ['core', 'codec'],
  quorum: ['core', 'codec', 'transport', 'wal', 'hash', 'hashring'],
  sim: ['core', 'codec', 'transport', 'wal'],
  check: ['codec', 'hash'],
  theorems: ['core', 'codec', 'check', 'sim'],
  kv: ['raft', 'core', 'codec', 'transport', 'wal', 'hash', 'hashring'],
  chaos: ['check', 'codec'],
};

/** Maps a folder of a library to the folders that are built on it, and that it therefore must not import. */
export const HIGHER_LAYERS: Readonly<Record<string, readonly string[]>> = {
  'packages/core/src/driver': ['clients', 'service', 'shards'],
  'packages/core/src/clients': ['service', 'shards'],
};

/** Folders whose subfolders must not import values from each other in a cycle. */
export const ACYCLIC_FOLDERS: readonly string[] = ['packages/core/src/service'];

/** The npm scope of all libraries. */
export const SCOPE = '@dsys/';

/** The folders and entry points in a library's `src` that may use clocks, sockets, files and processes. */
export const IO_FOLDERS: readonly string[] = ['driver'];
export const IO_ENTRIES: readonly string[] = [
  'tcp',
  'nats',
  'websocket',
  'message-port',
  'file',
  'operator',
  'clients',
  'service',
  'service-tcp',
  'service-testing',
  'shards',
  'shards-tcp',
  'shards-testing',
  'port',
  'browser',
  'portable',
  'pool',
  'api',
  'recipes',
  'distribute',
  'etcd',
  'etcd-server',
  'etcd-client',
];

/** Libraries that require Node.js in all their entry points. */
export const NODE_LIBRARIES: readonly string[] = ['chaos'];

/** Further entry points that require Node.js. All others must run in a browser, which `tests/packed` verifies. */
export const NODE_ENTRIES: readonly string[] = [
  'tcp',
  'nats',
  'file',
  'port',
  'service',
  'service-tcp',
  'shards',
  'shards-tcp',
  'etcd-server',
  'etcd-client',
];

/** Whether a file, given by its path below a library's `src/`, may do I/O. */
export function mayDoIo(fileInSrc: string): boolean {
  const parts = fileInSrc.replace(/^entry-points\//, '').split('/');
  const first = parts[0]!.replace(/\.[cm]?ts$/, '');
  return IO_ENTRIES.includes(first) || first === 'driver' || parts.slice(0, -1).some((p) => IO_FOLDERS.includes(p));
}

/** Whether an import of another library, such as `@dsys/core/driver`, includes code that does I/O. */
export function isIoSpecifier(specifier: string): boolean {
  const subpath = specifier.split('/').slice(2);
  return subpath.length > 0 && mayDoIo(subpath.join('/'));
}
