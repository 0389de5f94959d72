/** Counts the reports of a state check, and derives the verdict on one member's state. */
import type { NodeId } from '@dsys/transport';
import type { Checksum, Registry } from '../../replicated/registry.ts';
import { type ChosenRepair, isDonorReady, openRepair } from '../../replicated/repairs.ts';
import type { ServiceNode } from '../protocol.ts';

/** The format level from which the reports in a log can exclude a member. */
export const EXCLUSION_LEVEL = 5;

export interface Tally {
  /** The reports of the current voters, except suspect states and those that a repair may be about to replace. */
  readonly reports: readonly Checksum[];
  /** The reports with the checksum of a majority of all voters. It is empty if there is no such checksum. */
  readonly majority: readonly Checksum[];
  /** Whether it is still a majority without the dependent reports; see `provenance.ts`. */
  readonly isIndependent: boolean;
  /** Whether all voters are in the majority. */
  readonly isUnanimous: boolean;
  /** Whether all voters have reported, including those whose report does not count. */
  readonly isComplete: boolean;
}

export const differ = (reports: readonly Checksum[]): boolean =>
  reports.some(({ checksum }) => checksum !== reports[0]!.checksum);

export const votersOf = (node: Pick<ServiceNode, 'status'>): NodeId[] =>
  (node.status().members?.voters ?? []).map(({ id }) => id);

/** Counts the reports of the registry's check. */
export const tally = (registry: Registry, node: Pick<ServiceNode, 'status'>): Tally =>
  countReports(registry.checksums, votersOf(node), openRepair(registry));

export function countReports(
  checksums: readonly Checksum[],
  voters: readonly NodeId[],
  repair: Pick<ChosenRepair, 'from' | 'waitingFor'> | null,
): Tally {
  const unrepaired = repair !== null && isDonorReady(repair) ? repair.waitingFor : [];
  const reports = checksums.filter(
    ({ id, standing }) => voters.includes(id) && standing !== 'suspect' && !unrepaired.includes(id),
  );
  const isMajority = (subset: readonly Checksum[]): boolean => 2 * subset.length > voters.length;
  const majority = reports.filter(({ checksum }) => isMajority(reports.filter((other) => other.checksum === checksum)));

  return {
    reports,
    majority,
    isIndependent: isMajority(majority.filter(({ standing }) => standing === 'independent')),
    isUnanimous: majority.length === voters.length,
    isComplete: voters.every((voter) => checksums.some(({ id }) => id === voter)),
  };
}

/** Returns the voters that have not reported the latest check. */
export const silentVoters = ({ checksums }: Registry, node: Pick<ServiceNode, 'status'>): NodeId[] =>
  votersOf(node).filter((id) => checksums.every((each) => each.id !== id));

export type Verdict =
  /** It equals the majority's state, or the chosen one. */
  | 'agreed'
  /** It differs from an independent majority. */
  | 'outvoted'
  /** It differs from a majority that needs a dependent report. */
  | 'disputed'
  /** It differs from the chosen state. */
  | 'overruled';

/** Returns the verdict on a member whose state has one of these checksums, or null if there is none so far. */
export function verdictOn(
  id: NodeId,
  own: readonly (string | null)[],
  registry: Registry,
  node: Pick<ServiceNode, 'status'>,
): Verdict | null {
  const repair = openRepair(registry);
  if (own.length === 0 || repair?.from === id) return null;

  if (repair?.waitingFor.includes(id)) {
    const chosen = registry.checksums.find((report) => report.id === repair.from && report.standing !== 'suspect');
    if (chosen === undefined || !isDonorReady(repair) || registry.checkIndex < repair.index) return null;
    return own.includes(chosen.checksum) ? 'agreed' : 'overruled';
  }

  const { majority, isIndependent } = tally(registry, node);
  if (majority.length === 0) return null;
  if (own.includes(majority[0]!.checksum)) return 'agreed';
  return isIndependent ? 'outvoted' : 'disputed';
}
