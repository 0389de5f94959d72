/** The invariant and coverage assertions for corruption recovery. */
import type { Monitor, Report } from '@dsys/sim';
import type { RaftEvent, RaftMessage, RaftState, RaftTypes } from '../src/index.ts';
import { stateOf } from './variants.ts';

const COVERAGE = {
  damaged: 'a disk loses durable records',
  voteLost: 'a damaged disk has lost its term',
  refused: 'a recovering node refuses a vote',
  crashed: 'a recovering node crashes and resumes recovery',
  fetched: 'a committed entry is fetched back',
  repaired: 'a recovering node completes recovery',
  bySnapshot: 'a recovering node receives a snapshot',
} as const;

interface End {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

interface Known extends End {
  readonly isRecovering: boolean;
  readonly boot: number;
  readonly term: number;
  /** The highest index that it knew to be committed and had on its disk. */
  readonly hadIndex: number;
  /** The last index that survived the corruption. */
  readonly leftIndex: number;
  /** The end of each node's log when this node last started. */
  readonly ends: Readonly<Record<string, End>>;
  /** The term in which a leader chose the repair point. */
  readonly namedIn: number;
}

type Nodes = Readonly<Record<string, Known>>;

const UNKNOWN: Known = {
  lastIndex: 0,
  lastTerm: 0,
  isRecovering: false,
  boot: 0,
  term: 0,
  hadIndex: 0,
  leftIndex: 0,
  ends: {},
  namedIn: 0,
};

/**
 * A recovering node does not vote, campaign, acknowledge entries or confirm a leader.
 * `docs/decisions/0030-raft-corruption-recovery.md` has the rules for ending recovery.
 */
export const recoveryIsSafe: Monitor<RaftTypes, Nodes> = {
  name: 'a recovering node neither votes nor acknowledges entries',
  init: {},
  sometimes: Object.values(COVERAGE),
  observe(nodes, event, report) {
    if (event.type !== 'stepped') return nodes;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const before = nodes[node] ?? UNKNOWN;
    const isRecovering = s.recovery !== null;
    let { ends, leftIndex, namedIn } = before;
    if (input === null) {
      ends = Object.fromEntries(
        Object.entries(nodes).map(([id, { lastIndex, lastTerm }]) => [id, { lastIndex, lastTerm }]),
      );
      if (before.isRecovering && !isRecovering) report.broken(`${node} lost its recovery state in a crash.`);
      if (isRecovering) report.sometimes(before.isRecovering ? COVERAGE.crashed : COVERAGE.damaged);
      if (isRecovering && s.term < before.term) report.sometimes(COVERAGE.voteLost);
      if (isRecovering && !before.isRecovering) leftIndex = s.recovery!.keptIndex;
    }
    if (isRecovering && s.role !== 'follower') report.broken(`${node} is recovering, but is a ${s.role}.`);
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'damage') {
        if (output.event.what === 'repairing') namedIn = s.term;
        seeRepair(node, s, output.event, { ...before, ends, leftIndex, namedIn }, report);
      }
      if (!isRecovering) continue;
      if (output.type === 'install' && input !== null) report.sometimes(COVERAGE.bySnapshot);
      if (output.type === 'send') checkRecoveringMessage(node, output.message, report);
    }
    if (input?.type === 'receive') checkTrust(nodes, node, s, input.from, report);
    const { term, boot } = s;
    const { lastIndex, lastTerm } = s.log;
    const hadIndex = Math.max(before.hadIndex, Math.min(s.commitIndex, s.durable.lastIndex));
    const known: Known = { lastIndex, lastTerm, isRecovering, boot, term, hadIndex, leftIndex, ends, namedIn };
    const isNew = (Object.keys(known) as (keyof Known)[]).some((key) => known[key] !== before[key]);
    return isNew ? { ...nodes, [node]: known } : nodes;
  },
  fingerprint: () => '',
};

function checkRecoveringMessage(node: string, message: RaftMessage, report: Report): void {
  const claims =
    message.type === 'requestVote' ||
    message.type === 'preVote' ||
    message.type === 'appendEntries' ||
    // A recovering node may reject AppendEntries from an earlier term, with round 0.
    (message.type === 'appendEntriesResult' && (message.result.matched || message.round > 0)) ||
    ((message.type === 'vote' || message.type === 'preVoteResult') && message.granted);
  if (claims) report.broken(`${node} is recovering, but sends ${JSON.stringify(message)}.`);
  if (message.type === 'vote') report.sometimes(COVERAGE.refused);
}

function seeRepair(
  node: string,
  s: RaftState,
  { what, index }: Extract<RaftEvent, { readonly type: 'damage' }>,
  { ends, hadIndex, leftIndex, namedIn }: Known,
  report: Report,
): void {
  if (what === 'repairing') {
    // An entry that the leader already had proves nothing about what happened since.
    const { lastIndex, lastTerm } = ends[s.leader!] ?? UNKNOWN;
    if (lastTerm === s.term && index <= lastIndex)
      report.broken(`The repair point of ${node} is entry ${index}, which ${s.leader} had before the request.`);
  }
  if (what !== 'repaired') return;
  report.sometimes(COVERAGE.repaired);
  if (hadIndex > leftIndex) report.sometimes(COVERAGE.fetched);
  // A later leader does not count the node until it has that leader's repair point.
  if (namedIn !== s.term)
    report.broken(`${node} ends recovery in term ${s.term} with a repair point from term ${namedIn}.`);
  if (s.votedFor === null) report.broken(`${node} may have voted in term ${s.term}, and would vote in it again.`);
}

/** Checks that a leader does not treat a recovering node as repaired. */
function checkTrust(nodes: Nodes, node: string, { role, progress }: RaftState, from: string, report: Report): void {
  const other = nodes[from];
  if (role === 'leader' && other?.isRecovering === true && progress.get(from)?.soundBoot === other.boot)
    report.broken(`${node} treats ${from} as repaired, but it is still recovering.`);
}
