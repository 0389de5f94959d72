import type { NodeId } from '@dsys/transport';

/** A member of the cluster. A node whose disk was wiped is a new incarnation, and never votes as the old one. */
export interface Member {
  /** The node's ID. */
  readonly id: NodeId;
  /** Generation number of the node's storage, starting at 1. A membership change assigns a new one. */
  readonly incarnation: number;
  /** The address at which other nodes reach this member. */
  readonly address: string;
}

/**
 * The membership of a cluster. A configuration is a log entry that takes effect as soon as it is appended (Raft §6). It
 * is rolled back if that entry is truncated.
 *
 *     outgoing === null        a quorum is a majority of `voters`
 *     outgoing !== null        joint consensus: a majority of `voters` and a majority of `outgoing`
 */
export interface Configuration {
  /** The voting members: at least one, without duplicates, sorted by ID in JavaScript string order. */
  readonly voters: readonly Member[];
  /** The previous voters during joint consensus, otherwise `null`. */
  readonly outgoing: readonly Member[] | null;
  /**
   * Non-voting members, which receive the log. A learner is never in `voters`. If it is in `outgoing`, it votes until
   * joint consensus ends.
   */
  readonly learners: readonly Member[];
}

/** The reason why a configuration is invalid. */
export interface ConfigurationFault {
  readonly field: 'voters' | 'outgoing' | 'learners';
  readonly expected: string;
  readonly found: string;
}

/** Returns the first problem in a configuration, or null. Does not validate individual IDs and addresses. */
export function configurationFault({ voters, outgoing, learners }: Configuration): ConfigurationFault | null {
  return (
    faultOf('voters', voters) ??
    (outgoing === null ? null : faultOf('outgoing', outgoing)) ??
    faultOf('learners', learners) ??
    votingLearner(voters, learners)
  );
}

function faultOf(field: ConfigurationFault['field'], members: readonly Member[]): ConfigurationFault | null {
  if (members.length === 0 && field !== 'learners') return { field, expected: 'at least one member', found: 'none' };
  for (let i = 1; i < members.length; i++) {
    if (!(members[i - 1]!.id < members[i]!.id)) {
      return { field, expected: 'sorted by id, without duplicates', found: `${members[i]!.id} out of order` };
    }
  }
  return null;
}

function votingLearner(voters: readonly Member[], learners: readonly Member[]): ConfigurationFault | null {
  // Both lists are sorted, so one merge pass is enough.
  for (let i = 0, j = 0; i < voters.length && j < learners.length;) {
    const [voter, learner] = [voters[i]!.id, learners[j]!.id];
    if (voter === learner) return { field: 'learners', expected: 'disjoint from the voters', found: learner };
    if (voter < learner) {
      i++;
    } else {
      j++;
    }
  }
  return null;
}
