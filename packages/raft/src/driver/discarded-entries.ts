/**
 * Logs the entries that a follower discards (Raft §5.3). Normally they never committed. If members were started from old
 * copies of their disks, they may be acknowledged writes, and this line is the only trace of the loss.
 */
import type { Driver } from '@dsys/core/driver';
import type { RaftCore } from '../core.ts';
import { lastSaved } from '../storage/durability.ts';
import type { RaftTypes } from '../types.ts';

export function logDiscardedEntries(driver: Driver<RaftTypes>): void {
  const { state } = driver.core as RaftCore;
  // Both are from before the current step.
  let { commitIndex } = state;
  let { writtenIndex } = lastSaved(state);
  let lastTruncation = '';

  driver.onStep(({ outputs }) => {
    const { leader, term } = state;

    // A snapshot that is newer than all committed entries comes from the leader. It may or may not contain the others.
    const coveredIndex = Math.min(writtenIndex, state.log.baseIndex);
    if (coveredIndex > commitIndex) {
      const fields = { first: commitIndex + 1, last: coveredIndex, leader, term };
      driver.log(
        'info',
        "discarded log entries that were not known to be committed, for the leader's snapshot",
        fields,
      );
    }

    for (const output of outputs) {
      if (output.type !== 'persist') continue;
      for (const write of output.writes) {
        // A full disk makes the core repeat its write.
        if (write.type !== 'truncate' || lastTruncation === `${term} ${write.fromIndex}`) continue;
        lastTruncation = `${term} ${write.fromIndex}`;
        const fields = { first: write.fromIndex, last: writtenIndex, leader, term };
        driver.log('warn', "discarded log entries that conflict with the leader's", fields);
      }
    }

    commitIndex = state.commitIndex;
    writtenIndex = lastSaved(state).writtenIndex;
  });
}
