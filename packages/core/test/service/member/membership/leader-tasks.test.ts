/** The decisions of the leader n1 about the member n2. */
import { describe, expect, test } from 'vitest';
import { applySystemCommand, type RegisteredMember, type SystemCommand } from '../../../../src/replicated/registry.ts';
import {
  answerMembership,
  type LeaderContext,
  reconcile,
  successorOf,
} from '../../../../src/service/member/membership/leader-tasks.ts';
import { PendingRemovals } from '../../../../src/service/member/membership/pending-removals.ts';
import type { Configuration } from '../../../../src/service/protocol.ts';
import { peers, registryOf } from '../../fakes.ts';

interface Situation {
  n2?: Partial<RegisteredMember>;
  leader?: string;
  voters?: string[];
  learners?: string[];
  /** Each follower's match index, silence and acknowledged heartbeat round. */
  followers?: Record<string, [number, number, number?]>;
  outcome?: string;
  isSynced?: boolean;
  /** What changes during the read barrier. */
  meanwhile?: Situation;
}

/** `steps` lists the leader's barriers, configurations and commands. */
function leaderIn(situation: Situation) {
  const usual = { leader: 'n1', voters: ['n1', 'n2'], learners: [], followers: {}, outcome: 'changed', isSynced: true };
  const now = { ...usual, ...situation };
  const steps: string[] = [];
  const commands: SystemCommand[] = [];
  const context = {
    id: 'n1',
    clusterId: 'c',
    silenceMs: 2_000,
    levels: { objectionTo: async () => null },
    node: {
      status: () => ({
        leader: now.leader,
        members: { voters: peers(...now.voters), learners: peers(...now.learners) },
        followers: Object.entries(now.followers).map(([id, [matchIndex, silentMs]]) => ({ id, matchIndex, silentMs })),
      }),
      ackedRoundOf: (id: string) => now.followers[id][2] ?? 0,
      async changeMembers({ voters, learners }: Configuration) {
        steps.push([voters, learners].map((some) => some.map(({ address }) => address)).join('|'));
        return { outcome: now.outcome };
      },
    },
    registry: () =>
      commands.reduce((before, each) => applySystemCommand(before, each, 8), registryOf(now.n2 ? { n2: now.n2 } : {})),
    async sync() {
      steps.push('sync');
      return Object.assign(now, now.meanwhile).isSynced;
    },
    async trySystem(command: SystemCommand) {
      steps.push(command.type);
      commands.push(command);
      return true;
    },
  } as unknown as LeaderContext;
  Object.assign(context, { removals: new PendingRemovals(context as never, { receive() {} } as never) });
  return { context, steps };
}

describe('a disk that asks about its membership', () => {
  const used = { isEmpty: false };
  test.each<[string, Situation, object, string]>([
    ['while the barrier fails', { n2: {}, isSynced: false }, used, 'not-leader'],
    ['while the leader is deposed', { n2: {}, meanwhile: { leader: 'n3' } }, used, 'not-leader'],
    ['as an initial member that has not published', {}, used, 'incarnation 1 at undefined'],
    ['after its removal', { voters: ['n1'] }, used, 'removed'],
    ['in place of an initial member that has not published', {}, {}, 'incarnation 9 at b'],
    ['with an invitation', { n2: { state: 'invited' }, voters: ['n1'] }, { mayReplace: false }, 'incarnation 9 at n2'],
    [
      'with an invitation by address',
      { n2: { state: 'invited', invitedAs: 'n2', address: 'b' } },
      { id: 'n3', mayReplace: false },
      'incarnation 9 at b',
    ],
    ['while the old disk responds', { n2: {}, followers: { n2: [1, 0] } }, { waitedMs: 1_001 }, 'duplicate-id'],
    [
      'while old responses can be in flight',
      { n2: {}, followers: { n2: [1, 0] } },
      { waitedMs: 1_000 },
      'old-disk-not-silent',
    ],
    ['under a new leader', { n2: {}, followers: { n2: [0, 0] } }, { waitedMs: 5_000 }, 'old-disk-not-silent'],
    ['once the old disk is silent', { n2: {}, followers: { n2: [1, 2_000] } }, {}, 'incarnation 9 at b'],
  ])('%s', async (_, situation, changes, expected) => {
    const { context } = leaderIn(situation);
    const disk = { id: 'n2', address: 'b', diskId: 'new', isEmpty: true, mayReplace: true, waitedMs: 0, ...changes };
    const reply = await answerMembership(context, { type: 'membership', ...disk }, { isMember: true });
    const address = context.registry().members[0]?.address;
    if (reply.type === 'member') expect(`incarnation ${reply.incarnation} at ${address}`).toBe(expected);
    else expect(reply).toMatchObject({ reason: expected });
  });

  test.each([
    ['an invitation by address', 'n2', 'web', 'refused'],
    ['an invitation by address under its provisional ID', 'n2', 'n2', 'refused'],
    ['an invitation of its own ID', '', 'n2', 'member'],
  ])("with a certificate that could be a client's, to take %s", async (_, invitedAs, id, type) => {
    const { context, steps } = leaderIn({ n2: { state: 'invited', invitedAs, address: 'b' }, voters: ['n1'] });
    const disk = { id, address: 'b', diskId: 'new', isEmpty: true, mayReplace: true, waitedMs: 0 };
    const reply = await answerMembership(context, { type: 'membership', ...disk }, { isMember: false });
    expect([reply.type, steps]).toEqual([type, type === 'member' ? ['sync', 'claim'] : ['sync']]);
  });
});

describe('the steps for a member that', () => {
  const leaving: Situation = { n2: { state: 'leaving' } };
  const learner = { voters: ['n1'], learners: ['n2'] };
  const promoting: Situation = { n2: { state: 'promoting', isLearner: true, promotionIndex: 5 }, ...learner };
  test.each<[string, Situation, string]>([
    ['is a settled voter', { n2: {} }, ''],
    ['is a settled learner', { n2: { isLearner: true }, ...learner }, ''],
    ['leaves under another leader', { ...leaving, leader: 'n3' }, ''],
    ['has settled during the barrier', { ...leaving, meanwhile: { n2: {} } }, 'sync'],
    ['leaves', leaving, 'sync n1| forget'],
    ['leaves, if the change fails', { ...leaving, outcome: 'unknown' }, 'sync n1|'],
    ['leaves as the last voter', { ...leaving, voters: ['n2'] }, 'sync activate'],
    ['leaves as a learner', { ...leaving, ...learner, voters: ['n1', 'n3'] }, 'sync n1,n3| forget'],
    ['was removed through the node', { n2: {}, voters: ['n1'] }, 'sync n1| forget'],
    ['was promoted through the node', { n2: { isLearner: true } }, 'sync approve'],
    [
      'joins as a learner without any voter',
      { n2: { state: 'joining', isLearner: true }, voters: ['n2'] },
      'sync n2| activate',
    ],
    ['has caught up for its promotion', { ...promoting, followers: { n2: [5, 0] } }, 'sync approve'],
    ['is catching up for its promotion', { ...promoting, followers: { n2: [4, 0] } }, 'sync'],
    ['is silent during its promotion', promoting, 'sync activate'],
  ])('%s', async (_, situation, expected) => {
    const { context, steps } = leaderIn(situation);
    await reconcile(context);
    expect(steps.join(' ')).toBe(expected);
  });
});

test.each<[Situation['followers'], string | null]>([
  [{ n2: [1, 9, 6], n3: [2, 0, 5] }, 'n3'],
  [{ n2: [2, 9, 5], n3: [2, 0, 6] }, 'n3'],
  [{ n2: [2, 0, 5], n3: [2, 9, 6] }, 'n3'],
  [{ n2: [2, 0, 6], n3: [2, 9, 6] }, 'n3'],
  [{ n2: [1, 1_000], learner: [9, 0] }, null],
])('among the followers %j, the successor is %s', (followers, expected) => {
  const { context } = leaderIn({ voters: ['n1', 'n2', 'n3'], followers });
  expect(successorOf(context.node, 1_000)).toBe(expected);
});
