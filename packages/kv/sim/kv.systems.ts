/**
 * Simulates the life cycle of a store. Clients read and write a few keys, while the members run the workloads. Small
 * limits make snapshots, compactions and a full store common.
 */
import { keyValue, linearizable } from '@dsys/check';
import { recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { type Application, commonEpisodes, lifeCycleSystem, NODE_OPTIONS } from '@dsys/scenario-kit/life-cycle';
import type { SystemModule } from '@dsys/sim';
import { openBackupFile } from '../src/driver/backup/backup-file.ts';
import type { KvMember } from '../src/driver/kv-member.ts';
import { KvError } from '../src/errors.ts';
import { openKvIn } from '../src/testing/index.ts';
import { group } from './distribute/group.ts';
import { DRIFT_PPM } from './drift.ts';
import { expiringKeys } from './expiring-keys.ts';
import { jobs } from './jobs.ts';
import { abandonedLeases, shortLeaderships } from './lease-bounds.ts';
import { renewals } from './leases.ts';
import { locks } from './locks.ts';
import { type Op, operations } from './operations.ts';
import { withPeerLoss } from './peer-loss.ts';
import { bursts } from './recipes/bursts.ts';
import { clients, recipeWorkloads } from './recipes/clients.ts';
import { hashes, watches } from './watches.ts';

/** The member whose quota the workloads can fill. */
const SMALL_MEMBER = 'n1';

const applicationOf = (hasBoundedDrift: boolean): Application<KvMember, never, Op> => ({
  open: (env, { name, members }) =>
    openKvIn(
      { ...env, transport: withPeerLoss(env) },
      {
        name,
        members,
        timeoutMs: 1_000,
        maxQueuedBytes: 65_536,
        // The members' quotas differ, which must not make them diverge.
        quotaBytes: env.id === SMALL_MEMBER ? 4_000 : 20_000,
        history: { maxAgeMs: 4_000, maxBytes: 3_000 },
        watch: { maxQueueBytes: 400, stallTimeoutMs: 1_000 },
        nodeOptions: NODE_OPTIONS,
      },
    ),
  backUp: (kv) => kv.backup(),
  async restore(storage, backup, { cluster, member }) {
    const { records, bytes } = await openBackupFile(backup);
    await restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster }, member }), bytes);
  },
  isRefusal: (error) => error instanceof KvError,
  operations,
  // A delete is a write that a full store accepts.
  probeCalls: (kv) => ({ read: () => kv.get('probe'), write: () => kv.delete('probe', { timeoutMs: 10_000 }) }),
  isExpectedWarning: (id, code) => code === 'quota-exceeded' && id === SMALL_MEMBER,
  workloads: [
    watches,
    hashes,
    locks(hasBoundedDrift),
    jobs,
    ...(hasBoundedDrift ? [renewals, abandonedLeases, expiringKeys, bursts] : []),
  ],
  episodes: [...commonEpisodes<KvMember, never>(), ...(hasBoundedDrift ? [shortLeaderships] : [])],
});

const moduleOf = (
  name: string,
  hasBoundedDrift: boolean,
  changes: Partial<Application<KvMember, never, Op>> = {},
): SystemModule =>
  lifeCycleSystem(
    name,
    { ...applicationOf(hasBoundedDrift), ...changes },
    {
      judge: (history) => linearizable(history, keyValue),
      tolerated: { clocks: !hasBoundedDrift, driftPpm: DRIFT_PPM },
    },
  );

export const systems: Readonly<Record<string, SystemModule>> = {
  /** Clocks drift by up to 1 %, which is within the bound that the holders assume. */
  kv: moduleOf('kv', true),
  /** Clocks drift by up to 20 % and jump, so leases end early and only fencing tokens protect a resource. */
  'kv-clock-jumps': moduleOf('kv-clock-jumps', false),
  /** Like `kv`, with the other recipes as workloads. */
  'kv-recipes': moduleOf('kv-recipes', true, { workloads: recipeWorkloads }),
  /** The same workloads on clients of one member, with faults in their connections. */
  'kv-clients': clients,
  /** Clients that share items with `distribute`, and that crash, pause and get cut off. */
  'kv-distribute': group,
};
