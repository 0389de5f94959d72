/** The store's own health warnings. */
import type { HealthIssue } from '@dsys/core/service';
import type { StoreStatus } from '../local-backend.ts';

const NEARLY_FULL = 0.8;

/** @param isManual - Whether compaction is manual. Otherwise the history yields its space to new keys. */
export function quotaWarnings(status: StoreStatus, isManual: boolean): HealthIssue[] {
  const { usedBytes, historyBytes, quotaBytes, revision, isFull } = status;
  const usage = `${size(usedBytes)} of ${size(quotaBytes)}`;
  const compact =
    isManual && historyBytes > 0 ? `Compact revision ${revision} to free ${size(historyBytes)}, delete` : 'Delete';
  const remedy = `${compact} keys, or raise quotaBytes on all members.`;
  if (isFull) {
    return [
      { code: 'quota-exceeded', detail: `The store is full (${usage}), and refuses puts and new leases. ${remedy}` },
    ];
  }
  if (usedBytes - (isManual ? 0 : historyBytes) < NEARLY_FULL * quotaBytes) return [];
  return [{ code: 'quota-nearly-reached', detail: `The store is nearly full (${usage}). ${remedy}` }];
}

function size(bytes: number): string {
  if (bytes < 2 ** 20) return `${(bytes / 2 ** 10).toFixed(1)} KiB`;
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
