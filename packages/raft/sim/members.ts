/** A workload with membership changes and leadership transfers, and its monitors. */
import { below, type Random } from '@dsys/core';
import type { HistoryEvent, Judgement, Monitor, Report, System, Workload, World } from '@dsys/sim';
import type { Configuration, Member, RaftEvent, RaftState, RaftTypes } from '../src/index.ts';
import { diskName, ofNode, withNode } from './by-node.ts';
import { majorityOf } from './quorums.ts';
import { stateOf } from './variants.ts';
import { judge, type Op, workload } from './workload.ts';

/** Targets are lists of ids. */
export type MembersOp =
  | Op
  | { readonly f: 'change'; readonly voters: readonly string[]; readonly learners: readonly string[] }
  | { readonly f: 'transfer'; readonly to: string };

/** The nodes that may be members. */
export const POOL: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
/** The initial members. */
export const INITIAL_MEMBERS: readonly string[] = POOL.slice(0, 3);

/** The member with this id and its first disk. */
export const memberOf = (id: string): Member => ({ id, incarnation: 1, address: id });

/**
 * The percentage of requests that are changes or transfers instead of operations of `of`. There are none in the
 * fault-free phase, so that the cluster can converge.
 */
interface Unrest {
  readonly changes?: number;
  readonly transfers?: number;
  readonly pool?: readonly string[];
  /** The minimum number of voters in a target. The maximum is four. */
  readonly minVoters?: number;
  readonly of?: Workload<RaftTypes, Op>;
}

/** Clients that change the membership and transfer leadership. */
export const membersWorkload = ({
  changes = 6,
  transfers = 2,
  pool = POOL,
  minVoters = 2,
  of = workload,
}: Unrest = {}): Workload<RaftTypes, MembersOp> => ({
  next(random, client, count, isPeaceful) {
    const op = of.next(random, client, count, isPeaceful);
    if (op.f === 'add') return op; // The second of a pair must follow its first.
    const kind = isPeaceful ? 100 : below(random, 100);
    if (kind < transfers) return { f: 'transfer', to: pool[below(random, pool.length)]! };
    return kind < transfers + changes ? drawTarget(random, pool, minVoters) : op;
  },
  describe(op) {
    if (op.f === 'change') return { f: 'change', value: `${op.voters.join()};${op.learners.join()}` };
    return op.f === 'transfer' ? { f: 'transfer', value: op.to } : workload.describe(op);
  },
  input(op, ref, diskOf) {
    if (op.f === 'transfer') return { type: 'transfer', ref, to: op.to };
    if (op.f !== 'change') return workload.input(op, ref, diskOf);
    const named = (ids: readonly string[]) => ids.map((id) => ({ ...memberOf(id), incarnation: diskOf(id) }));
    const target = { voters: named(op.voters), learners: named(op.learners) };
    return { type: 'changeMembers', ref, target };
  },
  outcome(op, answer, machine) {
    if (op.f !== 'change' && op.f !== 'transfer') return workload.outcome(op, answer, machine);
    if (answer.outcome === 'changed' || answer.outcome === 'transferred') return { type: 'ok' };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
});

/** Returns a random target of up to four voters, sometimes with a learner. */
function drawTarget(random: Random, pool: readonly string[], minVoters: number): MembersOp {
  const drawn = pool.slice();
  for (let i = drawn.length - 1; i > 0; i--) {
    const j = below(random, i + 1);
    [drawn[i], drawn[j]] = [drawn[j]!, drawn[i]!];
  }
  const count = minVoters + below(random, 5 - minVoters);
  return {
    f: 'change',
    voters: drawn.slice(0, count).sort(),
    learners: below(random, 3) === 0 ? drawn.slice(count, count + 1) : [],
  };
}

/** Checks that the registers are linearizable across membership changes. */
export const judgeMembers = (history: readonly HistoryEvent[]): Judgement =>
  judge(history.filter(({ f }) => f !== 'change' && f !== 'transfer'));

/**
 * Checks the conditions for a safe membership change (thesis §4.1): the previous configuration and an entry of the
 * leader's term are committed (R1), and the quorums intersect (R13).
 */
export const oneChangeAtATime: Monitor<RaftTypes, null> = {
  name: 'one change of membership at a time',
  init: null,
  only: ['event'],
  observe(_none, event, report) {
    if (event.type !== 'stepped' || event.input === null) return null;
    const s = stateOf(event.core);
    for (const output of event.outputs) {
      if (output.type !== 'event' || output.event.type !== 'configuration') continue;
      if (output.event.what !== 'appended' || s.role !== 'leader') continue;
      const before = s.configurations.findLast(({ index }) => index < (output.event as { index: number }).index)!;
      if (before.index > s.commitIndex)
        report.broken(
          `${event.node} changes members at ${output.event.index}, but the change at ${before.index} is not committed.`,
        );
      if (s.commitIndex < s.termStartIndex)
        report.broken(`${event.node} changes members before anything of term ${s.term} is committed.`);
      if (!doMeet(before.configuration, output.event.configuration))
        report.broken(`${event.node} changes members at ${output.event.index}, and both may decide without the other.`);
    }
    return null;
  },
};

/** Whether every quorum of one configuration shares a disk with every quorum of the next (thesis Figure 4.3). */
const doMeet = (before: Configuration, next: Configuration): boolean =>
  halvesOf(before).some((a) =>
    halvesOf(next).some((b) => majorityOf(a.length) + majorityOf(b.length) > new Set([...a, ...b]).size),
  );

const halvesOf = ({ voters, outgoing }: Configuration): string[][] =>
  [voters, outgoing ?? voters].map((half) => half.map(({ id, incarnation }) => diskName(id, incarnation)));

/** The votes for a candidate, by the names of the voters' disks. */
interface Campaign {
  readonly node: string;
  readonly term: number;
  readonly by: readonly string[];
}

/**
 * Recounts the votes (Raft §5.2, §6): a leader needs a majority of the voters, and of the outgoing voters during joint
 * consensus.
 */
export const majoritiesElect: Monitor<RaftTypes, readonly Campaign[]> = {
  name: 'a leader has the votes of every required majority',
  init: [],
  only: ['receive', 'event'],
  observe(campaigns, event, report) {
    if (event.type !== 'stepped' || event.input === null) return campaigns;
    const { node, input, outputs } = event;
    let known = campaigns;
    if (input.type === 'receive' && input.message.type === 'vote' && input.message.granted) {
      const { term, incarnation } = input.message;
      const { term: newest, by } = ofNode(known, node) ?? { term: 0, by: [] };
      const voter = diskName(input.from, incarnation);
      // Votes of an earlier campaign may come late.
      if (term >= newest) known = withNode(known, { node, term, by: term > newest ? [voter] : [...by, voter] });
    }
    for (const output of outputs) {
      if (output.type !== 'event' || output.event.type !== 'role' || output.event.role !== 'leader') continue;
      const { configuration, identity, term } = stateOf(event.core);
      const campaign = ofNode(known, node);
      const by = [diskName(node, identity.incarnation), ...(campaign?.term === term ? campaign.by : [])];
      for (const half of [configuration.voters, configuration.outgoing ?? configuration.voters])
        if (2 * half.filter((voter) => by.includes(diskName(voter.id, voter.incarnation))).length <= half.length)
          report.broken(`${node} leads term ${term} with the votes of ${by.join()}; ${half.length} decide.`);
    }
    return known;
  },
  fingerprint: (campaigns, rename) =>
    campaigns.map(({ node, term, by }) => `${rename(node)}${term}${by.map(rename).sort().join()}`).join(';'),
};

export const MEMBER_COVERAGE = {
  changed: 'members change',
  joint: 'a joint configuration is in force',
  leftLater: 'a joint configuration is left by a later leader',
  promoted: 'a learner is promoted',
  truncated: 'a membership change is truncated',
  leaves: 'a leader leaves, and hands over',
  transferred: 'leadership is transferred',
  'not-transferred': 'a leadership transfer fails',
  transferring: 'a command is rejected during a leadership transfer',
  removalLearned: 'a removed node learns of its removal',
} as const;

/** Records coverage only. Its state is the index of the latest committed configuration. */
export const memberCoverage: Monitor<RaftTypes, number> = {
  name: 'coverage of membership changes',
  init: 0,
  sometimes: Object.values(MEMBER_COVERAGE),
  only: ['answered', 'event'],
  observe(newest, event, report) {
    if (event.type === 'answered') {
      const { outcome } = event.answer;
      if (outcome in MEMBER_COVERAGE) report.sometimes(MEMBER_COVERAGE[outcome as keyof typeof MEMBER_COVERAGE]);
      return newest;
    }
    if (event.type !== 'stepped' || event.input === null) return newest;
    const s = stateOf(event.core);
    let index = newest;
    for (const output of event.outputs) {
      if (output.type !== 'event') continue;
      if (output.event.type === 'configuration' && output.event.what === 'committed')
        index = Math.max(index, output.event.index);
      seeEvent(s, output.event, index, report);
    }
    return index;
  },
  fingerprint: () => '',
};

function seeEvent(s: RaftState, event: RaftEvent, newest: number, report: Report): void {
  if (event.type === 'transfer') {
    if (event.what === 'begun' && s.transfer?.ref === null) report.sometimes(MEMBER_COVERAGE.leaves);
    return;
  }
  if (event.type !== 'configuration') return;
  const { what, index, configuration } = event;
  if (what === 'fallen') report.sometimes(MEMBER_COVERAGE.truncated);
  else if (what === 'committed') {
    // A removed leader already knows.
    if (s.role !== 'leader' && index === newest && !allIds(configuration).includes(s.id))
      report.sometimes(MEMBER_COVERAGE.removalLearned);
  } else if (s.role === 'leader') {
    const before = s.configurations.findLast((each) => each.index < index)!;
    if (configuration.outgoing !== null) report.sometimes(MEMBER_COVERAGE.joint);
    if (before.configuration.outgoing !== null && before.index < s.termStartIndex)
      report.sometimes(MEMBER_COVERAGE.leftLater);
    const learned = before.configuration.learners.map(({ id }) => id);
    if (configuration.voters.some(({ id }) => learned.includes(id))) report.sometimes(MEMBER_COVERAGE.promoted);
  }
}

const allIds = ({ voters, outgoing, learners }: Configuration): string[] =>
  [...voters, ...(outgoing ?? []), ...learners].map(({ id }) => id);

/** Clients keep sending requests, so followers may lag by this many entries. */
const MAX_LAG = 32;

/**
 * Checks convergence after the fault-free phase. All voters are running, follow one leader and have its entries, unless
 * a transfer or membership change is in progress. Other nodes may lag, but must not diverge.
 */
export const checkMembersConverged: NonNullable<System<RaftTypes, MembersOp>['checkAfterRecovery']> = (
  world: World<RaftTypes, MembersOp>,
) => {
  const nodes = [...world.nodes.values()];
  const down = nodes.find((node) => node.executor === null || !node.isUp);
  if (down !== undefined) return `${down.id} does not run.`;
  const states = nodes.map((node) => stateOf(node.executor!.core));
  if (states.some(({ transfer, isTransferTarget, change }) => transfer !== null || isTransferTarget || change !== null))
    return null;
  const leader = states.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
  if (leader === undefined) return `There is no leader: ${states.map(shown).join('; ')}.`;
  if (leader.commitIndex < leader.termStartIndex) return `${leader.id} leads, and has committed nothing.`;
  if (leader.configuration.outgoing !== null) return `${leader.id} does not leave its joint configuration.`;
  const { index } = leader.configurations.at(-1)!;
  if (index <= leader.commitIndex && !leader.configuration.voters.some(({ id }) => id === leader.id))
    return `${leader.id} was removed, but is still leader.`;
  for (const state of states) {
    const end = Math.min(state.commitIndex, leader.log.lastIndex);
    if (end >= state.log.baseIndex && end >= leader.log.baseIndex && state.log.termAt(end) !== leader.log.termAt(end))
      return `${state.id} and ${leader.id} have different entries at ${end}.`;
    const { id: self, identity } = state;
    if (!leader.configuration.voters.some(({ id, incarnation }) => id === self && incarnation === identity.incarnation))
      continue;
    if (state.term !== leader.term || state.leader !== leader.id)
      return `${state.id} does not follow ${leader.id}: ${states.map(shown).join('; ')}.`;
    if (state.appliedIndex < leader.commitIndex - MAX_LAG)
      return `${state.id} is behind: ${states.map(shown).join('; ')}.`;
  }
  return null;
};

const shown = ({ id, role, term, leader, log, commitIndex, configuration }: RaftState): string =>
  `${id} ${role} of term ${term}, leader ${leader}, log ..${log.lastIndex}, committed ${commitIndex}, voters ${configuration.voters.map((voter) => voter.id)}`;
