/**
 * Fault attribution from the generals' reports. Two different signed orders prove that their signer equivocated.
 * Without signatures, the same conflict has several explanations:
 *
 *     1 reports: "0 ordered attack"       Either 0 equivocated,
 *     2 reports: "0 ordered retreat"      or 1 or 2 is lying.
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Value } from '../synchronous/rounds.ts';
import { isValue } from '../validation.ts';
import { subsets } from './exhaustive-search.ts';

const OPTION_NAMES: OptionNames<FindSuspectsOptions<Value>> = { nodes: true, traitors: true, testimony: true };
const REPORT_FIELDS: OptionNames<OrderReport> = { by: true, of: true, order: true, signed: true };

/** General `by` reports the order that it received from general `of`. */
export interface OrderReport<V extends Value = Value> {
  readonly by: number;
  readonly of: number;
  /** The reported order, or null if none was received. */
  readonly order: V | null;
  /**
   * Whether the report includes the signature of `of`.
   *
   * @defaultValue `false`
   */
  readonly signed?: boolean;
}

/** Options of {@link findSuspects}. */
export interface FindSuspectsOptions<V extends Value> {
  /** The number of generals, 2..16. */
  readonly nodes: number;
  /**
   * Maximum number of traitors.
   *
   * @defaultValue `nodes - 1`
   */
  readonly traitors?: number;
  /** The generals' reports. */
  readonly testimony: readonly OrderReport<V>[];
}

/** The result of {@link findSuspects}. */
export interface FindSuspectsResult {
  /** The minimal sets of traitors that explain all reports. Empty if more than `traitors` would be needed. */
  readonly explanations: readonly (readonly number[])[];
  /** Generals that are traitors in every explanation. */
  readonly convicted: readonly number[];
}

/**
 * Finds the sets of traitors that can explain the reports. A loyal general reports truthfully and sends all generals
 * the same order. Signatures cannot be forged. The search tries up to 2^nodes sets.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { findSuspects } from '@dsys/generals';
 *
 * const testimony = [
 *   { by: 1, of: 0, order: 'attack', signed: true },
 *   { by: 2, of: 0, order: 'retreat', signed: true },
 * ];
 * console.log(findSuspects({ nodes: 3, testimony }).convicted); // → [ 0 ]
 * ```
 */
export function findSuspects<V extends Value = Value>(options: FindSuspectsOptions<V>): FindSuspectsResult {
  const { nodes, testimony, traitors = nodes - 1 } = resolveOptions('findSuspects', options, OPTION_NAMES);
  integerWithin('nodes', nodes, 2, 16);
  integerWithin('traitors', traitors, 0, nodes);
  if (!Array.isArray(testimony)) throw wrongType('testimony', 'a list', testimony);

  for (const each of testimony) checkReport(each, nodes);
  const explanations: number[][] = [];
  for (let size = 0; size <= traitors; size++) {
    for (const set of subsets(nodes, size)) {
      const isLarger = explanations.some((known) => known.every((general) => set.includes(general)));
      if (!isLarger && explains(set, testimony)) explanations.push(set);
    }
  }

  const [first = [], ...others] = explanations;
  return { explanations, convicted: first.filter((general) => others.every((set) => set.includes(general))) };
}

function checkReport(report: OrderReport, nodes: number): void {
  const { by, of, order, signed = false } = resolveOptions('testimony', report, REPORT_FIELDS);
  integerWithin('testimony.by', by, 0, nodes - 1);
  integerWithin('testimony.of', of, 0, nodes - 1);
  if (order !== null && !isValue(order)) throw wrongType('testimony.order', 'a value or null', order);
  if (typeof signed !== 'boolean') throw wrongType('testimony.signed', 'a boolean', signed);
  if (signed && order === null) {
    throw outOfRange(
      'testimony.signed',
      'false when order is null, because a missing message has no signature',
      signed,
    );
  }
}

/** Returns whether the reports are consistent with exactly these traitors. */
function explains(traitors: readonly number[], testimony: readonly OrderReport[]): boolean {
  const given = new Map<number, Value | null>();
  for (const { by, of, order, signed } of testimony) {
    const isTrue = signed === true || !traitors.includes(by);
    if (!isTrue || traitors.includes(of)) continue;
    if (order === null || (given.has(of) && given.get(of) !== order)) return false;
    given.set(of, order);
  }
  return true;
}
