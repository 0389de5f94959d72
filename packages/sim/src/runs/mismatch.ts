/**
 * Compares a replay with its recording, so that another run never passes for the recorded one.
 * `docs/decisions/0172-saved-runs.md` has the reasons.
 */
import type { Violation } from '@dsys/core';
import { describeInvariant, JUDGED, RECOVERS, STALLED } from '../checking/violation.ts';
import { warn } from '../warn.ts';
import { currentRelease } from './release.ts';
import type { Performed, ReplayedIn } from './replay.ts';
import type { Replayable } from './run.ts';
import type { TraceEvent } from './trace.ts';

/** The first evidence that a replay is not the recorded run. */
export interface ReplayMismatch {
  /** Index in `actions` of the first action that no longer applies, or null if only the outcome or the effects differ. */
  readonly index: number | null;
  /** ID of that action, or null. */
  readonly action: string | null;
  /** A description of the difference. */
  readonly detail: string;
}

/** What a run stores besides its actions. */
type Recording = Omit<Replayable, 'actions' | 'options'>;

/** Invariants that only a simulation checks. */
const NOT_REPLAYED: ReadonlySet<string> = /* @__PURE__ */ new Set([RECOVERS, STALLED, JUDGED]);

/** Returns the result of a replay. Also warns if an upgrade may have changed the run, which is unexpected. */
export function compared<W>(caller: string, run: Recording, performed: Performed<W>): ReplayedIn<W> {
  const { world, violation, happened, skipped } = performed;
  const mismatch = mismatchOf(run, performed);
  const isVerified = mismatch === null && run.effectsDigest !== undefined;

  const release = otherReleaseOf(run);
  if (mismatch !== null && release !== null) {
    warn(
      `${caller}: the run was recorded with ${release}, and replays as another run: ${mismatch.detail}. To see the ` +
        'original, call traceOf on that release. If the run is a regression test, check that it still fails without ' +
        `its fix, and then set its \`release\` to '${currentRelease()}'.`,
    );
  } else if (run.version === 1 && release !== null && !isVerified) {
    warn(
      `${caller}: the run was recorded with ${release}, which stored no digest of its effects. Its actions apply, ` +
        'but the nodes may behave differently. To see the original, call traceOf on that release.',
    );
  }

  return { world, violation, happened, skipped, mismatch, isVerified };
}

function mismatchOf(
  run: Recording,
  { firstSkipped, violation, effectsDigest }: Performed<unknown>,
): ReplayMismatch | null {
  if (firstSkipped !== null) {
    const { index, action } = firstSkipped;
    return { index, action, detail: `actions[${index}] no longer applies: ${action}` };
  }

  if (isRecorded(run) && run.violation !== undefined) {
    const expected = NOT_REPLAYED.has(run.violation?.invariant ?? '') ? null : run.violation;
    if (expected?.invariant !== violation?.invariant) {
      const detail = `the recording violates ${nameOf(run.violation)}, and the replay ${nameOf(violation)}`;
      return { index: null, action: null, detail };
    }
  }

  if (run.effectsDigest !== undefined && run.effectsDigest !== effectsDigest) {
    const detail = 'the actions apply, but the frames, responses, events, writes or timers differ from the recording';
    return { index: null, action: null, detail };
  }

  return null;
}

const nameOf = (violation: Violation | null): string =>
  violation === null ? 'no invariant' : `"${describeInvariant(violation.invariant)}"`;

/** A run without a seed was written manually. */
const isRecorded = ({ seed = null }: Recording): boolean => seed !== null;

/** Names the release that recorded the run. Returns null if it is this one, or if the run was written manually. */
function otherReleaseOf(run: Recording): string | null {
  if (run.release !== undefined) return run.release === currentRelease() ? null : `release ${run.release}`;
  // A `SimulationResult` has a digest but no release.
  return isRecorded(run) && run.effectsDigest === undefined ? 'release 0.11 or earlier' : null;
}

/** Where in a trace the first action was skipped. */
export interface SkipMark {
  /** Number of events before it. */
  readonly position: number;
  /** Virtual time in microseconds. */
  readonly at: number;
}

/** Adds a `mismatch` event to a trace: where the first action was skipped, or else at the end, before any violation. */
export function withMismatch(
  events: TraceEvent[],
  { mismatch, world }: ReplayedIn<{ readonly now: number; readonly system: { readonly nodes: readonly string[] } }>,
  skip: SkipMark | undefined,
): TraceEvent[] {
  if (mismatch === null) return events;
  const end = events.at(-1)?.type === 'broken' ? events.length - 1 : events.length;
  const { position, at } = skip ?? { position: end, at: world.now };
  const node = events[position - 1]?.node ?? world.system.nodes[0]!;
  const event = { at, node, type: 'mismatch', peers: [], text: mismatch.detail, state: null, clock: null };
  return events.toSpliced(position, 0, event);
}
