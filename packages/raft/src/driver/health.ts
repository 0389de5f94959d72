/** How a node is, for people and for probes. */
import type { DriverStatus, Health, HealthReason, HealthWarning } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { checkAddresses } from '../addresses.js';
import type { Configuration } from '../configuration.js';
import type { RaftCore } from '../core.js';
import type { Role } from '../types.js';
import type { Version } from '../version.js';

/** Figures as of now: the driver's, and Raft's own. */
export interface RaftStatus extends DriverStatus {
  readonly cluster: string;
  readonly incarnation: number;
  readonly role: Role;
  /** The leader of this term, as far as this node knows. */
  readonly leader: NodeId | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The last index of the log, and the last that is on this disk. */
  readonly lastIndex: number;
  readonly durableIndex: number;
  /** The last index in the newest snapshot, 0 for none. */
  readonly snapshotIndex: number;
  readonly members: Configuration;
  /**
   * On a leader: how far each other member is known to have come, and how long ago it last answered. Empty on other
   * nodes.
   */
  readonly followers: readonly { readonly id: NodeId; readonly matchIndex: number; readonly silentMs: number }[];
  /** Durable records are lost: until a leader has made it whole, the node votes for nobody and counts for nothing. */
  readonly isInDoubt: boolean;
  /**
   * The spoken version, and the highest that all must be able to read. Older software may be started where it knows
   * both.
   */
  readonly version: Version;
  /** Tells the cluster from another one of its name. Null until this node knows it, and where the first release has always led. */
  readonly clusterUid: number | null;
  /** @deprecated Use `clusterUid`. */
  readonly clusterNumber: number | null;
}

/** A reason of the driver, or that nobody is known to lead, or that the leader can’t be followed by this release. */
export interface RaftHealthReason {
  readonly code: HealthReason['code'] | 'no-leader' | 'older-release' | 'other-cluster' | 'not-committing';
  readonly detail: string;
}

/** A warning of the driver, or that some members can't be reached from other machines. */
export interface RaftHealthWarning {
  readonly code: HealthWarning['code'] | 'addresses';
  readonly detail: string;
}

/**
 * For the probes of an orchestrator. A node that knows no leader, or lacks entries that the others count on, is live
 * and not ready.
 */
export interface RaftHealth extends Omit<Health, 'reasons' | 'warnings'> {
  readonly reasons: readonly RaftHealthReason[];
  readonly warnings: readonly RaftHealthWarning[];
}

/** A node that runs always has a deadline. */
const nowOf = ({ timeoutInMs }: DriverStatus, core: RaftCore): number => (core.deadline() ?? 0) - (timeoutInMs ?? 0);

/** The status of a node under a driver, for `RaftNode.status`. */
export function statusOf(driver: DriverStatus, core: RaftCore): RaftStatus {
  const s = core.state;
  const isRunning = driver.state === 'running';
  const now = nowOf(driver, core);
  const clusterUid = s.settledNumber === 0 ? null : s.settledNumber;
  return {
    ...driver,
    cluster: s.identity.cluster,
    incarnation: s.identity.incarnation,
    role: isRunning ? s.role : 'follower',
    leader: isRunning ? s.leader : null,
    term: s.term,
    commitIndex: s.commitIndex,
    appliedIndex: s.appliedIndex,
    lastIndex: s.log.lastIndex,
    durableIndex: s.durable.lastIndex,
    snapshotIndex: s.snapshot?.index ?? 0,
    members: s.configuration,
    followers:
      isRunning && s.role === 'leader'
        ? Array.from(s.progress, ([id, { matchIndex, heardAt }]) => ({ id, matchIndex, silentMs: now - heardAt }))
        : [],
    isInDoubt: s.doubt !== null,
    version: { spoken: s.version.spoken, readable: s.version.readable },
    clusterUid,
    clusterNumber: clusterUid,
  };
}

/**
 * The driver's health, with Raft's own reasons: no leader is known, it can't be followed, or this node lacks entries.
 */
export function withLeader(health: Health, driver: DriverStatus, core: RaftCore): RaftHealth {
  if (!health.live) return health;
  const known = health.reasons.map(({ code }): string => code);
  const reasons = [
    ...health.reasons,
    ...reasonsOf(core.state, nowOf(driver, core)).filter(({ code }) => !known.includes(code)),
  ];
  const { voters, learners } = core.state.configuration;
  const problem = checkAddresses([...voters, ...learners]);
  const warnings =
    problem === null ? health.warnings : [...health.warnings, { code: 'addresses', detail: problem } as const];
  return { live: true, ready: reasons.length === 0, reasons, warnings };
}

/** A leader that commits nothing for so many election timeouts is of no use, though it is heard. */
const STUCK_TIMEOUTS = 4;

/** A leader of another cluster that was silent for so many election timeouts is no trouble any more. */
const STRANGER_TIMEOUTS = 10;

function strangerDetail(
  s: RaftCore['state'],
  { id, clusterNumber }: NonNullable<RaftCore['state']['stranger']>,
): string {
  const { cluster } = s.identity;
  const other = clusterNumber === 0 ? '' : `, number ${clusterNumber}`;
  return `${id} leads another cluster called ${cluster}${other}, and this node belongs to number ${s.version.clusterNumber}: ${cluster} was begun twice, and the data differ. Keep one of the two; stop the nodes of the other, and let them join on empty disks`;
}

function reasonsOf(s: RaftCore['state'], now: number): RaftHealthReason[] {
  const reasons: RaftHealthReason[] = [];
  const add = (code: RaftHealthReason['code'], detail: string) => reasons.push({ code, detail });
  if (s.leader === null) add('no-leader', 'no leader is known: an election is under way, or no majority is reached');
  else if (s.missedVersion !== 0)
    add(
      'older-release',
      `the cluster has agreed on version ${s.missedVersion}, which this release does not read: start a newer one`,
    );
  const { max } = s.settings.electionTimeoutMs;
  if (s.role === 'leader' && s.stuckSince !== null && now - s.stuckSince >= STUCK_TIMEOUTS * max)
    add(
      'not-committing',
      `this node leads, and has committed nothing for ${Math.round((now - s.stuckSince) / 1000)} s though entries wait: a majority does not take them. Look at the disks and the largest frames of the others`,
    );
  const { stranger } = s;
  if (stranger !== null && now - stranger.at < STRANGER_TIMEOUTS * s.settings.electionTimeoutMs.max)
    add('other-cluster', strangerDetail(s, stranger));
  // The disk is sound again with the first write, the node only when it has the entries that the others count on.
  if (s.doubt !== null) add('log-damaged', 'its disk was damaged, and the leader is making it whole');
  const isReceiving = s.receiving !== null && s.receiving.point.index > s.commitIndex;
  if (isReceiving || s.appliedIndex < (s.snapshot?.index ?? 0))
    add('lagging', 'a snapshot is on its way to the state machine, which answers nothing before it is there');
  return reasons;
}
