/** The applications and configurations of the clusters in `vectors/0.1.0/data`. */
import type { KvMember } from '@dsys/kv';
import { openLogBackup } from '@dsys/paxos';
import { restoreLog } from '@dsys/paxos/driver';
import { SigningKey } from '@dsys/pbft/keys';
import type { QuorumStore } from '@dsys/quorum/service';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import type { CommandContext } from '@dsys/raft/service';
import { openLog } from '@dsys/wal/file';
import { replicateOnPaxos, replicateOnRaft } from './api.ts';
import { text } from './clusters-0.0.0-beta.ts';

/** Segments are preallocated. This size is small but fits the largest command with the default limits. */
export const SEGMENT_BYTES = 2 << 20;

/** The data directories record their members' addresses. Each cluster has ten ports, starting at this one. */
const FIRST_PORTS = {
  'raft-versions': 7600,
  'raft-learner': 7610,
  'raft-rollback': 7620,
  'raft-restored': 7630,
  'paxos-versions': 7640,
  'paxos-learner': 7650,
  'paxos-rollback': 7660,
  'paxos-restored': 7670,
  kv: 7680,
  'kv-restored': 7690,
  quorum: 7700,
  'quorum-restored': 7710,
  'raft-migrations': 7720,
  'paxos-migrations': 7730,
  shards: 7740,
  pbft: 7750,
  'pbft-unused': 7760,
  sqlite: 7770,
};
export type ClusterName = keyof typeof FIRST_PORTS;

/** The address of a member, whose ID is `n1` to `n9`. */
export const addressOf = (name: ClusterName, id: string): string =>
  `127.0.0.1:${FIRST_PORTS[name] + Number(id.slice(1))}`;

export const addressesOf = (name: ClusterName, ids: readonly string[]): Record<string, string> =>
  Object.fromEntries(ids.map((id) => [id, addressOf(name, id)]));

export const PROTOCOLS = ['raft', 'paxos'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** The two functions differ only in the type of `node`, and the tests use what both nodes have. */
export const REPLICATE = { raft: replicateOnRaft, paxos: replicateOnPaxos as unknown as typeof replicateOnRaft };

export interface Ledger {
  /** One line per deposit. A command that is lost, repeated or replayed differently changes the list. */
  readonly deposits: { version: number; cents: number; index: number; now: number; random: number }[];
  balance: number;
  readonly notes: Map<string, unknown>;
}

const depositIn = (version: number) =>
  function deposit(this: CommandContext, ledger: Ledger, cents: number): number {
    ledger.deposits.push({ version, cents, index: this.index, now: this.now, random: this.random() });
    if (cents < 0) throw new RangeError('a deposit must not be negative'); // Below level 7, the line above stays.
    ledger.balance += version * cents;
    return this.index;
  };
type Deposit = ReturnType<typeof depositIn>;

/** Returns the application with these versions of `deposit`. */
export const ledgerWith = (first: number, ...later: number[]) => ({
  state: { deposits: [], balance: 0, notes: new Map() } as Ledger,
  commands: {
    deposit: [depositIn(first), ...later.map(depositIn)] as unknown as readonly [Deposit],
    note: (ledger: Ledger, name: string, value: unknown): void => void ledger.notes.set(name, value),
  },
  queries: { balance: (ledger: Ledger): number => ledger.balance },
});

/** Returns a value with every type that the value format has. */
export function valueOfEveryType(): unknown {
  const shared = { name: 'shared' };
  return {
    numbers: [0, -0, -1, 2 ** 32, 2 ** 53 - 1, 0.1, 1e300, Number.NaN, Number.NEGATIVE_INFINITY],
    bigints: [1n, -(2n ** 80n)],
    strings: ['', 'äß€😀', '\ud800'],
    others: [true, null, undefined, new Date(1e12), new Uint8Array([0, 255])],
    collections: [new Set(['b', 'a']), new Map([[2, shared]]), shared],
  };
}

const isTemporal = (value: object): value is { toString(options: object): string } =>
  Object.prototype.toString.call(value).startsWith('[object Temporal.');

/** Converts a value to JSON that distinguishes all the types above, and the order of keys in a `Map` or `Set`. */
export function toJson(value: unknown): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (Object.is(value, -0)) return 'number -0';
  if (Number.isFinite(value)) return value;
  if (typeof value !== 'object') return `${typeof value} ${value}`;
  if (value instanceof Date) return `Date ${value.toISOString()}`;
  if (Array.isArray(value)) return value.map(toJson);
  if (isTemporal(value)) return `${value.constructor.name} ${value.toString({ calendarName: 'always' })}`;
  if (Symbol.iterator in value) return { [value.constructor.name]: Array.from(value as Iterable<unknown>, toJson) };
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, toJson(each)]));
}

/** Writes a backup of `replicate()` to the directory of the only member, n1, of the cluster `PROTOCOL-restored`. */
export async function restoreService(protocol: Protocol, file: AsyncIterable<Uint8Array>, dir: string): Promise<void> {
  const cluster = `${protocol}-restored` as const;
  const member = { id: 'n1', incarnation: 1, address: addressOf(cluster, 'n1') };
  const storage = await openLog(dir, { segmentBytes: SEGMENT_BYTES });
  if (protocol === 'paxos') await restoreLog(storage, { cluster, member }, await openLogBackup(file));
  else {
    const { records, bytes } = await openBackup(file);
    await restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster }, member }), bytes);
  }
  await storage.close();
}

/** Returns all keys of a kv store at a revision, with their metadata. */
export async function keysAt(kv: KvMember, revision?: number): Promise<unknown> {
  const { entries } = await kv.list({ prefix: '', revision });
  return entries.map(({ key, value, version, createRevision, modRevision, lease }) =>
    toJson({ key, value: text(value), version, createRevision, modRevision, lease }),
  );
}

/** Returns the keys at each revision in a range, and the hash by which members compare their copies. */
export async function historyOf(kv: KvMember, from: number, to: number): Promise<unknown> {
  const revisions = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  const keys = await Promise.all(revisions.map((revision) => keysAt(kv, revision)));
  return { keys, hash: (await kv.backend.hash(to)).hash };
}

export const QUORUM_STORE = {
  prefixes: {
    'newest/': 'last-write-wins',
    'lock/': 'linearizable',
    'counter/': 'counter',
    'set/': 'set',
    'map/': 'map',
  },
  nodeOptions: { requestTimeoutMs: 10_000 },
} as const;

/** Returns the values of all keys of the quorum store. */
export async function contentsOf(store: QuorumStore): Promise<unknown> {
  const keys: string[] = [];
  for await (const key of store.list()) keys.push(key);
  async function read(key: string): Promise<unknown> {
    if (/^(?:counter|added)\//.test(key)) return store.getCounter(key).get();
    if (key.startsWith('set/')) return (await store.getSet(key).get()).sort();
    if (key.startsWith('map/')) return Object.entries(await store.getMap(key).get()).sort();
    return (await store.getSiblings(key)).values.sort();
  }
  return toJson(await Promise.all(keys.sort().map(async (key) => [key, await read(key)])));
}

/** The key that a reconfiguration gives the PBFT replica n4, and the key of the client that it adds. */
export const ROTATED_KEY: SigningKey = SigningKey.from(new Uint8Array(32).fill(7));
export const ADDED_CLIENT_KEY: SigningKey = SigningKey.from(new Uint8Array(32).fill(8));
