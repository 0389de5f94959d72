/** CASPaxos invariants, checked after each event against messages and records rather than the cores' own claims. */
import type { Monitor, Report, WorldEvent } from '@dsys/sim';
import { keepsState } from '../src/cas/members.ts';
import { descendsFrom, isSameValue, nextBallot, voteOn } from '../src/cas/vote.ts';
import {
  type Ballot,
  type CasMembers,
  type CasPart,
  type CasPaxosCore,
  type CasRecord,
  type CasTypes,
  type CasVote,
  compareBallots,
} from '../src/index.ts';
import { ByKey } from './by-key.ts';
import { isCasQuorum } from './quorums.ts';

type Stepped = Extract<WorldEvent<CasTypes>, { type: 'stepped' }>;

const NOTHING: readonly CasPart[] = [];

function partsOf({ outputs }: Stepped): readonly CasPart[] {
  let parts = NOTHING;
  for (const output of outputs)
    if (output.type === 'send') parts = parts === NOTHING ? output.message.parts : [...parts, ...output.message.parts];
  return parts;
}

const stateOf = ({ core }: Stepped): CasPaxosCore['state'] => (core as CasPaxosCore).state;

const nameOf = (ballot: Ballot): string => `${ballot.round}.${ballot.incarnation}.${ballot.boot}.${ballot.id}`;

/** A ballot in phase 2, and the acceptors whose votes are durable. */
interface Poll {
  readonly vote: CasVote;
  /** The configuration of the ballot. */
  readonly members: CasMembers;
  readonly voters: readonly string[];
}

/** A key's relevant ballots: the last chosen one and all higher ones. */
type Polls = readonly Poll[];

/** The ballots by key, and each node's in-flight writes. */
interface Course {
  readonly polls: ByKey<Polls>;
  readonly writes: ReadonlyMap<string, Disk['writes']>;
}

/** A value is chosen once a quorum has voted for it, whether or not any node learns that. */
export const changesFollow: Monitor<CasTypes, Course> = {
  name: 'each value derives from the previously decided value',
  init: { polls: new ByKey(), writes: new Map() },
  observe(course, event, report) {
    if (event.type !== 'stepped') return course;
    const { node, input, outputs } = event;
    const changed = new Map<string, Polls>();
    const pollsOf = (key: string): Polls => changed.get(key) ?? course.polls.get(key) ?? [];
    for (const part of partsOf(event))
      if (part.type === 'accept') changed.set(part.key, asked(pollsOf(part.key), part, stateOf(event).members, report));
    const before = course.writes.get(node) ?? [];
    let writes = input === null ? [] : before;
    if (input?.type === 'refused') writes = writes.filter(({ id }) => id < input.id);
    if (input?.type === 'persisted') {
      for (const { id, records } of writes)
        for (const record of id <= input.id ? records : [])
          if (record.type === 'vote') changed.set(record.key, voted(pollsOf(record.key), record, node, report));
      writes = writes.filter(({ id }) => id > input.id);
    }
    for (const output of outputs)
      if (output.type === 'persist') writes = [...writes, { id: output.id, records: output.writes }];
    if (changed.size === 0 && writes === before) return course;
    return {
      polls: course.polls.with(changed),
      writes: writes === before ? course.writes : new Map(course.writes).set(node, writes),
    };
  },
};

function voted(polls: Polls, { key, vote }: Extract<CasRecord, { type: 'vote' }>, node: string, report: Report): Polls {
  const poll = polls.find((each) => isOf(each.vote, vote));
  if (poll === undefined || poll.voters.includes(node)) return polls;
  const voters = [...poll.voters, node];
  const after = [...polls.filter((each) => each !== poll), { ...poll, voters }];
  const isNew = !isDecided(poll) && isCasQuorum(poll.members, voters);
  return isNew ? decided(after, key, vote, report) : after;
}

const isOf = (a: CasVote, b: CasVote | null): boolean => b !== null && compareBallots(a.ballot, b.ballot) === 0;

function asked(
  polls: Polls,
  { key, vote }: Extract<CasPart, { type: 'accept' }>,
  members: CasMembers,
  report: Report,
): Polls {
  const known = polls.find((each) => isOf(each.vote, vote));
  if (known !== undefined) {
    if (!isSameValue(known.vote.value, vote.value))
      report.broken(`${key}: ballot ${nameOf(vote.ballot)} has two values.`);
    return polls;
  }
  for (const each of polls) if (isDecided(each)) checkFollows(key, polls, vote, each.vote, report);
  return [...polls, { vote, members, voters: [] }];
}

/** A sentinel voter that permanently marks a ballot as chosen. */
const DECIDED = '(a quorum)';
const isDecided = ({ voters }: Poll): boolean => voters.includes(DECIDED);

function decided(polls: Polls, key: string, vote: CasVote, report: Report): Polls {
  for (const each of polls) {
    checkFollows(key, polls, each.vote, vote, report);
    if (isDecided(each)) checkFollows(key, polls, vote, each.vote, report);
  }
  return polls.flatMap((each) => {
    if (isOf(each.vote, vote)) return [{ ...each, voters: [...each.voters, DECIDED] }];
    // Older ballots can still be chosen only if a later value derives from them.
    return compareBallots(each.vote.ballot, vote.ballot) < 0 ? [] : [each];
  });
}

function checkFollows(key: string, polls: Polls, later: CasVote, earlier: CasVote, report: Report): void {
  if (compareBallots(later.ballot, earlier.ballot) > 0 && !derivesFrom(polls, later, earlier.ballot))
    report.broken(`${key}: ballot ${nameOf(later.ballot)} leaves out ${nameOf(earlier.ballot)}, which was decided.`);
}

/** A vote's history omits a proposer's older runs, so the votes that it can have been built on are searched too. */
function derivesFrom(polls: Polls, vote: CasVote, ballot: Ballot): boolean {
  const historyOf = ({ since, earlier, forgotten }: CasVote): string =>
    `${since} ${earlier.map((run) => `${nameOf(run.ballot)}<${run.since}`)} ${forgotten && nameOf(forgotten)}`;
  const isBase = (base: CasVote): boolean =>
    compareBallots(base.ballot, vote.ballot) < 0 && historyOf(voteOn(base, null, vote)) === historyOf(vote);
  return (
    descendsFrom(vote, ballot) !== 'no' ||
    polls.some((each) => isBase(each.vote) && derivesFrom(polls, each.vote, ballot))
  );
}

/** An acceptor's latest durable ballots by key, and its in-flight writes. */
interface Disk {
  /** The configuration epoch on disk. */
  readonly era: number;
  readonly promised: ByKey<Ballot>;
  readonly voted: ByKey<Ballot>;
  readonly writes: readonly { readonly id: number; readonly records: readonly CasRecord[] }[];
}

const EMPTY: Disk = { era: 0, promised: new ByKey(), voted: new ByKey(), writes: [] };

export const disksHold: Monitor<CasTypes, ReadonlyMap<string, Disk>> = {
  name: 'promises and votes are persisted before they are sent',
  init: new Map(),
  observe(disks, event, report) {
    if (event.type !== 'stepped') return disks;
    const { node, input, outputs } = event;
    let disk = disks.get(node) ?? EMPTY;
    if (input === null) disk = comeBack(disk, (event.core as CasPaxosCore).state, report);
    else if (input.type === 'refused') disk = { ...disk, writes: disk.writes.filter(({ id }) => id < input.id) };
    else if (input.type === 'persisted') disk = written(disk, input.id);
    for (const output of outputs)
      if (output.type === 'persist')
        disk = { ...disk, writes: [...disk.writes, { id: output.id, records: output.writes }] };
    for (const part of partsOf(event)) {
      if (part.type !== 'promise' && part.type !== 'accepted') continue;
      const on = part.type === 'promise' ? disk.promised.get(part.key) : disk.voted.get(part.key);
      if (on === undefined || compareBallots(on, part.ballot) < 0)
        report.broken(
          `${node} sends ${part.type} for ${part.key} in ${nameOf(part.ballot)}, which is not on its disk.`,
        );
    }
    return disk === disks.get(node) ? disks : new Map(disks).set(node, disk);
  },
};

/** After a restart, in-flight writes may or may not have survived. All durable ones must have. */
function comeBack({ era, promised }: Disk, s: CasPaxosCore['state'], report: Report): Disk {
  const isKept = s.members.era === era || keepsState(era, s.members, s.id, s.settings.incarnation);
  for (const [key, ballot] of isKept ? promised : []) {
    const cell = s.slots.get(key)?.durable.promised ?? s.floor;
    if (cell === null || compareBallots(cell, ballot) < 0)
      report.broken(`${s.id} has forgotten that it promised ${nameOf(ballot)} for ${key}.`);
  }
  const voted = Array.from(s.slots, ([key, { durable }]) => [key, durable.vote?.ballot] as const);
  return {
    era: s.members.era,
    promised: new ByKey<Ballot>().with(new Map(Array.from(s.slots, ([key, { durable }]) => [key, durable.promised!]))),
    voted: new ByKey<Ballot>().with(new Map(voted.filter((each): each is [string, Ballot] => each[1] !== undefined))),
    writes: [],
  };
}

function written(disk: Disk, id: number): Disk {
  let { era, promised, voted } = disk;
  const { writes } = disk;
  const after = { promised: new Map<string, Ballot>(), voted: new Map<string, Ballot>() };
  const raise = (which: 'promised' | 'voted', key: string, ballot: Ballot) => {
    const known = after[which].get(key) ?? { promised, voted }[which].get(key);
    if (known === undefined || compareBallots(ballot, known) > 0) after[which].set(key, ballot);
  };
  for (const write of writes) {
    if (write.id > id) break;
    for (const record of write.records) {
      if (record.type === 'identity' && record.members.era > era) {
        const { identity, members } = record;
        // A newly added node discards its promises from earlier configurations.
        if (!keepsState(era, members, identity.id, identity.incarnation)) {
          promised = voted = new ByKey();
          after.promised.clear();
          after.voted.clear();
        }
        era = members.era;
      }
      if (record.type === 'promise') raise('promised', record.key, record.ballot);
      if (record.type !== 'vote') continue;
      raise('voted', record.key, record.vote.ballot);
      raise('promised', record.key, nextBallot(record.vote.ballot));
    }
  }
  return {
    era,
    promised: promised.with(after.promised),
    voted: voted.with(after.voted),
    writes: writes.filter((write) => write.id > id),
  };
}

const MET = 'two proposers conflict';
const ADOPTED = 'a proposer adopts another proposer’s value';
const SHORT = 'a change takes one round trip';
const DROPPED = 'a tombstone is garbage-collected';
const AGAIN = 'a deleted key is written again';
const COMPACTED = 'the disk is compacted';

/** Coverage assertions, which show that a passing run exercised the interesting cases. */
export const casCoverage: Monitor<CasTypes, ReadonlySet<string>> = {
  name: 'sightings',
  init: new Set(),
  sometimes: [MET, ADOPTED, SHORT, DROPPED, AGAIN, COMPACTED],
  observe(dropped, event, report) {
    if (event.type !== 'stepped') return dropped;
    if (event.outputs.some((output) => output.type === 'persist' && output.compactTo !== undefined))
      report.sometimes(COMPACTED);
    let after = dropped;
    for (const part of partsOf(event)) {
      if (part.type === 'refused') report.sometimes(MET);
      if (part.type === 'forget') {
        report.sometimes(DROPPED);
        after = new Set(after).add(part.key);
      }
      if (part.type !== 'accept') continue;
      const { ballot, since, value, earlier } = part.vote;
      if (since < ballot.round) report.sometimes(SHORT);
      else if (earlier[0] !== undefined && earlier[0].ballot.id !== event.node) report.sometimes(ADOPTED);
      if (value !== null && after.has(part.key)) report.sometimes(AGAIN);
    }
    return after;
  },
  fingerprint: () => '',
};
