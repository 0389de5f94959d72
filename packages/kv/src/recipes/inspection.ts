/** Lists the locks, jobs and services in a store. There is no index, so it scans the keys and recognizes their layout. */

import { callOptionsOf } from '../api/arguments.ts';
import { bytesOf, losslessTextOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import { Entry } from '../api/entry.ts';
import { pagesOf } from '../api/scan.ts';
import type { ReadOptions } from '../backend.ts';
import { READ_NAMES } from '../backend-options.ts';
import { prefixRange } from '../keys.ts';
import type { KeyValue, RangeResponse } from '../model.ts';
import type { Instance } from './discovery.ts';
import { claimIn, runIn, scheduleIn } from './jobs/records.ts';
import type { RunRecord } from './jobs/types.ts';
import { checkPrefix, isContender, isRecipeKey, LAST_RUN, LAST_TICK, LIMIT, SCHEDULE, slotOf } from './layout.ts';
import { limitIn } from './semaphore.ts';

/** Options of {@link Kv.listLocks}, {@link Kv.listJobs} and {@link Kv.listServices}. `timeoutMs` applies to each request. */
export interface InspectOptions extends ReadOptions {
  /**
   * Prefix of the names. All keys with this prefix are scanned, so set it in a large store.
   *
   * @defaultValue `''`
   */
  readonly prefix?: string | undefined;
}

/** A holder or a waiter. */
export interface ContenderInfo {
  /** A member's ID, a client's `host:pid`, or a candidate's value. It is empty for etcd's clients and before 0.3. */
  readonly instance: string;
  /** The create revision of its key, which is a holder's fencing token. */
  readonly token: number;
  /** The ID of its lease. */
  readonly lease: bigint;
  /** The slot that it holds in a semaphore, or `null`. */
  readonly slot: number | null;
}

/** The state of a lock, an election or a semaphore. */
export interface LockInfo {
  /** Its name. */
  readonly name: string;
  /** The limit of a semaphore, or `null` for a lock or an election. */
  readonly limit: number | null;
  /** The holders, oldest first. */
  readonly holders: readonly ContenderInfo[];
  /** The waiters, in the order of the queue. */
  readonly waiters: readonly ContenderInfo[];
}

/** The state of a job. Releases before 0.3 record only `lastTickMs`. */
export interface JobInfo {
  /** Its name. */
  readonly name: string;
  /** The schedule of the instance that started last, such as `0 3 * * * (Europe/Berlin)` or `every 1000 ms`. */
  readonly schedule: string | null;
  /** The time of the last claimed tick, in milliseconds since the Unix epoch. */
  readonly lastTickMs: number | null;
  /** The current or last run. */
  readonly lastRun: RunRecord | null;
}

/** A service with at least one registered instance. */
export interface ServiceInfo {
  /** Its name. */
  readonly name: string;
  /** Its instances, sorted by ID. */
  readonly instances: readonly Instance[];
}

/** The keys of one recipe. */
interface Group {
  readonly contenders: Entry[];
  /** The other keys, by their last segment. */
  readonly children: Map<string, Entry>;
}

const KEYS_PER_PAGE = 10_000;
/** Below etcd's default limit of 128 operations per transaction. */
const VALUES_PER_REQUEST = 100;

function split(key: string): { name: string; child: string } {
  const slash = key.lastIndexOf('/');
  return { name: key.slice(0, Math.max(0, slash)), child: key.slice(slash + 1) };
}

/** Reads all contenders and the selected other keys at one revision. It transfers no other values. */
async function groupsOf(
  { backend }: Context,
  caller: string,
  options: InspectOptions,
  isSelected: (child: string, stored: KeyValue) => boolean,
): Promise<[name: string, group: Group][]> {
  const call = callOptionsOf(caller, options, { ...READ_NAMES, prefix: true });
  const range = prefixRange(bytesOf('prefix', checkPrefix(options.prefix ?? '')));
  const groups = new Map<string, Group>();
  for await (const page of pagesOf(backend, { type: 'range', ...range, keysOnly: true }, KEYS_PER_PAGE, call)) {
    const reads = page.entries
      .filter((stored) => {
        // The names and IDs of recipes are strings.
        const { name, child } = split(losslessTextOf(stored.key) ?? '');
        return name !== '' && (isSelected(child, stored) || isContender(name, stored));
      })
      .map(({ key }) => ({ type: 'range', key, revision: page.revision }) as const);

    while (reads.length > 0) {
      const success = reads.splice(0, VALUES_PER_REQUEST);
      const { responses } = await backend.execute({ type: 'txn', compare: [], success, failure: [] }, call);
      for (const response of responses) {
        const stored = (response as RangeResponse).entries[0]!;
        const entry = new Entry(stored);
        const { name, child } = split(entry.key);
        const group: Group = groups.get(name) ?? { contenders: [], children: new Map() };
        groups.set(name, group);
        if (isSelected(child, stored)) {
          group.children.set(child, entry);
        } else {
          group.contenders.push(entry);
        }
      }
    }
  }
  return [...groups.keys()].sort().map((name) => [name, groups.get(name)!]);
}

const oldestFirst = (entries: Iterable<Entry>): ContenderInfo[] =>
  Array.from(entries, (entry) => ({
    instance: entry.text(),
    token: entry.createRevision,
    lease: entry.lease,
    slot: slotOf(split(entry.key).child),
  })).sort((a, b) => a.token - b.token);

export async function listLocks(context: Context, options: InspectOptions): Promise<LockInfo[]> {
  const groups = await groupsOf(context, 'listLocks', options, (child) => child === LIMIT || slotOf(child) !== null);
  return groups.map(([name, { contenders, children }]) => {
    const queue = oldestFirst(contenders);
    if (children.size === 0) return { name, limit: null, holders: queue.slice(0, 1), waiters: queue.slice(1) };
    const holders = oldestFirst(children.values()).filter(({ slot }) => slot !== null);
    return { name, limit: limitIn(children.get(LIMIT)?.text() ?? ''), holders, waiters: queue };
  });
}

export async function listJobs(context: Context, options: InspectOptions): Promise<JobInfo[]> {
  const groups = await groupsOf(context, 'listJobs', options, (child) =>
    [SCHEDULE, LAST_TICK, LAST_RUN].includes(child),
  );
  return groups
    .map(([name, { contenders, children }]): JobInfo => {
      const run = runIn(children.get(LAST_RUN));
      const hasCrashed =
        run?.outcome === 'running' && !contenders.some(({ createRevision }) => createRevision === run.token);
      return {
        name,
        schedule: scheduleIn(children.get(SCHEDULE))?.schedule ?? null,
        lastTickMs: claimIn(children.get(LAST_TICK))?.startMs ?? null,
        lastRun: hasCrashed ? { ...run, outcome: 'crashed' } : run,
      };
    })
    .filter(({ schedule, lastTickMs }) => schedule !== null || lastTickMs !== null);
}

export async function listServices(context: Context, options: InspectOptions): Promise<ServiceInfo[]> {
  const isInstance = (id: string, stored: KeyValue): boolean =>
    id !== '' && stored.lease !== 0n && !isRecipeKey(stored);
  return (await groupsOf(context, 'listServices', options, isInstance))
    .map(([name, { children }]) => ({
      name,
      instances: Array.from(children, ([id, entry]) => Object.assign(entry, { id })),
    }))
    .filter(({ instances }) => instances.length > 0);
}
