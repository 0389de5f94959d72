/** A monitor of nodes whose disks have lost durable records: its law, and the sights that some seeds must show. */
import type { Monitor, Report } from '@dsys/sim';
import type { RaftEvent, RaftMessage, RaftState, RaftTypes } from '../src/index.js';
import { stateOf } from './variants.js';

const SIGHTS = {
  damaged: 'a disk has lost what was durable',
  voteLost: 'a damaged disk has lost its term',
  refused: 'a node in doubt refuses a vote',
  crashed: 'a node in doubt crashes, and is in doubt again',
  fetched: 'a committed entry is fetched back',
  repaired: 'a node in doubt is whole again',
  bySnapshot: 'a node in doubt is sent a snapshot',
} as const;

interface End {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

interface Known extends End {
  readonly inDoubt: boolean;
  readonly boot: number;
  readonly term: number;
  /** The highest index that it knew to be committed and had on its disk. */
  readonly hadIndex: number;
  /** The last index that was left when the disk was damaged. */
  readonly leftIndex: number;
  /** Where the logs of all nodes ended when this node was last started. */
  readonly ends: Readonly<Record<string, End>>;
  /** The term in which a leader named the entry that makes the node whole. */
  readonly namedIn: number;
}

type Nodes = Readonly<Record<string, Known>>;

const UNKNOWN: Known = {
  lastIndex: 0,
  lastTerm: 0,
  inDoubt: false,
  boot: 0,
  term: 0,
  hadIndex: 0,
  leftIndex: 0,
  ends: {},
  namedIn: 0,
};

/**
 * A node in doubt votes for nobody, stands for nothing, acknowledges no entry and confirms no leader. The rules for the
 * end of its doubt are in `docs/decisions/0030-raft-corruption-recovery.md`.
 */
export const doubtIsKept: Monitor<RaftTypes, Nodes> = {
  name: 'a node in doubt claims nothing',
  init: {},
  sometimes: Object.values(SIGHTS),
  observe(nodes, event, report) {
    if (event.type !== 'stepped') return nodes;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const before = nodes[node] ?? UNKNOWN;
    const inDoubt = s.doubt !== null;
    let { ends, leftIndex, namedIn } = before;
    if (input === null) {
      ends = Object.fromEntries(
        Object.entries(nodes).map(([id, { lastIndex, lastTerm }]) => [id, { lastIndex, lastTerm }]),
      );
      if (before.inDoubt && !inDoubt) report.broken(`${node} was in doubt, and a crash has made it whole.`);
      if (inDoubt) report.sometimes(before.inDoubt ? SIGHTS.crashed : SIGHTS.damaged);
      if (inDoubt && s.term < before.term) report.sometimes(SIGHTS.voteLost);
      if (inDoubt && !before.inDoubt) leftIndex = s.doubt!.keptIndex;
    }
    if (inDoubt && s.role !== 'follower') report.broken(`${node} is in doubt, and a ${s.role}.`);
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'damage') {
        if (output.event.what === 'repairing') namedIn = s.term;
        seeRepair(node, s, output.event, { ...before, ends, leftIndex, namedIn }, report);
      }
      if (!inDoubt) continue;
      if (output.type === 'install' && input !== null) report.sometimes(SIGHTS.bySnapshot);
      if (output.type === 'send') checkClaim(node, output.message, report);
    }
    if (input?.type === 'receive') checkTrust(nodes, node, s, input.from, report);
    const { term, boot } = s;
    const { lastIndex, lastTerm } = s.log;
    const hadIndex = Math.max(before.hadIndex, Math.min(s.commitIndex, s.durable.lastIndex));
    const known: Known = { lastIndex, lastTerm, inDoubt, boot, term, hadIndex, leftIndex, ends, namedIn };
    const isNew = (Object.keys(known) as (keyof Known)[]).some((key) => known[key] !== before[key]);
    return isNew ? { ...nodes, [node]: known } : nodes;
  },
  fingerprint: () => '',
};

function checkClaim(node: string, message: RaftMessage, report: Report): void {
  const claims =
    message.type === 'requestVote' ||
    message.type === 'preVote' ||
    message.type === 'appendEntries' ||
    // A node in doubt may refuse an append of an earlier term, in round 0.
    (message.type === 'appendEntriesResult' && (message.result.matched || message.round > 0)) ||
    ((message.type === 'vote' || message.type === 'preVoteResult') && message.granted);
  if (claims) report.broken(`${node} is in doubt, and says ${JSON.stringify(message)}.`);
  if (message.type === 'vote') report.sometimes(SIGHTS.refused);
}

function seeRepair(
  node: string,
  s: RaftState,
  { what, index }: Extract<RaftEvent, { readonly type: 'damage' }>,
  { ends, hadIndex, leftIndex, namedIn }: Known,
  report: Report,
): void {
  if (what === 'repairing') {
    // The leader's own log ended behind this entry already: then it proves nothing about what came since.
    const { lastIndex, lastTerm } = ends[s.leader!] ?? UNKNOWN;
    if (lastTerm === s.term && index <= lastIndex)
      report.broken(`${node} shall be whole with entry ${index}, which ${s.leader} had before it asked.`);
  }
  if (what !== 'repaired') return;
  report.sometimes(SIGHTS.repaired);
  if (hadIndex > leftIndex) report.sometimes(SIGHTS.fetched);
  // A later leader counts none of the node's answers until the entry is there that this leader names.
  if (namedIn !== s.term) report.broken(`${node} is whole in term ${s.term} by the word of the leader of ${namedIn}.`);
  if (s.votedFor === null) report.broken(`${node} may have voted in term ${s.term}, and would vote in it again.`);
}

/** A leader takes no node for whole that is in doubt. */
function checkTrust(nodes: Nodes, node: string, { role, progress }: RaftState, from: string, report: Report): void {
  const other = nodes[from];
  if (role === 'leader' && other?.inDoubt === true && progress.get(from)?.soundBoot === other.boot)
    report.broken(`${node} takes ${from} for whole, which is in doubt.`);
}
