/** Raft in a few words: its messages, and what changed in a step. */
import type { RaftMessage, RaftState, RaftTypes, Role, Version } from '@dsys/raft';
import type { Act } from '../player/acts.ts';
import { clientResponses } from '../player/clients.ts';
import type { Stage } from '../player/scene.ts';
import { stateOf } from './broken.ts';
import { configurationText, isKnown } from './members.ts';

/** The roles of nodes, as they are written. */
export const ROLES: Readonly<Record<Role, string>> = {
  follower: 'follower',
  preCandidate: 'pre-candidate',
  candidate: 'candidate',
  leader: 'leader',
};

/** A message with the paper's name, its term, and what else matters; `v2` where it is in the next release's bytes. */
export const labelOfMessage = (message: RaftMessage): string =>
  message.version === undefined ? labelOfMessageBody(message) : `${labelOfMessageBody(message)} · v${message.version}`;

function labelOfMessageBody(message: RaftMessage): string {
  const { term } = message;
  switch (message.type) {
    case 'preVote':
      return `PreVote, term ${term}`;
    case 'preVoteResult':
      return message.granted ? `would vote, term ${term}` : `would not, term ${term}`;
    case 'requestVote':
      return `RequestVote, term ${term}`;
    case 'vote':
      return message.granted ? `vote, term ${term}` : `no vote, term ${term}`;
    case 'appendEntries': {
      if (message.entries.length === 0) return `heartbeat, term ${term}`;
      const first = message.prevLogIndex + 1;
      const last = message.prevLogIndex + message.entries.length;
      return `Append ${first === last ? first : `${first}–${last}`}, term ${term}`;
    }
    case 'appendEntriesResult':
      return message.result.matched
        ? `has to ${message.result.matchIndex}`
        : `no match at ${message.result.rejectedIndex}`;
    case 'installSnapshot':
      return `InstallSnapshot ${message.snapshot.index}`;
    case 'installSnapshotResult':
      return `has snapshot ${message.index}`;
    case 'inDoubt':
      return message.result.matched ? `recovering, has to ${message.result.matchIndex}` : 'recovering';
    case 'doubtResult':
      return `repaired at entry ${message.index}`;
    case 'readIndex':
      return 'ReadIndex?';
    case 'readIndexResult':
      return message.index === null ? 'ask again' : `ReadIndex ${message.index}`;
    case 'timeoutNow':
      return `TimeoutNow, term ${term}`;
  }
}

/** The states of the known running nodes, by ID. */
export const statesOf = (stage: Stage<RaftTypes>): ReadonlyMap<string, Readonly<RaftState>> =>
  new Map(
    [...stage.world.nodes].flatMap(([id, node]) =>
      node.isUp && isKnown(stage, id) ? [[id, stateOf(node.executor!.core)] as const] : [],
    ),
  );

/** Describes votes, terms, commits, log truncation, membership, corruption and client responses. */
export function changesOf(before: Stage<RaftTypes>, after: Stage<RaftTypes>, act: Act | null): string[] {
  const clauses: string[] = [];
  const known = statesOf(before);
  for (const [id, is] of statesOf(after)) {
    const was = known.get(id);
    if (was === undefined) {
      if (is.recovery !== null)
        clauses.push(`${id} is recovering, because its disk lost the entries after ${is.recovery.keptIndex}`);
      continue;
    }
    if (is.votedFor !== null && (is.votedFor !== was.votedFor || is.term !== was.term))
      clauses.push(`${id} votes for ${is.votedFor === id ? 'itself' : is.votedFor} in term ${is.term}`);
    else if (is.term > was.term) clauses.push(`${id} enters term ${is.term}`);
    const truncated = firstTruncated(was, is);
    if (truncated !== null)
      clauses.push(`${id} truncates its entries from ${truncated} on, which were never committed`);
    if (act !== null) clauses.push(...learnedBy(id, was, is));
    if (is.unsupportedVersion > was.unsupportedVersion)
      clauses.push(`${id} cannot follow, because the next entries require the next release`);
    if (is.recovery === null && was.recovery !== null) clauses.push(`${id} is repaired, and can vote again`);
  }
  return [...clauses, ...clientResponses(before, after)];
}

/** The news of one node: about the commit, of snapshots, members and the version. */
function learnedBy(id: string, was: Readonly<RaftState>, is: Readonly<RaftState>): string[] {
  const clauses: string[] = [];
  const { snapshot } = is;
  if (snapshot !== null && snapshot.index > (was.snapshot?.index ?? 0))
    clauses.push(`${id} has a snapshot up to entry ${snapshot.index}, and compacts its log`);
  if (is.commitIndex > was.commitIndex) clauses.push(`for ${id} everything up to ${is.commitIndex} is committed`);
  if (is.configurations.at(-1)!.index !== was.configurations.at(-1)!.index)
    clauses.push(`for ${id} from now on ${configurationText(is.configuration)}`);
  if (is.version.index !== was.version.index) clauses.push(`for ${id} from now on ${versionText(is.version)}`);
  return clauses;
}

/** The first index at which an entry is gone or another; null where the log only grew. */
export function firstTruncated({ log: was }: Readonly<RaftState>, { log: is }: Readonly<RaftState>): number | null {
  for (let index = Math.max(was.firstIndex, is.firstIndex); index <= was.lastIndex; index++)
    if (index > is.lastIndex || is.termAt(index) !== was.termAt(index)) return index;
  return null;
}

const versionText = ({ spoken, readable }: Version): string =>
  `version ${spoken} is in use${readable === spoken ? '' : `, and version ${readable} must be readable`}`;
