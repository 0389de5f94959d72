/**
 * Exponential backoff between campaigns, which ends duels between candidates (Paxos Made Simple §2.4).
 *
 * Every campaign defeats the ballots before it. A voter with a fast disk that cannot win, or cannot write once it has
 * won, would therefore defeat every ballot that waits for a slow disk. It cannot tell why it fails, so the rule needs no
 * cause: a node that campaigns again, although no slot was chosen since its last campaign, pauses before the next one.
 *
 * The first two campaigns are never delayed. The backoff ends when a slot is chosen, and expires in an idle cluster. It
 * is not stored, so that a restarted cluster elects a leader at once. Safety does not depend on it.
 */
import { below } from '@dsys/core';
import type { LogState } from '../state.ts';

/**
 * The backoff that follows a node's latest campaign.
 *
 * @internal
 */
export interface CampaignBackoff {
  /** The chosen index at that campaign. The backoff applies only while it stays the same. */
  readonly chosenIndex: number;
  /** The pause without its jitter, in ms. */
  readonly baseMs: number;
  /** The earliest time of the next campaign. */
  readonly until: number;
}

/**
 * The longest pause without its jitter. It covers an election and a first commit on disks that flush in 1.5 s.
 * It is not a multiple of the election timeout, because the slow disks decide how long those take.
 */
const MAX_BACKOFF_MS = 10_000;

/** Returns the backoff, unless a slot has been chosen since, or the node has long had no reason to campaign. */
function currentBackoff({ campaignBackoff, chosenIndex }: LogState, now: number): CampaignBackoff | null {
  if (campaignBackoff?.chosenIndex !== chosenIndex) return null;
  return now < campaignBackoff.until + MAX_BACKOFF_MS ? campaignBackoff : null;
}

/** Returns whether this node must leave the election to the others for now. */
export const isBackingOff = (s: LogState, now: number): boolean => now < (currentBackoff(s, now)?.until ?? now);

/** Starts or doubles the backoff, at the start of a campaign. The jitter adds up to as much again. */
export function backOff(s: LogState, now: number): void {
  const { electionTimeoutMs } = s.settings;
  const last = currentBackoff(s, now);
  const baseMs = last === null ? 0 : Math.min(MAX_BACKOFF_MS, 2 * Math.max(last.baseMs, electionTimeoutMs.max));
  const jitterMs = baseMs === 0 ? 0 : below(s.random, baseMs + 1);
  s.campaignBackoff = { chosenIndex: s.chosenIndex, baseMs, until: now + baseMs + jitterMs };
}
