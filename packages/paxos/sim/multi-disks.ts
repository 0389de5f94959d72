/** Checks that the votes a node reports match its disk, which this monitor tracks independently of the cores. */
import { unwrapCore } from '@dsys/core/testing';
import type { Monitor, Report } from '@dsys/sim';
import {
  type Ballot,
  compareBallots,
  type LogMessage,
  type LogRecord,
  type LogState,
  type MultiPaxosCore,
  type MultiPaxosTypes,
  type SlotEntry,
} from '../src/index.ts';
import { partsOf } from '../src/multi/membership/disk-generation.ts';
import { isQuorum } from './quorums.ts';

export const stateOf = (core: unknown): Readonly<LogState> =>
  (unwrapCore<MultiPaxosTypes>(core as MultiPaxosCore) as MultiPaxosCore).state;

/** A node's disk. All slots up to `base` are durable and known to be chosen. */
interface Disk {
  readonly promised: Ballot | null;
  readonly base: number;
  readonly votes: ReadonlyMap<number, SlotEntry>;
  readonly writes: readonly { readonly id: number; readonly records: readonly LogRecord[] }[];
  readonly chosenIndex: number;
  /** The node's chosen index before its last restart. A leader may validly count a delayed acknowledgement of it. */
  readonly knownIndex: number;
  /** The disk before it was lost or corrupted. Its acknowledgements were valid when sent. */
  readonly former: Disk | null;
}

const EMPTY: Disk = {
  promised: null,
  base: 0,
  votes: new Map(),
  writes: [],
  chosenIndex: 0,
  knownIndex: 0,
  former: null,
};

export const disksHold: Monitor<MultiPaxosTypes, ReadonlyMap<string, Disk>> = {
  name: 'votes are persisted before they are sent, and a quorum stores each chosen value',
  init: new Map(),
  observe(disks, event, report) {
    if (event.type !== 'stepped') return disks;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const isNew = input === null && (s.boot === 1 || partsOf(s.diskGeneration).since === s.boot);
    const before = isNew ? { ...EMPTY, former: disks.get(node) ?? null } : (disks.get(node) ?? EMPTY);
    let disk = before;
    if (input === null) disk = comeBack(disk, s, report);
    if (input?.type === 'refused') disk = { ...disk, writes: disk.writes.filter(({ id }) => id < input.id) };
    if (input?.type === 'persisted') disk = written(disk, input.id, s.chosenIndex);
    else if (s.chosenIndex !== disk.chosenIndex) disk = settled(disk, s.chosenIndex);
    for (const output of outputs) {
      if (output.type === 'persist')
        disk = { ...disk, writes: [...disk.writes, { id: output.id, records: output.writes }] };
      else if (output.type === 'send') checkSent(disk, node, output.message, report);
    }
    const after = disk === before && !isNew ? disks : new Map(disks).set(node, disk);
    if (s.role === 'leader' && s.chosenIndex > before.chosenIndex) checkQuorum(after, s, before.chosenIndex, report);
    return after;
  },
};

/** All writes up to `id` are durable. */
function written(disk: Disk, id: number, chosenIndex: number): Disk {
  let { promised, base } = disk;
  const votes = new Map(disk.votes);
  for (const write of disk.writes) {
    if (write.id > id) break;
    for (const record of write.records) {
      if (record.type === 'promise') promised = record.ballot;
      else if (record.type === 'snapshot') base = Math.max(base, record.snapshot.index);
      else if (record.type === 'votes') for (const vote of record.entries) votes.set(vote.index, vote);
    }
  }
  for (const index of votes.keys()) if (index <= base) votes.delete(index);
  const writes = disk.writes.filter((write) => write.id > id);
  return { ...disk, promised, base: settle(votes, base, chosenIndex), votes, writes, chosenIndex };
}

/** Returns the disk updated to a higher chosen index. */
function settled(disk: Disk, chosenIndex: number): Disk {
  if (disk.base >= chosenIndex || !disk.votes.has(disk.base + 1)) return { ...disk, chosenIndex };
  const votes = new Map(disk.votes);
  return { ...disk, base: settle(votes, disk.base, chosenIndex), votes, chosenIndex };
}

/** Drops the chosen prefix of the votes, which needs no further checks, and returns its last slot. */
function settle(votes: Map<number, SlotEntry>, base: number, chosenIndex: number): number {
  let last = base;
  while (last < chosenIndex && votes.delete(last + 1)) last++;
  return last;
}

/** After a restart, in-flight writes may or may not have survived. All durable ones must have. */
function comeBack(disk: Disk, s: Readonly<LogState>, report: Report): Disk {
  if (disk.promised !== null && (s.promised === null || compareBallots(s.promised, disk.promised) < 0))
    report.broken(`${s.id} has forgotten that it promised a ballot of round ${disk.promised.round}.`);
  if (s.log.lastIndex < disk.base) report.broken(`${s.id} has forgotten slot ${disk.base}, which is chosen.`);
  for (const [index, { ballot }] of disk.votes) {
    const vote = s.log.at(index);
    if (index > s.log.baseIndex && (vote === null || compareBallots(vote.ballot, ballot) < 0))
      report.broken(`${s.id} has forgotten its vote in slot ${index}, of round ${ballot.round}.`);
  }
  const votes = new Map<number, SlotEntry>();
  for (let index = s.log.baseIndex + 1; index <= s.log.lastIndex; index++) {
    const vote = s.log.at(index);
    if (vote !== null) votes.set(index, vote);
  }
  return {
    promised: s.promised,
    base: s.log.baseIndex,
    votes,
    writes: [],
    chosenIndex: 0,
    knownIndex: Math.max(disk.knownIndex, disk.chosenIndex),
    former: disk.former,
  };
}

function checkSent({ promised, base, votes }: Disk, node: string, message: LogMessage, report: Report): void {
  if (message.type !== 'promise' && message.type !== 'accepted') return;
  const { ballot } = message;
  if (promised === null || compareBallots(promised, ballot) < 0)
    return report.broken(`${node} sends its promise of round ${ballot.round}, which is not on its disk.`);
  if (message.type === 'accepted') {
    for (let index = base + 1; index <= message.index; index++) {
      const vote = votes.get(index);
      if (vote === undefined || compareBallots(vote.ballot, ballot) !== 0)
        return report.broken(
          `${node} sends its vote in slot ${index} of round ${ballot.round}, which is not on its disk.`,
        );
    }
    return;
  }
  const sent = new Map(message.votes.map((vote) => [vote.index, vote.ballot]));
  for (const [index, vote] of votes) {
    if (index < message.first || (message.next !== null && index >= message.next)) continue;
    const reported = sent.get(index);
    if (reported === undefined || compareBallots(reported, vote.ballot) < 0)
      return report.broken(`${node} promises round ${ballot.round}, but omits its vote in slot ${index}.`);
  }
}

/**
 * A leader may consider a slot chosen only if a phase 2 quorum has voted for it or knows that it is chosen. A later
 * vote for a newer leader also counts, because that leader recovered the same value.
 */
function checkQuorum(disks: ReadonlyMap<string, Disk>, s: Readonly<LogState>, from: number, report: Report): void {
  for (let index = Math.max(from, s.log.baseIndex) + 1; index <= s.chosenIndex; index++) {
    const isOn = ({ base, votes, knownIndex, former }: Disk): boolean => {
      const vote = votes.get(index);
      const isVote = vote !== undefined && compareBallots(vote.ballot, s.promised!) >= 0;
      return index <= Math.max(base, knownIndex) || isVote || (former !== null && isOn(former));
    };
    const has = (member: string): boolean => isOn(disks.get(member) ?? EMPTY);
    const epoch = s.epochs.findLast(({ from }) => from <= index)!;
    if (!isQuorum(epoch.members.phase2, has))
      return report.broken(`${s.id} treats slot ${index} as chosen, but no quorum has it.`);
  }
}
