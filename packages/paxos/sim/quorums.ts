/** The quorum rules, restated for the monitors. If they called the cores' functions, they would share their bugs. */
import type { CasMembers, QuorumSystem } from '../src/index.ts';

/** Whether `has` is true for all members of some quorum. */
export function isQuorum(system: QuorumSystem, has: (id: string) => boolean): boolean {
  switch (system.kind) {
    case 'majority':
      return 2 * system.members.filter(has).length > system.members.length;
    case 'counted':
      return system.members.filter(has).length >= system.needed;
    case 'weighted':
      return (
        Object.entries(system.weights).reduce((sum, [id, weight]) => sum + (has(id) ? weight : 0), 0) >= system.needed
      );
    case 'listed':
      return system.quorums.some((quorum) => quorum.every(has));
    case 'grid': {
      const { rows, quorum } = system;
      const columns = rows[0]!.map((_, i) => rows.map((row) => row[i]!));
      const required = { row: [rows], column: [columns], 'row-and-column': [rows, columns] }[quorum];
      return required.every((lines) => lines.some((line) => line.every(has)));
    }
  }
}

/** Whether `ids` has a majority of the old and of the new voters. A disk that is being replaced has no vote. */
export function isCasQuorum({ voters, next }: CasMembers, ids: readonly string[]): boolean {
  const hasVoted = ({ id, incarnation }: (typeof voters)[number]): boolean =>
    ids.includes(id) && !next?.some((member) => member.id === id && member.incarnation !== incarnation);
  return [voters, next ?? voters].every((set) => 2 * set.filter(hasVoted).length > set.length);
}
