/** Logs the records that a replica drops because its limits are lower than those of its peers. */
import type { Driver } from '@dsys/core/driver';
import type { QuorumCore } from '../core.ts';
import { maxRecordValueBytes } from '../replication/record-limits.ts';
import type { QuorumTypes } from '../types.ts';

/** Minimum interval between two lines, because anti-entropy offers the same records again and again. */
const LINE_MS = 60_000;
const MESSAGE =
  "dropped a peer's record that is too large for this node; restart it with the other nodes' maxRecordBytes, maxAppendBytes and maxFrameBytes";

export function logOversizedRecords(driver: Driver<QuorumTypes>): void {
  const { state } = driver.core as QuorumCore;
  let known = state.lastOversized;
  let loggedAt = Number.NEGATIVE_INFINITY;
  let since = 0;

  driver.onStep(({ input, now }) => {
    if (state.lastOversized === known) return;
    known = state.lastOversized!;
    since++;
    if (now - loggedAt < LINE_MS) return;

    const from = input?.type === 'receive' ? input.from : null;
    driver.log('warn', MESSAGE, { from, valueBytes: known.valueBytes, maxBytes: maxRecordValueBytes(state), since });
    loggedAt = now;
    since = 0;
  });
}
