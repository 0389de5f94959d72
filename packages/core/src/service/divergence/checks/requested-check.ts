/**
 * A state check on demand. It appends the same entry as a periodic check, and waits for the reports.
 *
 * Guarantee: it resolves only if a majority of the voters has reported this member's checksum, for a state that has every
 * command that completed before the call. The barrier applies all earlier checks, so any higher `checkIndex` follows those
 * commands, and this member's report of it is from this process. A later check may therefore replace the requested one.
 */
import { NotApplied } from '../../../replicated/errors.ts';
import { type Deadline, interruptionOf, pause } from '../../deadline.ts';
import type { Replica } from '../../member/replica.ts';
import { differ, tally } from '../majority.ts';
import { listReports } from '../remedies.ts';

export type RequestedCheckContext = Pick<
  Replica,
  'barrier' | 'clock' | 'id' | 'node' | 'registry' | 'runner' | 'system'
>;

const POLL_MS = 20;

export async function checkState(context: RequestedCheckContext, deadline: Deadline): Promise<{ index: number }> {
  const { id, clock, node, registry } = context;
  await context.barrier(deadline);
  const previousIndex = registry().checkIndex;
  await context.system({ type: 'check' }, deadline);

  // A disagreement does not end the wait, because a repair or a late report can still produce a majority.
  let disagreement: string | null = null;
  for (;;) {
    // A member that cannot serialize its state reports no checksum.
    const cause = context.runner?.serializer.error ?? disagreement;
    if (cause !== null && interruptionOf(clock, deadline) === 'timeout') throw new NotApplied('timeout', cause);

    await context.barrier(deadline, true); // Throws at the deadline, and once the member is excluded.
    const { checkIndex: index, checksums } = registry();
    const own = checksums.find((report) => report.id === id);
    const [agreed] = tally(registry(), node).majority;
    if (index > previousIndex && own !== undefined && agreed !== undefined) {
      if (own.checksum === agreed.checksum) return { index };
      const problem = `This member's state differs from the majority's at log index ${index}.`;
      throw new NotApplied('diverged', `${problem} Run the same code as the other members.`);
    }

    if (agreed === undefined && differ(checksums)) {
      disagreement = `No majority of the members agrees on the state at log index ${index} (${listReports(checksums)}). Start any member that is down, and follow the warning in health().`;
    }
    await pause(clock, POLL_MS, deadline.signal);
  }
}
