/** Workload and monitors for Multi-Paxos reconfiguration and leadership transfer. */
import { below, type Random } from '@dsys/core';
import type { HistoryEvent, Judgement, Monitor, System, Workload } from '@dsys/sim';
import { compareBallots, type LogState, type MultiPaxosTypes } from '../src/index.ts';
import { stateOf } from './multi-disks.ts';
import { judge, type Op, workload } from './multi-store.ts';

/** Targets are lists of ids. */
export type MembersOp =
  | Op
  | { readonly f: 'change'; readonly voters: readonly string[]; readonly learners: readonly string[] }
  | { readonly f: 'transfer'; readonly to: string };

/** All nodes that can become members. The first three are the initial members. */
export const POOL: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const INITIAL_MEMBERS: readonly string[] = POOL.slice(0, 3);

/**
 * Percentages of requests that change the membership (to between `minVoters` and four voters) or transfer leadership.
 * There are none in the fault-free phase.
 */
interface Unrest {
  readonly changes?: number;
  readonly transfers?: number;
  readonly minVoters?: number;
}

export const membersWorkload = ({
  changes = 8,
  transfers = 3,
  minVoters = 2,
}: Unrest = {}): Workload<MultiPaxosTypes, MembersOp> => ({
  next(random, client, count, isPeaceful) {
    const op = workload.next(random, client, count, isPeaceful);
    if (op.f === 'add' || isPeaceful) return op; // Keep the two requests of a pair together.
    const kind = below(random, 100);
    if (kind < changes) return drawTarget(random, minVoters);
    return kind < changes + transfers ? { f: 'transfer', to: POOL[below(random, POOL.length)]! } : op;
  },
  describe(op) {
    if (op.f === 'transfer') return { f: 'transfer', value: op.to };
    return op.f === 'change'
      ? { f: 'change', value: `${op.voters.join()};${op.learners.join()}` }
      : workload.describe(op);
  },
  input(op, ref, diskOf) {
    if (op.f === 'transfer') return { type: 'transfer', ref, to: op.to };
    if (op.f !== 'change') return workload.input(op, ref, diskOf);
    const named = (ids: readonly string[]) => ids.map((id) => ({ id, incarnation: diskOf(id), address: id }));
    const target = { voters: named(op.voters), learners: named(op.learners) };
    return { type: 'changeMembers', ref, target };
  },
  outcome(op, answer, machine) {
    if (op.f !== 'change' && op.f !== 'transfer') return workload.outcome(op, answer, machine);
    if (answer.outcome === 'changed' || answer.outcome === 'transferred') return { type: 'ok' };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
});

function drawTarget(random: Random, minVoters: number): MembersOp {
  const drawn = POOL.slice();
  for (let i = drawn.length - 1; i > 0; i--) {
    const j = below(random, i + 1);
    [drawn[i], drawn[j]] = [drawn[j]!, drawn[i]!];
  }
  const count = minVoters + below(random, 5 - minVoters);
  const learners = below(random, 3) === 0 ? drawn.slice(count, count + 1) : [];
  return { f: 'change', voters: drawn.slice(0, count).sort(), learners };
}

/** Checks that the registers are linearizable across reconfigurations. */
export const judgeMembers = (history: readonly HistoryEvent[]): Judgement =>
  judge(history.filter(({ f }) => f !== 'change' && f !== 'transfer'));

const COVERAGE = {
  changed: 'members change',
  transferred: 'leadership is transferred',
  recovery: 'members change in the middle of a recovery',
  filled: 'slots are filled until new members decide',
  left: 'a removed leader steps down',
  both: 'a leader is elected by old members and new ones',
} as const;

/** Checks that all nodes agree on each slot's configuration. */
export const membersAgree: Monitor<MultiPaxosTypes, Readonly<Record<number, string>>> = {
  name: 'a slot has one list of members, on every node',
  init: {},
  sometimes: Object.values(COVERAGE),
  observe(known, event, report) {
    if (event.type === 'answered' && event.answer.outcome === 'changed') report.sometimes(COVERAGE.changed);
    if (event.type === 'answered' && event.answer.outcome === 'transferred') report.sometimes(COVERAGE.transferred);
    if (event.type !== 'stepped') return known;
    const s = stateOf(event.core);
    let all = known;
    for (const output of event.outputs) {
      if (output.type !== 'event') continue;
      if (output.event.type === 'role') see(s, output.event, report.sometimes);
      if (output.event.type !== 'configuration') continue;
      const { index, from, configuration } = output.event;
      const text = JSON.stringify([from, configuration]);
      if (all[index] !== undefined && all[index] !== text)
        report.broken(`Slot ${index} gave the members ${all[index]}, and gives ${text} at ${s.id}.`);
      all = { ...all, [index]: text };
    }
    if (s.leading !== null && s.log.lastIndex > s.chosenIndex && s.log.at(s.log.lastIndex)?.kind === 'noop')
      if (s.epochs.at(-1)!.from === s.log.lastIndex + 1) report.sometimes(COVERAGE.filled);
    return all;
  },
  fingerprint: (known) => JSON.stringify(known),
};

function see(
  s: Readonly<LogState>,
  { role, reason }: { readonly role: string; readonly reason: string },
  sometimes: (what: string) => void,
): void {
  if (reason === 'left out') sometimes(COVERAGE.left);
  if (role !== 'leader') return;
  if (s.leading !== null && s.leading.stopIndex !== null) sometimes(COVERAGE.recovery);
  if (s.epochs.at(-1)!.from > s.chosenIndex + 1) sometimes(COVERAGE.both);
}

const NEW_DISK = 'a new disk votes';

/** Coverage assertion that a node becomes leader after losing its disk. */
export const newDisks: Monitor<MultiPaxosTypes, null> = {
  name: 'disks that are lost',
  init: null,
  sometimes: [NEW_DISK],
  observe(_none, event, report) {
    if (event.type !== 'stepped' || stateOf(event.core).settings.incarnation === 1) return null;
    for (const output of event.outputs)
      if (output.type === 'event' && output.event.type === 'role' && output.event.role === 'leader')
        report.sometimes(NEW_DISK);
    return null;
  },
  fingerprint: () => '',
};

/** Allowed follower lag in slots, because clients keep sending requests. */
const MAX_LAG = 32;

/**
 * Convergence check after the fault-free phase: all current voters follow one leader and have its slots. Other nodes
 * may lag but must not diverge.
 */
export const membersConverged: NonNullable<System<MultiPaxosTypes, MembersOp>['checkAfterRecovery']> = (world) => {
  const nodes = [...world.nodes.values()];
  const down = nodes.find(({ executor }) => executor === null);
  if (down !== undefined) return `${down.id} is down.`;
  const states = nodes.map(({ executor }) => stateOf(executor!.core));
  const [leader] = states
    .filter(({ role }) => role === 'leader')
    .sort((a, b) => compareBallots(b.promised!, a.promised!));
  if (leader === undefined) return `There is no leader: ${states.map(shown).join('; ')}.`;
  // A change requested just before the fault-free phase may still be in progress.
  if (leader.leading!.change !== null) return null;
  const { from, members } = leader.epochs.at(-1)!;
  if (from > leader.chosenIndex + 1)
    return `The configuration of slot ${from} does not take effect: ${states.map(shown).join('; ')}.`;
  for (const state of states) {
    const { id: self, settings } = state;
    if (!members.voters.some(({ id, incarnation }) => id === self && incarnation === settings.incarnation)) continue;
    if (state.leader !== leader.id) return `${self} does not follow ${leader.id}: ${states.map(shown).join('; ')}.`;
    if (state.appliedIndex < leader.chosenIndex - MAX_LAG) return `${self} is behind: ${states.map(shown).join('; ')}.`;
  }
  return null;
};

const shown = ({ id, role, leader, promised, log, chosenIndex, epochs }: Readonly<LogState>): string => {
  const last = epochs.at(-1);
  const voters = last?.members.voters.map((voter) => `${voter.id}#${voter.incarnation}`);
  return `${id} ${role} of round ${promised?.round}, leader ${leader}, log ..${log.lastIndex}, chosen ${chosenIndex}, voters ${voters} from ${last?.from}`;
};
