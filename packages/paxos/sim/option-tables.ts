/** The options that the scenarios in `options.systems.ts` draw. `npm run typecheck` fails if one is missing. */
import type { MultiPaxosOptions, PaxosInstance } from '@dsys/paxos';
import type { CasRegisterOptions, MultiPaxosNodeOptions, PaxosNodeOptions } from '@dsys/paxos/driver';
import { keepLeaseSettings, LOG_NODE, LOG_TUNING, RELATED_LOG_TUNING } from '@dsys/scenario-kit/log-tables';
import { type ClusterShape, DRIVER_OPTIONS, keep, type OptionSpace, SUPPLIED } from '@dsys/scenario-kit/option-table';

type Quorums = NonNullable<PaxosInstance['quorums']>;

/** Returns flexible quorums that the core can form alone. */
function quorumsOf({ founders, core }: ClusterShape): [Quorums, Quorums] {
  const large = { kind: 'counted', members: founders, needed: core.length } as const;
  const small = { ...large, needed: founders.length - core.length + 1 };
  return [
    { phase1: large, phase2: small },
    { phase1: small, phase2: large },
  ];
}

export const PAXOS_NODE: OptionSpace<PaxosNodeOptions> = {
  table: (cluster) => ({
    ...DRIVER_OPTIONS,
    name: SUPPLIED,
    acceptors: SUPPLIED,
    incarnation: SUPPLIED,
    seed: SUPPLIED,
    proposers: { exempt: 'The scenario itself chooses between one proposer and all.' },
    learners: [cluster.founders, cluster.core.slice(0, 1)],
    quorums: quorumsOf(cluster),
    fast: [true, false],
    retryMs: [
      { min: 20, max: 10_000 },
      { min: 1_000, max: 30_000 },
    ],
    learnIntervalMs: [100, 4_000],
    valueBytes: [1_024, 16 << 20],
  }),
  together: () => [],
  afterRestart: (first, next) => keep(first, next, 'learners', 'quorums', 'fast'),
};

export const MULTI_PAXOS_TUNING: OptionSpace<MultiPaxosOptions> = {
  table: () => ({
    ...LOG_TUNING,
    maxUnchosenBytes: [4_096, 1 << 20],
    reconfigurationDelaySlots: [1, 10, 100],
  }),
  together: () => RELATED_LOG_TUNING,
  afterRestart: keepLeaseSettings,
};

export const MULTI_PAXOS_NODE: OptionSpace<MultiPaxosNodeOptions> = {
  table: (cluster) => ({ ...LOG_NODE, ...MULTI_PAXOS_TUNING.table(cluster), quorums: quorumsOf(cluster) }),
  together: MULTI_PAXOS_TUNING.together,
  afterRestart: (first, next) => keep(first, keepLeaseSettings(first, next), 'quorums'),
};

export const CAS_REGISTER: OptionSpace<CasRegisterOptions> = {
  table: () => ({
    ...DRIVER_OPTIONS,
    cluster: SUPPLIED,
    members: SUPPLIED,
    incarnation: SUPPLIED,
    seed: SUPPLIED,
    changes: [{}],
    ballotTimeoutMs: [100, 250, 2_000],
    retryMs: [
      { min: 2, max: 500 },
      { min: 100, max: 5_000 },
    ],
    requestTimeoutMs: [8_000, 30_000],
    tombstoneGcIntervalMs: [500, 60_000],
    valueBytes: [1_024, 16 << 20],
    maxKeys: [100, 10_000],
    maxTombstones: [100, 10_000],
    maxPendingRequests: [16, 1_000],
    batchBytes: [512, 4_096, 1 << 20],
    maxObsoleteRecords: [16, 100_000],
    maxObsoleteBytes: [4_096, 1 << 20],
  }),
  // Most flushes outlast several such ballots.
  together: () => [{ ballotTimeoutMs: 100 }, { maxObsoleteRecords: 16, batchBytes: 512 }],
  afterRestart: (_first, next) => next,
};
