/** The remedy for a cluster that cannot elect a leader again. A member cannot tell a lost disk from one that is offline. */
import type { HealthIssue } from '../../driver/telemetry/health.ts';
import type { ServiceNode } from '../protocol.ts';

/** With two voters, a single lost disk already ends the cluster. */
export const hasTwoVoters = (node: ServiceNode): boolean => node.status().members?.voters.length === 2;

/** Returns the quoted command that creates a new cluster from a directory. The key-value store uses Raft's. */
export const recoveryCommand = (family: string): string =>
  `"dsys ${family === 'paxos' ? 'paxos' : 'raft'} recover-from-survivor DIR --into NEW_DIR --cluster NEW_NAME"`;

/** @param family - The protocol, by the name of its commands in the CLI. */
export function lostMajorityRemedy(family: string): string {
  const steps = `stop all members, and create a new cluster from the most recent surviving directory: ${recoveryCommand(family)}`;
  return `If half or more of the voters have permanently lost their disks, as with one of two, waiting does not help. If a member reports directory-missing, follow its remedy. Otherwise, ${steps}`;
}

/** Adds the remedy to the reason `no-leader`. */
export const withLostMajorityRemedy = (reasons: readonly HealthIssue[], family: string): HealthIssue[] =>
  reasons.map((reason) =>
    reason.code === 'no-leader' ? { ...reason, detail: `${reason.detail}. ${lostMajorityRemedy(family)}` } : reason,
  );
