/** Whether a membership change has a majority of the voters, and what a forced change may lose. */
import { CommandError, EXIT } from '../../shared/exit.ts';
import { areDown, names, operands, type Status } from './store.ts';

const majorityOf = (size: number): number => Math.floor(size / 2) + 1;

/** Whether a majority of the voters is left without these nodes. */
export function hasMajority(status: Status, absent: readonly string[]): boolean {
  const { voters } = status.ring;
  return voters.filter((id) => !absent.includes(id)).length >= majorityOf(voters.length);
}

/**
 * Returns an error if this node cannot get a change decided that declares these nodes lost. It needs either a majority
 * of the voters or, for a forced change, every voter that is not declared lost. The nodes in `up` are not counted as down.
 */
export function noMajorityError(
  status: Status,
  lost: readonly string[],
  up: readonly string[] = [],
): CommandError | null {
  const { voters } = status.ring;
  const down = voters.filter((id) => status.down.includes(id) && !up.includes(id));
  if (down.every((id) => lost.includes(id)) || hasMajority(status, [...down, ...lost])) return null;
  const absent = voters.filter((id) => down.includes(id) || lost.includes(id));
  return new CommandError(
    EXIT.finding,
    `no majority: a change needs ${majorityOf(voters.length)} of ${names(voters)}, but ${areDown(down)}`,
    `Start the nodes that are down. If they have failed permanently, run: dsys quorum remove ${operands(absent)} --force`,
  );
}

/** Describes what a forced change may lose. */
export function previewOf(status: Status, lost: readonly string[]): string {
  const { ring, replicationFactor } = status;
  const lostIds = ring.nodes.filter((id) => lost.includes(id) || ring.lost.includes(id));
  const n = Math.min(replicationFactor, ring.nodes.length);

  const share = (least: number): string => {
    const percent = 100 * shareWith(least, n, lostIds.length, ring.nodes.length);
    return percent === 0 ? 'none' : percent < 1 ? 'less than 1 %' : `about ${Math.round(percent)} %`;
  };

  return [
    `no majority of ${names(ring.voters)} is left without ${names(lost)}, so the change is forced. What may be lost:`,
    `- Keys with no remaining replica, which are lost: ${share(n)}.`,
    `- Keys with a write quorum on lost nodes, which may miss acknowledged writes and deletes: ${share(majorityOf(n))}.`,
    '- Writes with a lower W, and membership changes that only lost nodes know of, may be lost too.',
    `The estimates assume N = ${n}, equal weights and no zones.`,
    `Make sure that ${names(lost)} ${lost.length === 1 ? 'has' : 'have'} stopped: a node that is only unreachable may keep accepting writes, which are lost.`,
  ].join('\n      ');
}

/** Returns the share of keys that have at least `least` of their `n` replicas on lost nodes (hypergeometric tail). */
function shareWith(least: number, n: number, lost: number, all: number): number {
  let placements = 0;
  for (let k = least; k <= n; k++) placements += choose(lost, k) * choose(all - lost, n - k);
  return placements / choose(all, n);
}

const choose = (n: number, k: number): number => (k > n ? 0 : k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);
