/** When a member takes snapshots: staggered as its log grows, and on request. `closing-snapshot.ts` has the last one. */

import type { NodeId } from '@dsys/transport';
import { defaultSnapshotAfterEntries } from '../../driver/configuration/log-budget.ts';
import type { Clock } from '../../driver/time/clock.ts';
import type { CommandRunner } from '../../replicated/command-runner.ts';
import { NotApplied } from '../../replicated/errors.ts';
import { type Deadline, interruptionOf, pause } from '../deadline.ts';
import type { Settings } from '../options.ts';
import type { ServiceNode } from '../protocol.ts';

/** The parts of a member that a requested snapshot uses. */
export interface SnapshotContext {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'log'>;
  readonly node: Pick<ServiceNode, 'health' | 'logView' | 'on' | 'takeSnapshot'>;
  readonly runner: Pick<CommandRunner, 'serializer'> | null;
}

/** The default `snapshotAfterBytes` of both protocols. */
const DEFAULT_AFTER_BYTES = 64 * 2 ** 20;
/** A lower `snapshotAfterBytes` is used exactly. It triggers only snapshots that are too small to delay calls. */
const MIN_STAGGERED_BYTES = 2 ** 20;
const STAGGER_SHARE = 0.2;

const POLL_MS = 10;

interface Thresholds {
  readonly snapshotAfterBytes?: number | null;
  readonly snapshotAfterEntries?: number;
  readonly snapshotAfterPercent?: number;
}

/**
 * Lowers the node's snapshot thresholds by a share that differs for each member. With equal thresholds, all members
 * would take a snapshot at the same entry. Invalid values are left for the node to reject.
 */
export function staggeredThresholds({ id, members, nodeOptions }: Settings, clock: Clock): Thresholds {
  const {
    snapshotAfterBytes: bytes = DEFAULT_AFTER_BYTES,
    snapshotAfterEntries: entries = defaultSnapshotAfterEntries(clock),
    snapshotAfterPercent: percent = 100,
  } = nodeOptions as Thresholds;
  if (![bytes, entries, percent].every(Number.isInteger) || percent > 100) return {};

  const factor = 1 - (STAGGER_SHARE * members.findIndex((member) => member.id === id)) / members.length;
  return {
    snapshotAfterBytes: bytes! < MIN_STAGGERED_BYTES ? bytes : Math.round(bytes! * factor),
    snapshotAfterEntries: Math.round(entries * factor),
    snapshotAfterPercent: Math.round(percent * factor),
  };
}

/**
 * Resolves once a restart would begin from a snapshot with everything that this member has applied so far. The node's
 * `snapshot` event comes earlier, before the log record that names the snapshot is durable.
 *
 * @returns The snapshot's log index.
 * @throws NotApplied if the snapshot fails, at the deadline, or if the node stops.
 */
export async function durableSnapshot({ node, clock, runner }: SnapshotContext, deadline: Deadline): Promise<number> {
  if (node.logView === undefined || node.takeSnapshot === undefined) {
    throw new NotApplied('rejected', 'This protocol cannot take a snapshot on request.');
  }

  const { applyingIndex } = node.logView();
  let hasFailed = false;
  const unsubscribe = node.on('snapshot', (event) => {
    if ((event as { readonly what: string }).what === 'failed') hasFailed = true;
  });

  try {
    for (;;) {
      const { durable, snapshot } = node.logView();
      if (durable.snapshotIndex >= applyingIndex) return durable.snapshotIndex;
      if (hasFailed) throw snapshotFailed(runner?.serializer.error ?? 'Check that the disk is not full or failing.');
      const reason = node.health().live ? interruptionOf(clock, deadline) : 'closed';
      if (reason !== null) throw new NotApplied(reason, INTERRUPTIONS[reason]);
      // The node ignores the request while it takes a snapshot, which may be an older one.
      if ((snapshot?.index ?? 0) < applyingIndex) node.takeSnapshot();
      await pause(clock, POLL_MS, deadline.signal);
    }
  } finally {
    unsubscribe();
  }
}

const snapshotFailed = (detail: string): NotApplied =>
  new NotApplied('rejected', `The snapshot could not be written. ${detail}`);

const INTERRUPTIONS = {
  timeout: 'The snapshot did not finish in time. The state is large, or the disk is slow.',
  aborted: 'The wait for the snapshot was aborted.',
  closed: 'The member stopped before the snapshot was finished.',
} as const;
