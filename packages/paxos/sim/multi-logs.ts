/** Checks that all state machines apply the same log, and provides coverage assertions. */
import type { Monitor, SimNode, System } from '@dsys/sim';
import { compareBallots, type LogState, type MultiPaxosTypes, type SlotEntry } from '../src/index.ts';
import { stateOf } from './multi-disks.ts';
import type { Op } from './multi-store.ts';

interface Logs {
  /** The value of each slot, as text. */
  readonly values: readonly string[];
  /** Each state machine's applied index. Undefined for a node that has just started. */
  readonly handed: Readonly<Record<string, number | undefined>>;
}

const NOOP = 'noop';
/** Includes the timestamp, which must also agree because sessions expire by it. */
const textOf = ({ timeMs, bytes }: Pick<SlotEntry, 'timeMs' | 'bytes'>): string => `${bytes.join()} at ${timeMs}`;

export const slotsAgree: Monitor<MultiPaxosTypes, Logs> = {
  name: 'a slot has one value, on every node',
  init: { values: [], handed: {} },
  only: ['recover', 'install', 'apply'],
  sometimes: ['a command is applied'],
  observe(logs, event, report) {
    if (event.type !== 'stepped') return logs;
    const { node, input, outputs } = event;
    let { values, handed } = logs;
    if (input === null) handed = { ...handed, [node]: undefined };
    for (const output of outputs) {
      if (output.type === 'install') handed = { ...handed, [node]: output.index };
      if (output.type !== 'apply') continue;
      const { entries, index: last } = output;
      if (entries.length > 0) report.sometimes('a command is applied');
      const known = values.slice();
      let next = 0;
      const first = handed[node] ?? (entries[0]?.index ?? last + 1) - 1;
      for (let index = first + 1; index <= last; index++) {
        const text = entries[next]?.index === index ? textOf(entries[next++] as SlotEntry) : NOOP;
        if (known[index] !== undefined && known[index] !== text)
          report.broken(`Slot ${index} was ${known[index]}, and is ${text} at ${node}.`);
        known[index] = text;
      }
      values = known;
      handed = { ...handed, [node]: last };
    }
    return values === logs.values && handed === logs.handed ? logs : { values, handed };
  },
  // The applied indexes are already part of the nodes' fingerprints.
  fingerprint: ({ values }) => values.join(';'),
};

const COVERAGE = {
  elected: 'a leader is elected',
  filled: 'a hole is filled',
  recovered: 'the value of an older leader is recovered',
  pages: 'a promise has two pages',
  fell: 'a slot has an earlier time than the one before',
  installed: 'a snapshot of the leader is installed',
  followerRead: 'a follower answers a read',
  superseded: 'a command is superseded',
  full: 'a disk is full',
} as const;

export const coverage: Monitor<MultiPaxosTypes, null> = {
  name: 'sightings',
  init: null,
  only: ['answered', 'refused', 'install', 'send', 'answer', 'event'],
  sometimes: Object.values(COVERAGE),
  observe(_none, event, report) {
    if (event.type === 'answered' && event.answer.outcome === 'superseded') report.sometimes(COVERAGE.superseded);
    if (event.type !== 'stepped') return null;
    const s = stateOf(event.core);
    if (event.input?.type === 'refused') report.sometimes(COVERAGE.full);
    for (const output of event.outputs) {
      // A node also installs its own snapshot at each start, which does not count.
      if (output.type === 'install' && output.name.startsWith('received')) report.sometimes(COVERAGE.installed);
      else if (output.type === 'send' && output.message.type === 'promise' && output.message.next !== null)
        report.sometimes(COVERAGE.pages);
      else if (output.type === 'answer' && output.answer.outcome === 'readable' && s.role !== 'leader')
        report.sometimes(COVERAGE.followerRead);
      else if (output.type === 'event' && output.event.type === 'role' && output.event.role === 'leader') {
        report.sometimes(COVERAGE.elected);
        for (const what of recoveredBy(s)) report.sometimes(what);
      }
    }
    return null;
  },
  fingerprint: () => '',
};

/** The votes that a new leader has found in slots that may have been chosen. */
function* recoveredBy({ log, chosenIndex, acceptedIndex, promised }: Readonly<LogState>): Generator<string> {
  for (let index = chosenIndex + 1; index <= acceptedIndex; index++) {
    const vote = log.at(index)!;
    if (compareBallots(vote.origin, promised!) !== 0) yield COVERAGE.recovered;
    else if (vote.kind === NOOP) yield COVERAGE.filled;
    if (vote.timeMs < (log.at(index - 1)?.timeMs ?? 0)) yield COVERAGE.fell;
  }
}

/** Allowed follower lag in slots, because clients keep sending requests. */
const MAX_LAG = 32;

/**
 * Convergence check after the fault-free phase: all nodes run and follow one leader, and state machines with equal
 * applied indexes are equal.
 */
export const logsConverged: NonNullable<System<MultiPaxosTypes, Op>['checkAfterRecovery']> = (world) => {
  const nodes = [...world.nodes.values()];
  const down = nodes.find(({ executor }) => executor === null);
  if (down !== undefined) return `${down.id} is down.`;
  const states = nodes.map(({ executor }) => stateOf(executor!.core));
  const leaders = states.filter(({ role }) => role === 'leader');
  const [leader] = leaders;
  if (leader === undefined || leaders.length > 1)
    return `${leaders.length} nodes lead: ${states.map(shown).join('; ')}.`;
  for (const state of states) {
    if (state.leader !== leader.id) return `${state.id} does not follow ${leader.id}: ${states.map(shown).join('; ')}.`;
    if (state.appliedIndex < leader.chosenIndex - MAX_LAG)
      return `${state.id} is behind: ${states.map(shown).join('; ')}.`;
  }
  for (const one of nodes)
    for (const other of nodes)
      if (isAsFar(one, other) && one.machine.fingerprint() !== other.machine.fingerprint())
        return `${one.id} and ${other.id} have the same applied index but different states.`;
  return null;
};

const isAsFar = (one: SimNode<MultiPaxosTypes>, other: SimNode<MultiPaxosTypes>): boolean =>
  one.work === null &&
  other.work === null &&
  stateOf(one.executor!.core).appliedIndex === stateOf(other.executor!.core).appliedIndex;

const shown = ({ id, role, leader, promised, log, chosenIndex, appliedIndex }: Readonly<LogState>): string =>
  `${id} ${role} of round ${promised?.round}, leader ${leader}, log ..${log.lastIndex}, chosen ${chosenIndex}, applied ${appliedIndex}`;
