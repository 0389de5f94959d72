import type { TransportWarning } from '@dsys/transport';
import type { StorageStatus } from '@dsys/wal';
import type { CheckedLimits } from '../configuration/limits.ts';
import type { Lag } from '../requests/admission.ts';
import type { HealthIssueCode } from './health-codes.ts';

/** A stable code for the reason why a node is not ready or not live. */
export type HealthCode =
  | 'closed'
  /** The node has failed, or is about to because its storage has failed. */
  | 'failed'
  /**
   * `disk-slow`: a flush has reached `slowFlushMs`. `disk-hangs`: it has reached `hungFlushMs`, and the node is not
   * live.
   */
  | 'disk-slow'
  | 'disk-hangs'
  /** The disk has space only for essential records. */
  | 'disk-full'
  /** The data directory was deleted, moved or replaced. The node stays live, because its memory may be the last copy. */
  | 'directory-missing'
  /** A flush has waited `slowFlushMs` for a free file descriptor. */
  | 'out-of-descriptors'
  /** The log is corrupt, and the node has not yet recovered the lost records from its peers. */
  | 'log-damaged'
  /** The state machine is behind by more than the limits allow. */
  | 'lagging'
  /** The pending requests have reached their limit. */
  | 'overloaded'
  /** The transport was closed while the node was running. */
  | 'transport-closed';

/** One reason why a node is not ready or not live. */
export interface HealthReason {
  /** A stable code for programs. */
  readonly code: HealthCode;
  /** A human-readable description. */
  readonly detail: string;
}

/** A problem that needs operator attention. It does not affect readiness. */
export interface HealthWarning {
  /**
   * The kind of the transport warning, `disk-slow` if recent flushes average `warnFlushMs` or more,
   * `out-of-descriptors` if the log waits for a file descriptor, `shared-volume` if the log is on a network or FUSE
   * file system, or `stale-peers` if the node may have missed a membership change. The quorum store also reports
   * `node-down`, `under-replicated`, `quota` and `peer-too-old`, and PBFT reports `equivocation`.
   */
  readonly code:
    | TransportWarning['kind']
    | 'disk-slow'
    | 'shared-volume'
    | 'out-of-descriptors'
    | 'stale-peers'
    | 'node-down'
    | 'under-replicated'
    | 'quota'
    | 'peer-too-old'
    | 'equivocation';
  /** A human-readable description. */
  readonly detail: string;
}

/** A problem that `health()` reports. */
export interface HealthIssue {
  /** A stable identifier. The guide "Health codes" has the cause and remedy of each. */
  readonly code: HealthIssueCode;
  /** A description for operators. */
  readonly detail: string;
}

/** Liveness and readiness of a member. */
export interface ServiceHealth {
  /** False when only a restart helps. */
  readonly live: boolean;
  /** False when requests should go to another member. */
  readonly ready: boolean;
  /** The reasons why the member is not ready. */
  readonly reasons: readonly HealthIssue[];
  /** Problems that need an operator but do not affect readiness. */
  readonly warnings: readonly HealthIssue[];
}

/**
 * The result of a health check, for liveness and readiness probes. A protocol may add fields, such as whether a leader
 * is known.
 */
export interface Health {
  /** False when only a restart helps. */
  readonly live: boolean;
  /** False when requests should go to another node for now. */
  readonly ready: boolean;
  /** The reasons why the node is not ready. Empty if it is ready. */
  readonly reasons: readonly HealthReason[];
  /**
   * Problems that need operator attention, such as an unreachable peer, a slow disk or an expiring certificate.
   */
  readonly warnings: readonly HealthWarning[];
}

/** The measurements from which a node's health is derived. */
export interface HealthInputs {
  readonly state: 'running' | 'closing' | 'closed' | 'failed';
  readonly failure: string | null;
  /** The reason why the node is suspended, or null. */
  readonly suspension: string | null;
  readonly storage: Pick<StorageStatus, 'full' | 'state' | 'sharesThreadPool' | 'sharedVolume' | 'outOfDescriptors'>;
  readonly flushingMs: number;
  readonly averageFlushMs: number;
  readonly lag: Lag;
  readonly isLagging: boolean;
  readonly isOverloaded: boolean;
  readonly isTransportClosed: boolean;
  readonly warnings: readonly TransportWarning[];
  readonly limits: CheckedLimits;
}

const FATAL: readonly HealthCode[] = ['closed', 'failed', 'disk-hangs', 'transport-closed'];

export function healthOf(vitals: HealthInputs): Health {
  const { state, failure, storage, flushingMs, lag, limits } = vitals;
  const reasons: HealthReason[] = [];
  const add = (code: HealthCode, detail: string) => reasons.push({ code, detail });
  if (state === 'failed') {
    add('failed', failure ?? '');
  } else if (state !== 'running') {
    add('closed', `the node is ${state}`);
  }
  // Storage can fail between two flushes. The next flush will stop the node.
  else if (storage.state === 'failed') {
    add('failed', 'the storage has failed permanently');
  }

  // In the first two cases, a flush waits although the disk works, so a restart is no remedy.
  if (vitals.suspension) {
    add('directory-missing', vitals.suspension);
  } else if (storage.outOfDescriptors && flushingMs >= limits.slowFlushMs) {
    add('out-of-descriptors', OUT_OF_DESCRIPTORS);
  } else if (flushingMs >= limits.hungFlushMs) {
    add('disk-hangs', pendingFlushDetail(vitals));
  } else if (flushingMs >= limits.slowFlushMs) {
    add('disk-slow', pendingFlushDetail(vitals));
  }

  if (storage.full) add('disk-full', 'the disk has space only for essential records');
  if (storage.state === 'damaged') {
    add('log-damaged', 'the log is corrupt; the lost records must be recovered from peers');
  }

  if (vitals.isLagging) add('lagging', `the state machine is ${lag.entries} entries, ${lag.bytes} bytes behind`);
  if (vitals.isOverloaded) add('overloaded', 'the limit on pending requests has been reached');
  if (vitals.isTransportClosed) add('transport-closed', 'the transport was closed while the node was running');

  return {
    live: !reasons.some(({ code }) => FATAL.includes(code)),
    ready: reasons.length === 0,
    reasons,
    warnings: warningsOf(vitals),
  };
}

function warningsOf(vitals: HealthInputs): HealthWarning[] {
  const { warnings, averageFlushMs, limits, storage } = vitals;
  const all = warnings.map(({ kind, detail }): HealthWarning => ({ code: kind, detail }));
  if (averageFlushMs >= limits.warnFlushMs) all.push({ code: 'disk-slow', detail: slowFlushesDetail(vitals) });
  if (storage.outOfDescriptors) all.push({ code: 'out-of-descriptors', detail: OUT_OF_DESCRIPTORS });
  if (storage.sharedVolume !== undefined) {
    all.push({
      code: 'shared-volume',
      detail: `the log is on a shared volume (${storage.sharedVolume}). ${SHARED_VOLUME}`,
    });
  }
  return all;
}

const OUT_OF_DESCRIPTORS =
  'the log is waiting for a free file descriptor, and resumes once there is one. Open fewer files and connections, or raise the limit (ulimit -n)';

const SHARED_VOLUME =
  'If a second machine opens it while this one is paused, writes can be lost. Stop the node, move its directory to a local disk or a block volume, and start it there';

const SHARED_POOL =
  "The log has no I/O thread, and shares the runtime's thread pool with the application's crypto, zlib, DNS and file calls. If the disk is not busy, make fewer such calls at once or raise UV_THREADPOOL_SIZE";

function pendingFlushDetail({ flushingMs, storage }: HealthInputs): string {
  const symptom = `a flush has taken ${Math.round(flushingMs)} ms so far`;
  return storage.sharesThreadPool ? `${symptom}. ${SHARED_POOL}` : symptom;
}

function slowFlushesDetail({ averageFlushMs, storage }: HealthInputs): string {
  const symptom = `recent flushes took ${Math.round(averageFlushMs)} ms on average, and every write waits for one`;
  if (storage.sharesThreadPool) return `${symptom}. ${SHARED_POOL}`;
  return `the disk is slow: ${symptom}. Move the log to a faster or less busy disk`;
}
