/**
 * Checkpoints on demand, for backups. An idle cluster never reaches its next checkpoint, so a replica can ask the
 * primary to fill the remaining slots with empty batches.
 */

import { EMPTY_BATCH, EMPTY_DIGEST } from '../authentication/digest.ts';
import { proposeBatch } from '../ordering/normal-case.ts';
import { canFillSlot, primaryIdOf } from '../ordering/requests.ts';
import { isPrimary, mayVote, type PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';

/** Minimum number of `resendMs` intervals between two paddings, so that a Byzantine replica cannot cause many. */
const PAUSE_INTERVALS = 32;

/** Requests a checkpoint that includes this slot. The request is not retried, and the primary may ignore it. */
export function requestCheckpoint(s: PbftState, sequence: number, now: number, out: Outputs): void {
  if (isPrimary(s)) {
    onRequestCheckpoint(s, sequence, now);
  } else {
    out.push({ type: 'send', to: primaryIdOf(s), message: { type: 'requestCheckpoint', sequence } });
  }
}

export function onRequestCheckpoint(s: PbftState, sequence: number, now: number): void {
  const { checkpointSlots } = s.cluster;
  const end = Math.ceil(sequence / checkpointSlots) * checkpointSlots;
  if (!isPrimary(s) || sequence >= s.nextSequence || end < s.nextSequence) return;
  if (s.padding !== null && now < s.padding.startedAt + PAUSE_INTERVALS * s.settings.resendMs) return;
  s.padding = { end, startedAt: now };
}

/** On the primary, proposes empty batches up to the requested checkpoint. */
export function padSlots(s: PbftState): void {
  if (s.padding === null || !isPrimary(s) || !mayVote(s)) return;
  while (s.nextSequence <= s.padding.end && canFillSlot(s)) proposeBatch(s, EMPTY_DIGEST, EMPTY_BATCH);
}
