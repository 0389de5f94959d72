/** Validates quorum systems from a caller or a file, including their size, before they are used. */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { checkNestedNames, type Names } from './option-checks.ts';
import type { ExplicitQuorums, Grid, QuorumSystem, Weighted } from './quorums.ts';

/** Maximum number of members in a quorum system. */
export const MAX_QUORUM_MEMBERS = 1_000;
/** Limits on the total weight and on the IDs in listed quorums, which keep `intersects` fast. */
const MAX_WEIGHT = 10_000;
const MAX_NAMES = 4_000;

const PHASE_NAMES: Names = { phase1: true, phase2: true };

const SYSTEM_NAMES: Readonly<Record<QuorumSystem['kind'], Names>> = {
  majority: { kind: true, members: true },
  counted: { kind: true, members: true, needed: true },
  weighted: { kind: true, weights: true, needed: true },
  grid: { kind: true, rows: true, quorum: true },
  listed: { kind: true, quorums: true },
};

/** Throws `RangeError` for an unknown name in the option `quorums`, or in either of its systems. */
export function checkQuorumNames(quorums: Readonly<Record<'phase1' | 'phase2', QuorumSystem>> | undefined): void {
  checkNestedNames('quorums', quorums, PHASE_NAMES);
  checkSystemNames(quorums?.phase1, 'quorums.phase1');
  checkSystemNames(quorums?.phase2, 'quorums.phase2');
}

function checkSystemNames(system: QuorumSystem | undefined, option: string): void {
  if (system && Object.hasOwn(SYSTEM_NAMES, system.kind)) checkNestedNames(option, system, SYSTEM_NAMES[system.kind]);
}

/**
 * Throws a `TypeError` or `RangeError` with code `bad-option` unless the system has at least one quorum, at most 1,000
 * members and no duplicates. `option` is the system's name in the error message.
 */
export function checkQuorumSystem(system: QuorumSystem, option = 'system'): void {
  if (typeof system !== 'object' || system === null) throw wrongType(option, 'a quorum system', system);
  checkSystemNames(system, option);

  switch (system.kind) {
    case 'majority':
      return checkMembers(system.members, `${option}.members`);
    case 'counted':
      checkMembers(system.members, `${option}.members`);
      return checkInteger(system.needed, `${option}.needed`, 1, system.members.length);
    case 'weighted':
      return checkWeights(system, option);
    case 'grid':
      return checkGrid(system, option);
    case 'listed':
      return checkListed(system, option);
    default:
      throw outOfRange(
        `${option}.kind`,
        "'majority', 'counted', 'weighted', 'grid' or 'listed'",
        (system as { kind?: unknown }).kind,
      );
  }
}

function checkMembers(members: readonly NodeId[], option: string): void {
  checkList(members, option);
  for (let i = 0; i < members.length; i++) checkNodeId(`${option}[${i}]`, members[i]!);
  const seen = new Set<NodeId>();
  for (const member of members) {
    if (seen.has(member)) throw outOfRange(option, 'a list of distinct node IDs', member);
    seen.add(member);
  }
}

function checkWeights({ weights, needed }: Weighted, option: string): void {
  if (typeof weights !== 'object' || weights === null || Array.isArray(weights)) {
    throw wrongType(`${option}.weights`, 'an object that maps members to weights', weights);
  }

  checkMembers(Object.keys(weights), `${option}.weights`);
  let total = 0;
  for (const [member, weight] of Object.entries(weights)) {
    checkInteger(weight, `${option}.weights[${JSON.stringify(member)}]`, 0, MAX_WEIGHT);
    total += weight;
  }

  if (total > MAX_WEIGHT) throw outOfRange(`${option}.weights`, `at most ${MAX_WEIGHT} in total`, total);
  checkInteger(needed, `${option}.needed`, 1, total);
}

function checkGrid({ rows, quorum }: Grid, option: string): void {
  checkList(rows, `${option}.rows`);
  for (let i = 0; i < rows.length; i++) {
    checkList(rows[i]!, `${option}.rows[${i}]`);
    if (rows[i]!.length !== rows[0]!.length) {
      throw outOfRange(`${option}.rows[${i}]`, `as long as the first row (${rows[0]!.length})`, rows[i]!.length);
    }
  }

  checkMembers(rows.flat(), `${option}.rows`);
  if (quorum !== 'row' && quorum !== 'column' && quorum !== 'row-and-column') {
    throw outOfRange(`${option}.quorum`, "'row', 'column' or 'row-and-column'", quorum);
  }
}

function checkListed({ quorums }: ExplicitQuorums, option: string): void {
  checkList(quorums, `${option}.quorums`, MAX_NAMES);
  let names = 0;
  for (let i = 0; i < quorums.length; i++) {
    checkMembers(quorums[i]!, `${option}.quorums[${i}]`);
    names += quorums[i]!.length;
    if (names > MAX_NAMES) {
      throw outOfRange(`${option}.quorums`, `a list with at most ${MAX_NAMES} node IDs in total`, names);
    }
  }

  const memberCount = new Set(quorums.flat()).size;
  if (memberCount > MAX_QUORUM_MEMBERS) {
    throw outOfRange(`${option}.quorums`, `a list with at most ${MAX_QUORUM_MEMBERS} distinct members`, memberCount);
  }
}

function checkList(list: readonly unknown[], option: string, max = MAX_QUORUM_MEMBERS): void {
  if (!Array.isArray(list)) throw wrongType(option, 'an array', list);
  if (list.length === 0 || list.length > max) throw outOfRange(option, `an array of 1 to ${max} items`, list.length);
}

function checkInteger(value: number, option: string, min: number, max: number): void {
  if (typeof value !== 'number') throw wrongType(option, 'a number', value);
  if (!Number.isInteger(value) || value < min || value > max) {
    throw outOfRange(option, `an integer from ${min} to ${max}`, value);
  }
}
