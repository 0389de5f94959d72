/** Counts the reports of a state check. */
import type { Checksum } from '../../replicated/registry.js';
import type { ServiceNode } from '../protocol.js';

/** The reports of the current voters. Learners and former members do not count. */
export interface Tally {
  readonly reports: readonly Checksum[];
  /** The reports with the checksum of a majority of all voters. It is empty if there is no such checksum. */
  readonly majority: readonly Checksum[];
}

export function tally(checksums: readonly Checksum[], node: Pick<ServiceNode, 'status'>): Tally {
  const voters = node.status().members?.voters ?? [];
  const reports = checksums.filter(({ id }) => voters.some((voter) => voter.id === id));
  const isMajority = ({ checksum }: Checksum): boolean =>
    2 * reports.filter((other) => other.checksum === checksum).length > voters.length;
  return { reports, majority: reports.filter(isMajority) };
}
