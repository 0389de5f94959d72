/** The option tables that Raft, Multi-Paxos and their services share. */
import type { MemberOptions } from '@dsys/core/service';
import type { ReplicateOptions, WithIo } from '@dsys/core/service-tcp';
import {
  CALLBACK,
  type ClusterShape,
  DRIVER_OPTIONS,
  keep,
  type OptionSpace,
  type OptionTable,
  REAL_IO,
  SUPPLIED,
} from './table.ts';

/** The tuning options that both protocols have. */
export const LOG_TUNING = {
  incarnation: SUPPLIED,
  seed: SUPPLIED,
  electionTimeoutMs: [250, 1_000, 2_000, { min: 500, max: 700 }],
  heartbeatMs: [50, 100, 140],
  commitAnnounceMs: [20, 1_000],
  leaseReads: [null, { maxDriftPpm: 25_000 }, { maxDriftPpm: 200_000 }],
  appendBytes: [512, 4_096, 1 << 20],
  windowBytes: [4_096, 65_536],
  commandBytes: [1_024, 65_536],
  snapshotAfterBytes: [null, 2_000, 16_384],
  snapshotAfterEntries: [10, 100],
  snapshotAfterPercent: [0, 10, 50],
  keepBytes: [0, 4_096],
  chunkBytes: [1_024, 65_536],
  hungDiskMs: [100, 300, 1_000, 5_000],
  maxDiskBackoffMs: [2_000, 30_000],
} as const;

export const RELATED_LOG_TUNING = [
  // A flush can exceed `hungDiskMs` although it is short compared with the election timeout.
  { electionTimeoutMs: 2_000, heartbeatMs: 400, hungDiskMs: 100 },
  { electionTimeoutMs: 3_000, heartbeatMs: 500, hungDiskMs: 300 },
  // Fixed timeouts must allow for the slowest disk.
  { electionTimeoutMs: 4_000, heartbeatMs: 500, hungDiskMs: 4_000, maxDiskBackoffMs: 0 },
  { snapshotAfterBytes: 2_000, keepBytes: 0, chunkBytes: 1_024 },
] as const;

/** The options that both node classes have in addition. */
export const LOG_NODE = { ...DRIVER_OPTIONS, cluster: SUPPLIED, members: SUPPLIED, stateMachine: SUPPLIED };

/** Lease reads need the same election settings on all nodes, so a restart must not change those while any node has them. */
export function keepLeaseSettings<T extends { readonly leaseReads?: unknown }>(first: T, next: T): T {
  if (!first.leaseReads && !next.leaseReads) return next;
  const names = ['leaseReads', 'checkQuorum', 'electionTimeoutMs', 'heartbeatMs', 'hungDiskMs', 'maxDiskBackoffMs'];
  return keep(first, next, ...(names as (keyof T)[]));
}

/** Without pre-vote or check-quorum, one member that stays faulty can stop the cluster. */
const WITHOUT_GUARDS = [{ preVote: false }, { checkQuorum: false }, { preVote: false, checkQuorum: false }];

/** Raft's tuning options, which `@dsys/kv` has too. Those packages check it against their types. */
export const RAFT_TUNING = {
  table({ outside }: ClusterShape) {
    const needsGuards = outside.length > 0;
    return {
      ...LOG_TUNING,
      preVote: [needsGuards],
      checkQuorum: [needsGuards],
      uncommittedBytes: [4_096, 1 << 20],
      // No disk is corrupted in these scenarios, so the option must lose nothing.
      acceptLoss: [true, false],
      maxVersion: [null, 1, 2],
    } as const;
  },
  together: ({ outside }: ClusterShape) => [...RELATED_LOG_TUNING, ...(outside.length > 0 ? [] : WITHOUT_GUARDS)],
  afterRestart: keepLeaseSettings,
};

/** The options that `replicate()` and `openKv()` share, apart from `nodeOptions`. */
export const MEMBER = {
  name: SUPPLIED,
  id: SUPPLIED,
  members: SUPPLIED,
  create: ['if-all-empty'],
  replaceDisk: [true, false],
  timeoutMs: [10_000, 60_000],
  maxQueuedBytes: [16_384, 1 << 20],
  maxFormatLevel: [8],
  avoidLeadership: [true, false],
  log: CALLBACK,
  metrics: CALLBACK,
  signal: DRIVER_OPTIONS.signal,
  transport: SUPPLIED,
  storage: SUPPLIED,
  clientTransport: REAL_IO,
  dir: REAL_IO,
  listen: REAL_IO,
  admin: REAL_IO,
  secret: REAL_IO,
  tls: REAL_IO,
  memberNames: REAL_IO,
  insecure: REAL_IO,
} as const;

/** Returns the options of a service whose own `OptionTable` is `table`, and whose `nodeOptions` come from `tuning`. */
export function serviceSpace<Tuning extends object>(
  table: object,
  tuning: OptionSpace<Tuning>,
): OptionSpace<Pick<MemberOptions<Partial<Tuning>>, 'nodeOptions'>> {
  return {
    table: (cluster) => ({ ...table, nodeOptions: { nested: tuning.table(cluster) as never } }),
    together: (cluster) => tuning.together(cluster).map((nodeOptions) => ({ nodeOptions })),
    afterRestart: (first, next) => ({
      ...next,
      nodeOptions: tuning.afterRestart(first.nodeOptions ?? {}, next.nodeOptions ?? {}),
    }),
  };
}

/** The options of `replicate()`, apart from `nodeOptions` and the service's definition. */
export const REPLICATE: OptionTable<Omit<WithIo<ReplicateOptions>, 'nodeOptions'>> = {
  ...MEMBER,
  clientSecret: REAL_IO,
  maxCommandBytes: [1_024, 65_536, 8 << 20],
  checkIntervalMs: [0, 1_000, 60_000],
  allowReplayMismatch: [true, false],
  activation: ['automatic', 'manual'],
  pauseAlarm: [true, false],
};
