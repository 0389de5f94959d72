/** The log invariants: the other four properties of Figure 3, and that committed entries are durable on a quorum. */

import { PersistentArray } from '@dsys/scenario-kit/systems';
import type { Monitor, Report } from '@dsys/sim';
import type { Member, RaftRecord, RaftState, RaftTypes } from '../src/index.ts';
import { diskName, ofNode, withNode } from './by-node.ts';
import { hasBehind, isSame, type Place, placeBehind, termIn, type WrittenEntries, writtenAt } from './entries.ts';
import { stateOf } from './variants.ts';

/** A node's state after its last step. */
interface Seen {
  readonly node: string;
  readonly role: RaftState['role'];
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commitIndex: number;
  /** The last entry of its log that is on its disk; it survives a crash. */
  readonly durable: Place;
}

interface Committed extends Place {
  /** The term of the leader that committed it first. */
  readonly by: number;
}

interface Elected {
  readonly node: string;
  readonly term: number;
  readonly last: Place;
}

interface Logs {
  readonly nodes: readonly Seen[];
  readonly written: WrittenEntries;
  readonly committed: PersistentArray<Committed>;
  readonly elected: readonly Elected[];
}

const NOWHERE: Place = { index: 0, term: 0 };
const FRESH: Seen = {
  node: '',
  role: 'follower',
  term: 0,
  lastIndex: 0,
  lastTerm: 0,
  commitIndex: 0,
  durable: NOWHERE,
};

/**
 * Checks Leader Append-Only, Log Matching, Leader Completeness and State Machine Safety (Raft Figure 3), and that an
 * entry is committed only once it is durable on a majority of the leader's configuration. Leader Completeness uses the
 * term in which an entry was committed, because a leader of an earlier term can be elected later in time.
 */
export const logsAgree: Monitor<RaftTypes, Logs> = {
  name: 'logs match, and committed entries are never lost',
  init: { nodes: [], written: new PersistentArray(), committed: new PersistentArray(), elected: [] },
  only: ['stepped'],
  observe(logs, event, report) {
    if (event.type !== 'stepped') return logs;
    const { input, outputs } = event;
    const s = stateOf(event.core);
    const node = diskName(event.node, s.identity.incarnation);
    const known = ofNode(logs.nodes, node) ?? FRESH;
    const before = input === null ? { ...FRESH, durable: known.durable } : known;
    let { written, committed, elected } = logs;
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      if (output.type === 'persist') written = writeDown(written, node, s, output.writes, report);
      else if (output.type === 'apply') checkApplied(committed, node, s, output, report);
      else if (output.type === 'send' && output.message.type === 'timeoutNow')
        checkSuccessor(logs.nodes, node, s, output.to as string, report);
      else if (output.type === 'event' && output.event.type === 'role' && output.event.role === 'leader') {
        const last = { index: s.log.lastIndex, term: s.log.lastTerm };
        elected = [...elected, { node, term: s.term, last }];
        checkComplete(committed, node, s, report);
      }
    }
    if (event.input === null) checkRecovered(written, node, s, known.durable, report);
    checkLeader(node, s, before, report);
    const durable = durableOf(written, s, before);
    const nodes = isSeen(s, known, durable) ? logs.nodes : withNode(logs.nodes, seen(node, s, durable));
    if (s.commitIndex < before.commitIndex)
      report.broken(`${node} took its commit index back, from ${before.commitIndex} to ${s.commitIndex}.`);
    if (s.commitIndex > before.commitIndex) {
      const after = commit(committed, node, s, before.commitIndex, report);
      const first = after === committed ? null : after.get(s.commitIndex)!;
      committed = after;
      if (first !== null) {
        checkQuorum(written, nodes, first, halvesAt(s, before.lastIndex), s.progress, report);
        checkLater(written, elected, first, report);
      }
    }
    if (nodes === logs.nodes && written === logs.written && committed === logs.committed && elected === logs.elected)
      return logs;
    return { nodes, written, committed, elected };
  },
  // The states of the nodes are in their cores and on their disks.
  fingerprint({ written, committed, elected }, rename) {
    const entries = [...written.values()].flatMap((versions) =>
      versions.map(({ entry: { index, term }, prevTerm }) => `${index}:${term}:${prevTerm}`).sort(),
    );
    const places = [...committed.values()].map(({ index, term, by }) => `${index}:${term}:${by}`);
    const leaders = elected.map(({ node, term, last }) => `${rename(node)}${term}:${last.index}:${last.term}`).sort();
    return `${entries.join()};${places.join()};${leaders.join()}`;
  },
};

const seen = (node: string, { role, term, log, commitIndex }: RaftState, durable: Place): Seen => ({
  node,
  role,
  term,
  lastIndex: log.lastIndex,
  lastTerm: log.lastTerm,
  commitIndex,
  durable,
});

const isSeen = (s: RaftState, before: Seen, durable: Place): boolean =>
  s.role === before.role &&
  s.term === before.term &&
  s.commitIndex === before.commitIndex &&
  s.log.lastIndex === before.lastIndex &&
  s.log.lastTerm === before.lastTerm &&
  durable === before.durable;

function durableOf(written: WrittenEntries, { log, durable, recovery }: RaftState, before: Seen): Place {
  const index = durable.lastIndex;
  // Acknowledgements from before a corruption may have been counted, and a leader that receives them late may still
  // count them.
  if (recovery !== null && index < before.durable.index) return before.durable;
  const term = termIn(log, index);
  // The durable entries precede a snapshot that is not durable yet. The disk keeps them, except for divergent entries
  // after the snapshot's index.
  if (term === null && before.durable.index > log.baseIndex)
    return placeBehind(written, before.durable, log.baseIndex) ?? NOWHERE;
  if (term === null || (index === before.durable.index && term === before.durable.term)) return before.durable;
  return { index, term };
}

/** Log Matching: an entry of this index and term is the same everywhere, and follows the same entry. */
function writeDown(
  entriesSeen: WrittenEntries,
  node: string,
  { log }: RaftState,
  records: readonly RaftRecord[],
  report: Report,
): WrittenEntries {
  let written = entriesSeen;
  for (const record of records) {
    if (record.type !== 'entries') continue;
    for (const entry of record.entries) {
      const prevTerm = termIn(log, entry.index - 1);
      const versions = written.get(entry.index) ?? [];
      const known = versions.find((each) => each.entry.term === entry.term);
      if (known === undefined) written = written.set(entry.index, [...versions, { entry, prevTerm }]);
      else if (!isSame(known.entry, entry))
        report.broken(`Of entry ${entry.index} of term ${entry.term} ${node} has another version.`);
      else if (known.prevTerm !== null && prevTerm !== null && known.prevTerm !== prevTerm)
        report.broken(
          `Entry ${entry.index} of term ${entry.term} follows one of term ${known.prevTerm}, at ${node} one of ${prevTerm}.`,
        );
    }
  }
  return written;
}

/**
 * Checks that durable entries survive a restart unless the disk is corrupted, and that the first entry has followed the
 * log's base before.
 */
function checkRecovered(
  entriesSeen: WrittenEntries,
  node: string,
  { log, recovery }: RaftState,
  durable: Place,
  report: Report,
): void {
  if (recovery === null && durable.index > log.baseIndex && !log.matches(durable.index, durable.term))
    report.broken(`${node} has lost entry ${durable.index} of term ${durable.term}, which was durable, in a crash.`);
  if (log.lastIndex === log.baseIndex) return;
  const { index, term } = log.at(log.firstIndex);
  const prevTerm = writtenAt(entriesSeen, { index, term })?.prevTerm ?? log.base.term;
  if (prevTerm !== log.base.term)
    report.broken(
      `Entry ${index} of term ${term} follows one of term ${prevTerm}; ${node} comes back with it behind one of ${log.base.term}.`,
    );
}

/**
 * Checks that a transfer target has the whole log before TimeoutNow (thesis §3.10), unless it no longer follows this
 * leader.
 */
function checkSuccessor(nodes: Logs['nodes'], node: string, s: RaftState, to: string, report: Report): void {
  const { incarnation } = s.configuration.voters.find(({ id }) => id === to)!;
  const { term, durable } = ofNode(nodes, diskName(to, incarnation)) ?? FRESH;
  if (term <= s.term && durable.index < s.log.lastIndex)
    report.broken(`${node} sends TimeoutNow to ${to}, which has entries up to ${durable.index} of ${s.log.lastIndex}.`);
}

/** Checks State Machine Safety, and that no state machine is ahead of its durable log. */
function checkApplied(
  committed: PersistentArray<Committed>,
  node: string,
  { durable }: RaftState,
  { index: upTo, entries }: { readonly index: number; readonly entries: readonly { readonly index: number }[] },
  report: Report,
): void {
  if (upTo > durable.lastIndex) report.broken(`${node} applies up to ${upTo}; its disk has ${durable.lastIndex}.`);
  for (const entry of entries) {
    const { index, term } = entry as Place;
    const known = committed.get(index);
    if (known !== undefined && known.term !== term)
      report.broken(
        `${node} applies at ${index} an entry of term ${term}, but the committed entry has term ${known.term}.`,
      );
  }
}

/** Leader Append-Only. */
function checkLeader(node: string, s: RaftState, before: Seen, report: Report): void {
  if (s.role !== 'leader' || before.role !== 'leader' || s.term !== before.term) return;
  const { lastIndex, lastTerm } = before;
  if (s.log.lastIndex < lastIndex || (lastIndex >= s.log.baseIndex && s.log.termAt(lastIndex) !== lastTerm))
    report.broken(`${node}, which leads, has changed its log at or before ${lastIndex}.`);
}

/** A new leader has all entries that were committed before its term. */
function checkComplete(committed: PersistentArray<Committed>, node: string, s: RaftState, report: Report): void {
  for (let index = committed.length - 1; index > 0; index--) {
    const known = committed.get(index);
    if (known === undefined || known.by >= s.term) continue;
    if (index >= s.log.baseIndex && !s.log.matches(index, known.term))
      report.broken(
        `${node} leads in term ${s.term} without entry ${index} of term ${known.term}, committed in term ${known.by}.`,
      );
    return; // The entries before it follow by Log Matching.
  }
}

/** Records newly committed entries and compares the others, when the commit index advances. */
function commit(
  entriesSeen: PersistentArray<Committed>,
  node: string,
  { log, commitIndex, term }: RaftState,
  from: number,
  report: Report,
): PersistentArray<Committed> {
  let committed = entriesSeen;
  for (let index = Math.max(from, log.baseIndex) + 1; index <= commitIndex; index++) {
    const known = committed.get(index);
    const mine = log.termAt(index);
    if (known === undefined) committed = committed.set(index, { index, term: mine, by: term });
    else if (known.term !== mine)
      report.broken(`At ${index} ${node} has committed an entry of term ${mine}; one of term ${known.term} was.`);
  }
  return committed;
}

/** The highest entry that is newly committed is on the disks of a majority. */
function checkQuorum(
  written: WrittenEntries,
  nodes: Logs['nodes'],
  first: Committed,
  halves: readonly (readonly Member[])[],
  progress: RaftState['progress'],
  report: Report,
): void {
  for (const half of halves) {
    const count = half.filter(({ id, incarnation }) => {
      // A leader counts a corrupted disk only until it learns of the corruption.
      if ((progress.get(id)?.doubt ?? null) !== null) return false;
      const { durable } = ofNode(nodes, diskName(id, incarnation)) ?? FRESH;
      return durable.index >= first.index && hasBehind(written, durable, first);
    }).length;
    if (2 * count <= half.length)
      report.broken(
        `Entry ${first.index} of term ${first.term} is committed, and durable on ${count} of ${half.length}.`,
      );
  }
}

/**
 * Returns the voter sets in effect when the log ended at `index`. The step that commits one configuration may append
 * the next.
 */
function halvesAt({ configurations }: RaftState, index: number): readonly (readonly Member[])[] {
  const { configuration } = configurations.findLast((each) => each.index <= index) ?? configurations[0]!;
  const { voters, outgoing } = configuration;
  return outgoing === null ? [voters] : [voters, outgoing];
}

/** Checks that already elected leaders of later terms also have the entry. */
function checkLater(written: WrittenEntries, elected: readonly Elected[], first: Committed, report: Report): void {
  for (let i = elected.length - 1; i >= 0 && i >= elected.length - 16; i--) {
    const { node, term, last } = elected[i]!;
    if (term > first.by && (last.index < first.index || !hasBehind(written, last, first)))
      report.broken(`${node} was elected in term ${term} without entry ${first.index}, committed in term ${first.by}.`);
  }
}
