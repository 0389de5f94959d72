/**
 * A run with faults is a series of rounds. A round helps one node to win an election, gives it requests, and lets only
 * some nodes hear from it. This reaches in a few events the logs that uniformly random faults almost never produce.
 */
import type { Stage } from '../model.ts';
import type { Choices } from './choices.ts';

export interface Round {
  /**
   * Who runs for leader.
   *
   * - `other`: any node but the last leader, with a chosen group of voters.
   * - `previous`: the leader before the last one.
   * - `uninformed`: a member of the majority that has received no message for the longest time.
   * - `contested`: any node but the last leader, with all nodes as voters.
   */
  readonly candidate: 'other' | 'previous' | 'uninformed' | 'contested';
  readonly phases: readonly Phase[];
  /** Whether the round ends the moment that a new index is applied. `TAKEOVER` then follows. */
  readonly stopsAtApply?: boolean;
}

export interface Phase {
  /** The possible numbers of new requests. */
  readonly requests: readonly number[];
  /** The nodes that are connected, including the leader. */
  readonly group: 'self' | 'pair' | 'minority' | 'majority' | 'voters' | 'all';
  /** Maximum number of deliveries. Default: 60. */
  readonly maxDeliveries?: number;
  /** The number of delayed messages that the leader receives first. Default: 0. */
  readonly lateMessages?: number;
  /** Whether all messages to the leader are delayed. Default: false. */
  readonly isOneWay?: boolean;
  /** The number of delayed messages that the connected followers receive at the end. Default: 0. */
  readonly lateToFollowers?: number;
}

/** A leader has just applied a new entry. The nodes that know least now try to overwrite it. */
export const TAKEOVER: Round = { candidate: 'uninformed', phases: [{ requests: [1, 2], group: 'voters' }] };

/** The probability of each fault. A run picks one of the listed values, so most runs lack most kinds of fault. */
const NETWORK_RATES = {
  /** Per message: it overtakes others, is delayed, arrives again later, arrives twice at once, or follows a delayed one. */
  reorder: [0, 0, 0.3],
  delay: [0, 0, 0.1, 0.25],
  duplicate: [0, 0, 0.3],
  repeat: [0, 0, 0, 0.5],
  late: [0, 0.05, 0.3],
  /** Per election: a second node times out. */
  rival: [0, 0, 0.5],
  /** Per round: the leader reaches only a minority, the kind of candidate, and `stopsAtApply`. */
  minority: [0.2, 0.5, 0.7],
  previous: [0, 0.7],
  uninformed: [0, 0.5],
  takeover: [0, 0.5, 1],
  /** Per round of stage 4: deposed leaders get a read. */
  staleRead: [0, 0.7],
  /** Per request of stage 4: it is a delayed copy of an earlier one. */
  oldRequest: [0, 0, 0.3],
};

const CRASH_RATES = {
  crashAfterStep: [0, 0, 0.03, 0.15],
  crashInSave: [0, 0, 0.05, 0.25],
  crashAfterRound: [0, 0.2, 0.6],
  /** All nodes crash before a takeover. */
  crashAll: [0, 1],
  /** 1 if the nodes whose timers fired in a round do not crash in it. */
  sparesCandidates: [0, 1],
};

export type Rates = Readonly<Record<keyof typeof NETWORK_RATES | keyof typeof CRASH_RATES, number>>;

/** @param fixed - The rates of a scenario, which has no other faults except `crashAll`. */
export function drawRates(choices: Choices, stage: Stage, fixed: Partial<Rates> | null): Rates {
  const rates = Object.entries({ ...NETWORK_RATES, ...CRASH_RATES }).map(([name, values]) => {
    const isOff = (name in CRASH_RATES && stage < 3) || (fixed !== null && name !== 'crashAll');
    return [name, isOff ? 0 : choices.pick(values)];
  });
  return { ...Object.fromEntries(rates), ...fixed };
}

export function drawRound(choices: Choices, rates: Rates): Round {
  const unlessPrevious = choices.chance(rates.uninformed) ? 'uninformed' : 'other';
  const candidate = choices.chance(rates.previous) ? 'previous' : unlessPrevious;
  if (choices.chance(rates.minority)) return { candidate, phases: [{ requests: [1, 1, 2], group: 'minority' }] };

  const drawPhase = (): Phase => ({
    requests: [0, 0, 1, 1, 2],
    group: choices.pick(['voters', 'all', 'majority', 'pair']),
    maxDeliveries: choices.pick([2, 4, 60, 60]),
    lateMessages: choices.chance(rates.late * 3) ? choices.pick([1, 2, 4]) : 0,
  });
  const phases = Array.from({ length: choices.pick([1, 2, 3]) }, drawPhase);
  return { candidate, phases, stopsAtApply: choices.chance(rates.takeover) };
}
