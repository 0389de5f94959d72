/**
 * Questioning: the generals tell each other what they were told, and look for the liar. Two orders with one signature convict
 * their signer. Without signatures the same two stories have two explanations:
 *
 *     1 says: "0 told me to attack"      either 0 told two stories,
 *     2 says: "0 told me to retreat"     or 1 or 2 invents what it says.
 *
 * So a conflict shows that there is a traitor, and not who it is.
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger, isValue } from './checked.js';
import { subsets } from './every.js';
import type { Value } from './rounds.js';

const OPTION_NAMES: OptionNames<FindSuspectsOptions<Value>> = { nodes: true, traitors: true, testimony: true };

/** General `by` says that general `of` told it this. */
export interface Testimony<V extends Value = Value> {
  readonly by: number;
  readonly of: number;
  /** The order that it claims to have heard; null for silence. */
  readonly order: V | null;
  /** Whether it shows the order with the signature of `of`. Default false. */
  readonly signed?: boolean;
}

/** The generals, and all that they say of each other. */
export interface FindSuspectsOptions<V extends Value> {
  /** The number of generals, 2..16. */
  readonly nodes: number;
  /** Most traitors among them. Default nodes − 1. */
  readonly traitors?: number;
  readonly testimony: readonly Testimony<V>[];
}

/** The result of questioning. */
export interface Findings {
  /** The smallest sets of traitors that explain all that was said. More than one: nobody can tell which is true. None: there are more traitors. */
  readonly explanations: readonly (readonly number[])[];
  /** Generals that are traitors in every explanation. */
  readonly convicted: readonly number[];
}

/**
 * Finds who can have lied. A loyal general repeats what it heard, and tells all the same; a signed order was really given.
 * Tries all 2^nodes sets. Throws `TypeError` or `RangeError`.
 */
export function findSuspects<V extends Value = Value>(options: FindSuspectsOptions<V>): Findings {
  const { nodes, testimony, traitors = nodes - 1 } = resolveOptions('findSuspects', options, OPTION_NAMES);
  checkInteger('nodes', nodes, 2, 16);
  checkInteger('traitors', traitors, 0, nodes);
  if (!Array.isArray(testimony)) throw wrongType('testimony', 'a list', testimony);
  for (const each of testimony) checkTestimony(each, nodes);
  const explanations: number[][] = [];
  for (let size = 0; size <= traitors; size++)
    for (const set of subsets(nodes, size)) {
      const isLarger = explanations.some((known) => known.every((general) => set.includes(general)));
      if (!isLarger && explains(set, testimony)) explanations.push(set);
    }
  const [first = [], ...others] = explanations;
  return { explanations, convicted: first.filter((general) => others.every((set) => set.includes(general))) };
}

function checkTestimony({ by, of, order, signed = false }: Testimony, nodes: number): void {
  checkInteger('testimony.by', by, 0, nodes - 1);
  checkInteger('testimony.of', of, 0, nodes - 1);
  if (order !== null && !isValue(order)) throw wrongType('testimony.order', 'a value or null', order);
  if (typeof signed !== 'boolean') throw wrongType('testimony.signed', 'a boolean', signed);
  if (signed && order === null)
    throw outOfRange('testimony.signed', 'false for silence, which nobody can sign', signed);
}

/** Whether all this can have been said if these are the traitors, and all others loyal. */
function explains(traitors: readonly number[], testimony: readonly Testimony[]): boolean {
  const given = new Map<number, Value | null>();
  for (const { by, of, order, signed } of testimony) {
    const isTrue = signed === true || !traitors.includes(by);
    if (!isTrue || traitors.includes(of)) continue;
    if (order === null || (given.has(of) && given.get(of) !== order)) return false;
    given.set(of, order);
  }
  return true;
}
