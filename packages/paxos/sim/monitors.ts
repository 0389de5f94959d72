/** Paxos invariants for a sequence of instances (Paxos Made Simple §2.1 and §2.2). */

import { PersistentArray } from '@dsys/scenario-kit/systems';
import type { Monitor, Report, WorldEvent } from '@dsys/sim';
import { type Ballot, compareBallots, type PaxosRecord, type PaxosState, type Vote } from '../src/index.ts';
import { textOf } from './decisions.ts';
import { stateOf } from './instance.ts';
import { isQuorum } from './quorums.ts';
import type { Row, RowTypes } from './row.ts';

type Event = WorldEvent<RowTypes>;

export const stateIn = ({ core }: Extract<Event, { type: 'stepped' }>, instance: number): Readonly<PaxosState> => {
  const { cores, settled } = core as Row;
  return stateOf((cores.get(instance) ?? settled.get(instance))!);
};

interface Decision {
  readonly proposed: readonly string[];
  readonly chosen: string | null;
}

const UNDECIDED: Decision = { proposed: [], chosen: null };

export const decisionsAgree: Monitor<RowTypes, PersistentArray<Decision>> = {
  name: 'each instance decides exactly one proposed value',
  init: new PersistentArray(),
  sometimes: ['a value is chosen'],
  observe(decisions, event, report) {
    if (event.type === 'asked') {
      const { key, value } = event.event;
      const known = decisions.get(Number(key)) ?? UNDECIDED;
      return decisions.set(Number(key), { ...known, proposed: [...known.proposed, value as string] });
    }
    if (event.type !== 'stepped') return decisions;
    let after = decisions;
    for (const output of event.outputs) {
      if (output.type !== 'event' || output.event.type !== 'chosen') continue;
      const { instance } = output.event;
      const value = textOf(output.event.value);
      const { proposed, chosen } = after.get(instance) ?? UNDECIDED;
      if (!proposed.includes(value)) report.broken(`Instance ${instance}: ${value} was never proposed.`);
      if (chosen !== null && chosen !== value)
        report.broken(`Instance ${instance}: ${chosen} was chosen, and then ${value}.`);
      if (chosen !== null) continue;
      report.sometimes('a value is chosen');
      after = after.set(instance, { proposed, chosen: value });
    }
    return after;
  },
};

/** The acceptors that have voted for a value in a ballot, with their votes on disk. */
interface Poll {
  readonly vote: Vote;
  readonly voters: readonly string[];
}

/** A value is chosen once a quorum has voted for it, whether or not any node learns that. */
export const votesAgree: Monitor<RowTypes, PersistentArray<readonly Poll[]>> = {
  name: 'quorums vote for one value',
  init: new PersistentArray(),
  observe(polls, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'persisted') return polls;
    let after = polls;
    for (const instance of (event.core as Row).touched) {
      const state = stateIn(event, instance);
      const { vote } = state.durable;
      if (vote === null) continue;
      const known = after.get(instance) ?? [];
      const poll = known.find((each) => isSame(each.vote, vote)) ?? { vote, voters: [] };
      const { ballot } = vote;
      if (ballot.round > 0 && known.some((each) => each !== poll && compareBallots(each.vote.ballot, ballot) === 0))
        report.broken(`Instance ${instance}: a ballot of round ${ballot.round} has votes for two values.`);
      if (poll.voters.includes(event.node)) continue;
      const counted = [
        ...known.filter((each) => each !== poll),
        { vote: poll.vote, voters: [...poll.voters, event.node] },
      ];
      after = after.set(instance, counted);
      const chosen = new Set(counted.filter((each) => isChosen(each, state)).map((each) => textOf(each.vote.value)));
      if (chosen.size > 1)
        report.broken(`Instance ${instance}: quorums have voted for ${[...chosen].join(' and for ')}.`);
    }
    return after;
  },
};

const isSame = (a: Vote, b: Vote): boolean =>
  compareBallots(a.ballot, b.ballot) === 0 && textOf(a.value) === textOf(b.value);

function isChosen({ vote, voters }: Poll, { instance }: Readonly<PaxosState>): boolean {
  const quorums = vote.ballot.round === 0 ? instance.fast : instance.phase2;
  return quorums !== null && isQuorum(quorums, (acceptor) => voters.includes(acceptor));
}

/** An acceptor's highest ballots in one instance: durable, in flight, and sent. */
interface Memory {
  readonly durable: Ballot | null;
  readonly writes: readonly { readonly id: number; readonly ballot: Ballot }[];
  readonly highestSent: Ballot | null;
}

const EMPTY: Memory = { durable: null, writes: [], highestSent: null };

/** The ballots of one instance by acceptor. Acceptors that know the decision are omitted. */
type Memories = ReadonlyMap<string, Memory>;

const NO_MEMORIES: Memories = new Map();

/** Tracks the expected disk contents independently of the cores. */
export const memoriesLast: Monitor<RowTypes, PersistentArray<Memories>> = {
  name: 'an acceptor persists a ballot before sending it, and never loses it',
  init: new PersistentArray(),
  observe(memories, event, report) {
    if (event.type !== 'stepped') return memories;
    const { node, input, outputs } = event;
    if (input === null) return comeBack(memories, event, report);
    let after = memories;
    const of = (instance: number) => after.get(instance)?.get(node);
    const change = (instance: number, to: (memory: Memory) => Memory) => {
      after = withMemory(after, instance, node, to(of(instance) ?? EMPTY));
    };
    const touched = (event.core as Row).touched.filter((instance) => of(instance) !== undefined);
    if (input.type === 'persisted')
      for (const instance of touched)
        change(instance, ({ durable, writes, highestSent }) => ({
          durable: writes.findLast(({ id }) => id <= input.id)?.ballot ?? durable,
          writes: writes.filter(({ id }) => id > input.id),
          highestSent,
        }));
    if (input.type === 'refused')
      for (const instance of touched)
        change(instance, (memory) => ({ ...memory, writes: memory.writes.filter(({ id }) => id < input.id) }));
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'chosen')
        after = withMemory(after, output.event.instance, node, null);
      if (output.type === 'persist') {
        const ballot = ballotIn(output.writes.it);
        if (ballot !== null)
          change(output.writes.instance, (memory) => ({
            ...memory,
            writes: [...memory.writes, { id: output.id, ballot }],
          }));
      }
      if (output.type !== 'send') continue;
      const { instance, it } = output.message;
      // The coordinator must vote before it requests votes, because its ballot has no boot number.
      const isOfCoordinator = it.type === 'accept' && it.ballot.round === 1 && it.ballot.boot === 0;
      if (it.type !== 'promise' && it.type !== 'accepted' && !isOfCoordinator) continue;
      const { durable } = of(instance) ?? EMPTY;
      if (durable === null || compareBallots(it.ballot, durable) > 0)
        report.broken(`Instance ${instance}: ${node} sends a ballot of round ${it.ballot.round} before persisting it.`);
      change(instance, (memory) => ({ ...memory, highestSent: highest(memory.highestSent, it.ballot) }));
    }
    return after;
  },
};

/** Checks a restarted node's recovered ballots. They are irrelevant if it knows the decision. */
function comeBack(
  memories: PersistentArray<Memories>,
  { node, core }: Extract<Event, { type: 'stepped' }>,
  report: Report,
): PersistentArray<Memories> {
  const { cores, settled } = core as Row;
  const known = [...memories.entries()].filter(([, of]) => of.has(node));
  let after = memories;
  for (const instance of new Set([...known.map(([instance]) => instance), ...cores.keys()])) {
    const started = cores.get(instance);
    const { promised = null, chosen = null } = started === undefined ? {} : stateOf(started).saved;
    if (chosen !== null || settled.has(instance)) {
      after = withMemory(after, instance, node, null);
      continue;
    }
    const highestSent = memories.get(instance)?.get(node)?.highestSent ?? null;
    if (highestSent !== null && (promised === null || compareBallots(promised, highestSent) < 0))
      report.broken(`Instance ${instance}: ${node} has forgotten a ballot of round ${highestSent.round}.`);
    after = withMemory(after, instance, node, { durable: promised, writes: [], highestSent });
  }
  return after;
}

function withMemory(
  memories: PersistentArray<Memories>,
  instance: number,
  node: string,
  memory: Memory | null,
): PersistentArray<Memories> {
  const known = memories.get(instance) ?? NO_MEMORIES;
  if (memory === null && !known.has(node)) return memories;
  const after = new Map(known);
  if (memory === null) after.delete(node);
  else after.set(node, memory);
  return memories.set(instance, after);
}

const highest = (a: Ballot | null, b: Ballot): Ballot => (a === null || compareBallots(b, a) > 0 ? b : a);

function ballotIn(records: readonly PaxosRecord[]): Ballot | null {
  let ballot: Ballot | null = null;
  for (const record of records)
    if (record.type === 'promise' || record.type === 'vote') ballot = highest(ballot, record.ballot);
  return ballot;
}
