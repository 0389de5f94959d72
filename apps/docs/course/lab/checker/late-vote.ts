import type { Frame } from '@dsys/sim';
import type { Cluster } from './cluster.ts';
import type { Faults } from './faults.ts';

const MAX_DELIVERIES = 10;

/**
 * A voter learns a term from a refusal, and only then votes in it. It restarts, and a rival asks for its vote. Rounds
 * almost always bring a term and its vote together, which hides a vote that is saved only because the term has changed.
 */
export function playLateVote(cluster: Cluster, faults: Faults): void {
  const [first, rival, voter] = cluster.plan.nodes as [string, string, string];

  /** Lets the node start two elections, and holds back the requests of the second. */
  function campaignTwice(node: string): Frame[] {
    faults.fireTimers(node);
    faults.startRound();
    faults.fireTimers(node);
    return cluster.outbox.splice(0);
  }

  function connect(candidate: string, requests: readonly Frame[]): void {
    cluster.outbox.push(...requests);
    faults.deliverWithin({ group: [candidate, voter], max: MAX_DELIVERIES, isDone: () => cluster.isLeader(candidate) });
    faults.startRound();
  }

  const [firstRequests, rivalRequests] = [campaignTwice(first), campaignTwice(rival)];
  faults.fireTimers(voter);
  connect(first, []);

  connect(first, firstRequests);
  faults.crashAndRestart(voter);
  connect(rival, rivalRequests);
}
