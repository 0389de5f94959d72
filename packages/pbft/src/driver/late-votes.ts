/**
 * Skips the verification of votes that a replica no longer needs. A certificate takes a quorum of votes, but all
 * replicas send theirs, so about a third are surplus.
 *
 * The votes for a slot arrive together, before any of them is verified. A vote that would be surplus if the earlier
 * ones are valid therefore waits for their verdicts. It is dropped only if the core then has the certificate, so
 * invalid votes cannot displace a valid one.
 */
import { primaryOf } from '../cluster.ts';
import type { Vote } from '../message.ts';
import type { PbftState } from '../state.ts';

type Phase = 'prepare' | 'commit';
type Opened = Uint8Array | null;

/** The parts of a replica that the filter uses. */
export interface LateVoteParts {
  readonly state: () => Readonly<PbftState>;
  /** Resolves after the core has processed the frames that are already verified. */
  readonly nextTurn: () => Promise<void>;
}

/** Decides which PREPAREs and COMMITs are verified. */
export class LateVotes {
  private readonly parts: LateVoteParts;
  /** The verifications in progress, by phase, view, slot and digest. */
  private readonly pending = new Map<string, Set<Promise<unknown>>>();

  constructor(parts: LateVoteParts) {
    this.parts = parts;
  }

  /** Returns the result of `verify`, or `skipped` if the vote is not needed. */
  open(phase: Phase, vote: Vote, verify: () => Opened | Promise<Opened>, skipped: Opened): Opened | Promise<Opened> {
    const { state, nextTurn } = this.parts;
    if (isLate(state(), phase, vote)) return skipped;

    const key = `${phase} ${vote.view} ${vote.sequence} ${vote.digest}`;
    const pending = this.pending.get(key) ?? new Set();
    if (pending.size >= missingVotes(state(), phase, vote)) {
      return Promise.allSettled(pending)
        .then(nextTurn)
        .then(() => (isLate(state(), phase, vote) ? skipped : verify()));
    }

    const opened = verify();
    if (!(opened instanceof Promise)) return opened;

    this.pending.set(key, pending.add(opened));

    const settle = () => {
      pending.delete(opened);
      if (pending.size === 0) this.pending.delete(key);
    };

    opened.then(settle, settle);
    return opened;
  }
}

const agrees = (a: Pick<Vote, 'view' | 'digest'> | null | undefined, b: Vote): boolean =>
  a?.view === b.view && a.digest === b.digest;

/**
 * Whether the core has the certificate that the vote would be part of. A vote that may prove an equivocation is never
 * late.
 */
function isLate(s: Readonly<PbftState>, phase: Phase, vote: Vote): boolean {
  const slot = s.slots.get(vote.sequence);
  if (slot === undefined || !agrees(phase === 'prepare' ? slot.prepared : slot.decided, vote)) return false;
  const earlier = slot[`${phase}s`][vote.replica];
  return earlier === null || agrees(earlier, vote);
}

/** Number of votes like this one that the core still needs from its peers, assuming that it casts its own. */
function missingVotes(s: Readonly<PbftState>, phase: Phase, vote: Vote): number {
  const votes = s.slots.get(vote.sequence)?.[`${phase}s`] ?? [];
  const received = votes.filter((each, replica) => replica !== s.replica && agrees(each, vote)).length;
  const prePrepares = phase === 'prepare' && primaryOf(s.cluster, vote.view) !== s.replica ? 1 : 0;
  return s.cluster.quorum - 1 - prePrepares - received;
}
