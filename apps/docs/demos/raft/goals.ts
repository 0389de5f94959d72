/** The goals of Raft. */
import type { RaftTypes } from '@dsys/raft';
import { cutLinks } from '../player/acts.ts';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { stagesUpTo } from '../player/states.ts';
import { OVERWRITTEN } from './figure8.ts';
import { changedTo, isInitialMember, nonVoterRole } from './members.ts';
import { firstTruncated, statesOf } from './narration.ts';
import { hasQuorum } from './quorum.ts';
import {
  applied,
  election,
  figure8,
  healed,
  moved,
  oldTermsLost,
  repaired,
  split,
  upgraded,
  votedTwice,
} from './scenarios.ts';
import { wordsOf } from './word-list.ts';

const leads = (stage: Stage<RaftTypes>): boolean => [...statesOf(stage).values()].some(({ role }) => role === 'leader');

/** A majority, by the log of one of them, has applied a word. */
function isApplied(stage: Stage<RaftTypes>): boolean {
  const { nodes } = stage.world;
  const has = (id: string): boolean => nodes.get(id)!.isUp && wordsOf(nodes.get(id)!.machine).length > 0;
  return [...statesOf(stage).values()].some(({ id, configuration }) => has(id) && hasQuorum(configuration, has));
}

/** How many events the splitting of a vote may take. */
const SPLIT_WITHIN = 10;

/** The newest term has several candidates, all votes are on disk, and no candidate has a majority. */
function isSplit(stage: Stage<RaftTypes>): boolean {
  const states = statesOf(stage);
  const [newest] = [...states.values()].sort((a, b) => b.term - a.term);
  if (newest === undefined) return false; // All nodes are down.
  const { configuration, term } = newest;
  const votes = configuration.voters.map(({ id }) => {
    const durable = states.get(id)?.durable;
    return durable?.term === term ? durable.votedFor : null;
  });
  const votedFor = (candidate: string | null) => (id: string) => states.get(id)?.durable.votedFor === candidate;
  return (
    !votes.includes(null) && new Set(votes).size > 1 && !votes.some((each) => hasQuorum(configuration, votedFor(each)))
  );
}

/** A follower's entries were overwritten. */
const hasHealed = (before: Stage<RaftTypes>, after: Stage<RaftTypes>): boolean => {
  const known = statesOf(before);
  return [...statesOf(after)].some(([id, is]) => {
    const was = known.get(id);
    const truncated = was === undefined ? null : firstTruncated(was, is);
    return truncated !== null && truncated <= is.log.lastIndex;
  });
};

const times = (world: Stage<RaftTypes>['world']): number => world.sometimes()[OVERWRITTEN] ?? 0;

/**
 * The node elected after a commit was acknowledged to a client, while another node is down or partitioned. Null if
 * there is none.
 */
function electedDespiteFaults(before: Stage<RaftTypes>, after: Stage<RaftTypes>): string | null {
  const { world } = after;
  const isCommitted = world.history().some(({ type, f }) => type === 'ok' && f === 'propose');
  const hasFault = cutLinks(world).length > 0 || [...world.nodes.values()].some(({ isUp }) => !isUp);
  if (!isCommitted || !hasFault) return null;
  const known = statesOf(before);
  const [id] =
    [...statesOf(after)].find(([node, { role }]) => role === 'leader' && known.get(node)?.role === 'candidate') ?? [];
  return id ?? null;
}

/** Three new voters have replaced the three first ones, and a command was answered during that change. */
function hasMoved({ world }: Stage<RaftTypes>): boolean {
  const newNodes = world.system.nodes.filter((id) => !isInitialMember(world.system, id));
  if (world.system.nodes.length !== 2 * newNodes.length) return false;

  const seen = world.history();
  const answered = seen.findIndex(({ type, value }) => type === 'ok' && value === changedTo(newNodes));
  if (answered === -1) return false;

  // A node refuses a change at once, for example during another one.
  const asked = seen.findLastIndex(
    ({ type, f }, i) => i < answered && type === 'invoke' && f === 'change' && seen[i + 1]!.type !== 'fail',
  );
  return seen.slice(asked, answered).some(({ type, f }) => type === 'ok' && f === 'propose');
}

/** Whether the node has had an entry after this index while that entry was committed. */
const hadCommittedAfter = (stage: Stage<RaftTypes>, id: string, index: number): boolean =>
  stagesUpTo(stage).some((each) => {
    const states = statesOf(each);
    const node = states.get(id);
    if (node === undefined || node.recovery !== null || node.durable.lastIndex <= index) return false;
    return states.values().some(({ commitIndex }) => commitIndex > index);
  });

/** A node that had lost committed entries ends its recovery. */
const isRepaired = (before: Stage<RaftTypes>, after: Stage<RaftTypes>): boolean =>
  [...statesOf(before)].some(
    ([id, { recovery }]) =>
      recovery !== null &&
      statesOf(after).get(id)?.recovery === null &&
      hadCommittedAfter(before, id, recovery.keptIndex),
  );

/** Whether a majority of the voters is running. */
function isAvailable(stage: Stage<RaftTypes>): boolean {
  const states = statesOf(stage);
  const voters = [...states.values()].filter((state) => nonVoterRole(state) === null);
  return voters.some(({ configuration }) => hasQuorum(configuration, (id) => states.has(id)));
}

/** Every voter speaks the bytes of the next release. */
const isUpgraded = (stage: Stage<RaftTypes>): boolean => {
  const states = statesOf(stage);
  const [first] = states.values();
  return first?.configuration.voters.every(({ id }) => states.get(id)?.version.spoken === 2) ?? false;
};

/** The invariants that detect this. */
const LOST = ['Leader Completeness', 'State Machine Safety'];

export const goals: readonly SceneGoal<RaftTypes>[] = [
  {
    id: 'elect',
    title: 'Have a leader elected.',
    hint: 'Let a node time out and its disk flush; deliver RequestVote to another, let that disk flush, and deliver the vote.',
    solution: election,
    reachedBy: (_before, _action, after) => leads(after),
  },
  {
    id: 'commit',
    title: 'Have a command applied by a majority.',
    hint: 'Propose to the leader. A majority must have the entry on disk; the others learn of the commit with the leader’s next message.',
    solution: applied,
    reachedBy: (_before, _action, after) => isApplied(after),
  },
  {
    id: 'split',
    title: 'Split the vote in ten events: every vote of a term is on disk, and no candidate can win.',
    hint: 'Let several time out before a RequestVote arrives. The next one to time out begins a new term.',
    solution: split,
    reachedBy: (_before, _action, after) => after.events <= SPLIT_WITHIN && isSplit(after),
  },
  {
    id: 'heal',
    title: 'Heal a diverged log: a node gives up entries that were never committed, and takes the leader’s.',
    hint: 'Cut a leader off, and propose to it. Have another node elected; then heal the links, and let the new leader’s messages reach the old one.',
    solution: healed,
    reachedBy: (before, _action, after) => hasHealed(before, after),
  },
  {
    id: 'figure-8',
    title: 'Figure 8: have an entry that a majority has on disk overwritten, while all five properties hold.',
    hint: 'n1 leads, appends an entry and crashes. n3 does the same in a later term. n1 leads again and sends only its old entry to n2. Then n3 restarts and is elected by n2.',
    solution: figure8,
    reachedBy: ({ world: before }, _action, { world: after }) =>
      after.violation() === null && times(after) > times(before),
  },
  {
    id: 'lose',
    title: 'Lose an entry that was committed.',
    hint: 'Try it with the real core: crash, cut and delay whatever you like, only let each disk keep what it has. Then take the variant that counts old terms, and follow Figure 8.',
    solution: oldTermsLost,
    reachedBy: (_before, _action, after) => LOST.includes(after.world.violation()?.invariant ?? ''),
    explainFailure(before, _action, after) {
      const leader = after.variant.fault === null ? electedDespiteFaults(before, after) : null;
      if (leader === null) return null;
      return `A good try: ${leader} was elected after an entry had been committed, and has that entry. It could not have won otherwise: a majority has the entry on disk, and none of them votes for a log that lacks it. Only the variant that counts old terms loses it.`;
    },
  },
  {
    id: 'move',
    title: 'Move three nodes to three new ones without stopping: a command is committed on the way.',
    hint: 'Have a leader elected, and choose “Replace all” under “Membership”. Propose something at once. The new nodes catch up as learners. Then the joint configuration needs both majorities, and finally only the new one.',
    solution: moved,
    reachedBy: (_before, _action, after) => hasMoved(after),
  },
  {
    id: 'repair',
    title: 'Repair a corrupted disk: a node that has lost committed entries gets them back, and votes again.',
    hint: 'Commit an entry or two, crash a follower, corrupt a record, and restart it. It cannot vote until the leader repairs its log, so trigger a heartbeat.',
    solution: repaired,
    reachedBy: (before, _action, after) => isRepaired(before, after),
  },
  {
    id: 'upgrade',
    title: 'Upgrade three nodes without downtime, until all use the next release’s format version.',
    hint: 'Run “three nodes, and a next release”. Crash a follower and restart it as the next release; then the other. Hand leadership over before it is the leader’s turn. Once all run it, the leader’s heartbeats raise the version in two steps.',
    solution: upgraded,
    reachedBy: (_before, _action, after) => isUpgraded(after) && stagesUpTo(after).every(isAvailable),
  },
  {
    id: 'break',
    title: 'Break one of the five properties, in a broken variant.',
    hint: 'Two candidates of one term, and the third votes for both: it crashes in between. For the counting of old terms, follow Figure 8 of the paper.',
    solution: votedTwice,
    reachedBy: (_before, _action, after) => after.variant.fault !== null && after.world.violation() !== null,
  },
];
