import { wrongType } from '@dsys/codec';
import type { Violation } from '@dsys/core';
import { checkHas, checkObject } from '../checked.js';
import type { HistoryEvent } from '../history.js';
import type { SimulationResult } from '../simulation-result.js';

/** The least that a seed must have to count. */
export interface MinimumActivity {
  /** Operations that were answered `ok`. */
  readonly acknowledged: number;
  /** Kinds of fault that happened. */
  readonly faultKinds: number;
}

/** The default. */
export const MINIMUM_ACTIVITY: MinimumActivity = { acknowledged: 1_000, faultKinds: 3 };

/** The result of one seed: JSON, small enough to be sent about and added up. */
export interface SeedReport {
  readonly seed: number;
  /** Name of the profile. */
  readonly profile: string;
  readonly violation: Violation | null;
  readonly end: SimulationResult['end'];
  readonly traceHash: string;
  readonly finalDigest: string;
  readonly events: number;
  readonly deliveries: number;
  readonly virtualUs: number;
  readonly acknowledged: number;
  readonly asked: number;
  readonly faults: Readonly<Record<string, number>>;
  readonly sometimes: Readonly<Record<string, number>>;
  /** Why it proves little, or null: see `MINIMUM_ACTIVITY`. One that breaks something counts in any case. */
  readonly discounted: string | null;
}

/** A judge's verdict on a history; those of `@dsys/check` have this shape. */
export interface Judgement {
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  /** The fault, for people. A verdict of `linearizable` is shown by its witness. */
  readonly detail?: string;
  readonly witness?: object;
}

/** Looks at all that clients saw, when a run is over. */
export type Judge = (history: readonly HistoryEvent[]) => Judgement;

/** The invariant that a judge speaks for. */
export const JUDGED = 'what clients saw can be explained';

/** The violation that a judgement is, if it is one. */
export function violationOf(judgement: Judgement): Violation | null {
  checkHas('judgement', judgement, 'verdict');
  if (judgement.verdict !== 'illegal') return null;
  const { detail, witness } = judgement;
  return { invariant: JUDGED, detail: detail ?? JSON.stringify(witness ?? null).slice(0, 2_000) };
}

/** The report of a seed. */
export function reportOf(
  result: SimulationResult,
  judge?: Judge,
  countsFrom: MinimumActivity = MINIMUM_ACTIVITY,
): SeedReport {
  checkHas('result', result, 'profile');
  if (judge && typeof judge !== 'function') throw wrongType('judge', 'a function of a history', judge);
  checkObject('countsFrom', countsFrom);
  const { seed, end, traceHash, finalDigest, events, deliveries, virtualUs, acknowledged, asked, faults, sometimes } =
    result;
  const judgement = result.violation === null ? judge?.(result.history) : undefined;
  const violation = result.violation ?? (judgement === undefined ? null : violationOf(judgement));
  const discounted =
    violation !== null ? null : (notCome(result) ?? notJudged(judgement) ?? tooLittle(result, countsFrom));
  return {
    seed,
    profile: result.profile.name,
    violation,
    end,
    traceHash,
    finalDigest,
    events,
    deliveries,
    virtualUs,
    acknowledged,
    asked,
    faults,
    sometimes,
    discounted,
  };
}

const notCome = ({ end }: SimulationResult): string | null =>
  end === 'events' ? 'it took too many events to come to peace' : null;

const notJudged = (judgement: Judgement | undefined): string | null =>
  judgement?.verdict === 'unknown' ? 'what clients saw took too long to judge' : null;

function tooLittle({ acknowledged, faults }: SimulationResult, minimumActivity: MinimumActivity): string | null {
  if (acknowledged < minimumActivity.acknowledged)
    return `fewer than ${minimumActivity.acknowledged.toLocaleString('en')} operations were acknowledged`;
  const kinds = Object.values(faults).filter((count) => count > 0).length;
  return kinds < minimumActivity.faultKinds ? `fewer than ${minimumActivity.faultKinds} kinds of fault happened` : null;
}
