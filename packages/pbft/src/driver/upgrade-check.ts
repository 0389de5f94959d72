/** Queries the peers' support for reconfiguration. */
import { type CallOptions, systemClock } from '@dsys/core/driver';
import type { PbftCore } from '../core.js';
import type { ReconfigureResult } from '../reconfiguration/types.js';
import { isQuorumUpgraded } from '../reconfiguration/upgrade-check.js';
import type { BackupParts } from './backup.js';

/**
 * Waits for up to one view change timeout until a quorum has confirmed that it supports reconfiguration. Resolves with
 * null if it has, and otherwise with the outcome of the reconfiguration.
 */
export async function checkUpgraded(
  { driver, clock: given }: Pick<BackupParts, 'driver' | 'clock'>,
  { signal }: CallOptions,
): Promise<ReconfigureResult | null> {
  const { state } = driver.core as PbftCore;
  const { resendMs, viewChangeTimeoutMs } = state.settings;
  const clock = given ?? systemClock();
  try {
    for (let waitedMs = 0; !isQuorumUpgraded(state); waitedMs += resendMs) {
      if (signal?.aborted || driver.status().state !== 'running') return { outcome: 'unknown' };

      if (waitedMs >= viewChangeTimeoutMs) {
        const { ids, quorum } = state.cluster;
        const silent = ids.filter((_, i) => i !== state.replica && !state.upgradedPeers.includes(i));
        return {
          outcome: 'rejected',
          reason: `${quorum} replicas must support reconfiguration, but ${silent.join(', ')} did not confirm it; start them, or upgrade them (through release 0.11.10, or with all replicas stopped), and submit the approvals again`,
        };
      }

      driver.tell({ type: 'queryVersions' });
      await new Promise<void>((resolve) => clock.wakeAfter(resendMs, resolve));
    }
    return null;
  } finally {
    if (given === undefined) clock.close?.();
  }
}
