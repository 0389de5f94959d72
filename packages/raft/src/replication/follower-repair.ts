/**
 * The leader's side of corruption recovery (see `corruption-recovery.ts`). The leader replicates to a recovering member
 * as usual, from the end of its remaining log, but resets its match index. The member counts toward no quorum
 * (`countedMatch`, `ackedRound`) until it has the repair point, an entry that the leader appends after the member's
 * request.
 */
import type { NodeId } from '@dsys/transport';
import { appendNoop } from '../election/leader.ts';
import type { InDoubt } from '../message.ts';
import { send } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';
import { markRecovering, type Progress, recordResponse } from './progress.ts';
import { onAppendResult, replicate } from './replication.ts';

/** Handles the AppendEntries response of a recovering member, and sends it the repair point. */
export function onRecoveringResult(
  s: RaftState,
  from: NodeId,
  progress: Progress,
  message: InDoubt,
  now: number,
  out: Outputs,
): void {
  const { boot, result } = message;
  // Ignore a message that was sent before the member was repaired or restarted.
  if (boot <= progress.soundBoot || (progress.doubt !== null && boot < progress.doubt.boot)) return;

  recordResponse(progress, 0, now);
  if (progress.doubt?.boot !== boot) startRepair(s, progress, message, now, out);
  const { term } = s;
  const { incarnation } = s.identity;
  send(out, from, {
    type: 'doubtResult',
    term,
    incarnation,
    asker: message.incarnation,
    boot,
    index: progress.doubt!.index,
  });

  onAppendResult(s, from, progress, result, now, out);
  replicate(s, now, out);
}

/**
 * Discards everything that the member has acknowledged, and appends a repair point. This happens once per boot of the
 * member.
 */
function startRepair(s: RaftState, progress: Progress, { boot, result }: InDoubt, now: number, out: Outputs): void {
  appendNoop(s, now, out);
  const { lastIndex } = s.log;
  const nextIndex = result.matched ? result.matchIndex + 1 : result.rejectedIndex + 1;
  markRecovering(progress, { boot, index: lastIndex }, Math.max(1, Math.min(nextIndex, lastIndex)));
}
