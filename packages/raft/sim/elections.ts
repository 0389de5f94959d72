/** Monitors of elections and votes. */
import type { Monitor, Report } from '@dsys/sim';
import type { RaftRecord, RaftTypes } from '../src/index.ts';
import { diskName, ofNode, withNode } from './by-node.ts';
import { stateOf } from './variants.ts';

type Elected = readonly (readonly [term: number, node: string])[];

/**
 * Election Safety (Raft §5.2). Electing the same node twice in a term is also a violation, because it lost its vote or
 * sent it too early.
 */
export const oneLeaderATerm: Monitor<RaftTypes, Elected> = {
  name: 'at most one leader is elected in a term',
  init: [],
  only: ['event'],
  observe(elected, event, report) {
    if (event.type !== 'stepped') return elected;
    const { outputs } = event;
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      if (output.type !== 'event' || output.event.type !== 'role' || output.event.role !== 'leader') continue;
      return elect(elected, output.event.term, event.node, report);
    }
    return elected;
  },
  fingerprint: (elected, rename) => elected.map(([term, node]) => `${term}${rename(node)}`).join(),
};

/** Kept out of the loop over outputs, because a closure there would slow down every step. */
function elect(elected: Elected, term: number, node: string, report: Report): Elected {
  const other = elected.find(([of]) => of === term)?.[1];
  if (other === undefined) return [...elected, [term, node] as const].sort(([a], [b]) => a - b);
  report.broken(`In term ${term} ${other} was elected, and then ${node}.`);
  return elected;
}

/** A node that has voted must have a configuration, or it can never make progress (R19). */
export const votersKnowWhoVotes: Monitor<RaftTypes, null> = {
  name: 'a node that has voted has a configuration',
  init: null,
  only: ['recover'],
  observe(_none, event, report) {
    if (event.type !== 'stepped' || event.input !== null) return null;
    const { configuration, durable, recovery } = stateOf(event.core);
    if (durable.votedFor !== null && recovery === null && configuration.voters.length === 0)
      report.broken(`${event.node} restarts with a vote for ${durable.votedFor}, but without a configuration.`);
    return null;
  },
};

interface Ballot {
  readonly term: number;
  readonly votedFor: string | null;
}

/** A node's durable vote, as derived from its writes, and the vote that it has sent. */
interface Voter {
  readonly node: string;
  readonly durable: Ballot;
  /** Writes that are not known to be durable. */
  readonly writes: readonly (Ballot & { readonly id: number })[];
  readonly highestSent: Ballot;
}

const NEVER: Ballot = { term: 0, votedFor: null };
const NEW: Voter = { node: '', durable: NEVER, writes: [], highestSent: NEVER };
type Voters = readonly Voter[];

/**
 * A node votes once per term and sends the vote only after it is durable, including a candidate's own vote (Raft §5.2).
 * This does not apply to variants whose core is notified of durability too early.
 */
export const votesAreDurable: Monitor<RaftTypes, Voters> = {
  name: 'a node votes once per term, and persists the vote before sending it',
  init: [],
  only: ['crashed', 'recover', 'persisted', 'refused', 'persist', 'send'],
  observe(voters, event, report) {
    if (event.type === 'crashed') {
      const voter = ofNode(voters, event.node);
      return voter === undefined ? voters : withNode(voters, { ...voter, writes: [] });
    }
    if (event.type !== 'stepped') return voters;
    const { input, outputs } = event;
    const node = diskName(event.node, stateOf(event.core).identity.incarnation);
    const before = ofNode(voters, node) ?? NEW;
    let { durable, writes, highestSent } = before;
    if (input === null) {
      // `recover` shows which part of a flush has survived.
      const { term, votedFor, recovery } = stateOf(event.core);
      // A corrupted disk may have lost votes. The election safety monitor detects any harm.
      if (recovery !== null) highestSent = NEVER;
      if (term < highestSent.term)
        report.broken(`${node} sent a message in term ${highestSent.term}, but restarts in term ${term}.`);
      durable = { term, votedFor };
      writes = [];
    } else if (input.type === 'persisted' && writes.length > 0) {
      const done = countUpTo(writes, input.id);
      if (done > 0) {
        const { term, votedFor } = writes[done - 1]!;
        durable = { term, votedFor };
        writes = writes.slice(done);
      }
    } else if (input.type === 'refused' && writes.length > 0) writes = writes.slice(0, countUpTo(writes, input.id - 1));
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      if (output.type === 'persist') {
        const ballot = ballotIn(output.writes);
        if (ballot !== null) writes = [...writes, { id: output.id, ...ballot }];
        continue;
      }
      if (output.type !== 'send') continue;
      const { message, to } = output;
      let votedFor: string;
      if (message.type === 'requestVote') votedFor = event.node;
      else if (message.type === 'vote' && message.granted) votedFor = to as string;
      else continue;
      const { term } = message;
      if (durable.term !== term || durable.votedFor !== votedFor)
        report.broken(
          `${node} votes for ${votedFor} in term ${term}, but its disk has term ${durable.term} and vote ${durable.votedFor}.`,
        );
      if (highestSent.term === term && highestSent.votedFor !== votedFor)
        report.broken(`In term ${term}, ${node} voted for both ${highestSent.votedFor} and ${votedFor}.`);
      if (term > highestSent.term) highestSent = { term, votedFor };
    }
    if (durable === before.durable && writes === before.writes && highestSent === before.highestSent) return voters;
    return withNode(voters, { node, durable, writes, highestSent });
  },
  fingerprint: (voters, rename) =>
    voters
      .map(({ node, highestSent: { term, votedFor } }) => `${rename(node)}${term}${votedFor && rename(votedFor)}`)
      .sort()
      .join(),
};

/** How many of these writes have this id or an earlier one. */
function countUpTo(writes: Voter['writes'], id: number): number {
  let count = 0;
  while (count < writes.length && writes[count]!.id <= id) count++;
  return count;
}

function ballotIn(records: readonly RaftRecord[]): Ballot | null {
  for (const record of records) if (record.type === 'hardState') return record;
  return null;
}
