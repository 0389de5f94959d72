/**
 * The leader's half of a repair (see `corruption-recovery.ts`). A member in doubt is fed like any other, from the end of its present
 * log. Its match index goes back, which no answer of a sound member can do (R16). It counts for nothing
 * (`countedMatch`, `ackedRound`), and is told of an entry that was appended after it asked.
 */
import type { NodeId } from '@dsys/transport';
import { appendNoop } from './leader.js';
import type { InDoubt } from './message.js';
import { becomeDoubtful, noteHeard, type Progress } from './progress.js';
import { onAppendResult, replicate } from './replication.js';
import { send } from './send.js';
import type { Outputs, RaftState } from './state.js';

export function onInDoubt(
  s: RaftState,
  from: NodeId,
  progress: Progress,
  message: InDoubt,
  now: number,
  out: Outputs,
): void {
  const { boot, result } = message;
  // The message is from before the member was whole, or before it was started again.
  if (boot <= progress.soundBoot || (progress.doubt !== null && boot < progress.doubt.boot)) return;
  noteHeard(progress, 0, now);
  if (progress.doubt?.boot !== boot) beginAnew(s, progress, message, now, out);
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

/** Forgets everything that the member has acknowledged. The leader appends one entry for each start in doubt. */
function beginAnew(s: RaftState, progress: Progress, { boot, result }: InDoubt, now: number, out: Outputs): void {
  appendNoop(s, now, out);
  const { lastIndex } = s.log;
  const nextIndex = result.matched ? result.matchIndex + 1 : result.rejectedIndex + 1;
  becomeDoubtful(progress, { boot, index: lastIndex }, Math.max(1, Math.min(nextIndex, lastIndex)));
}
