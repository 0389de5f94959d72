/** The caller's part of membership changes, on the member n1. No leader carries them out. */
import { expect, test } from 'vitest';
import {
  applySystemCommand,
  decodeRegistry,
  encodeRegistry,
  type SystemCommand,
} from '../../../../src/replicated/registry.ts';
import { membersOf } from '../../../../src/service/member/membership/membership.ts';
import { PendingRemovals } from '../../../../src/service/member/membership/pending-removals.ts';
import type { Members } from '../../../../src/service/types.ts';
import { manualTime, observed, peers, registryOf } from '../../fakes.ts';

const SILENCE_MS = 50;
const REGISTERED = {
  n1: {},
  learner: { isLearner: true },
  guest: { state: 'invited', isLearner: true },
  joiner: { state: 'joining', address: 'new', invitedAs: 'invited-3' },
  leaver: { state: 'leaving', address: '' },
  gone: { invitedAs: 'invited-2' },
} as const;

/** `rival` is applied in place of each command. */
function membership({
  voters = ['n1', 'n2', 'leaver', 'joiner'],
  rival,
  registered = REGISTERED,
}: {
  voters?: string[];
  rival?: SystemCommand;
  registered?: Parameters<typeof registryOf>[0];
} = {}) {
  const { clock, advance } = manualTime();
  const stopping = new AbortController();
  const commands: string[] = [];
  let registry = registryOf(registered);
  const replica = {
    id: 'n1',
    clock,
    silenceMs: SILENCE_MS,
    signal: stopping.signal,
    node: { status: () => ({ leader: 'n1', members: { voters: peers(...voters), learners: peers('learner') } }) },
    registry: () => registry,
    async adminBarrier() {},
    async system(command: SystemCommand) {
      commands.push(command.type);
      registry = applySystemCommand(registry, rival ?? command, 9);
    },
  };
  const removals = new PendingRemovals(replica as never, { receive() {} } as never);
  const members = membersOf(
    { ...replica, removals } as never,
    () => ({ atMs: 100, signal: undefined }),
    () => undefined,
  );
  return { members, removals, commands, advance, stopping };
}

test('the list combines the configuration with the pending changes, sorted by ID', async () => {
  expect(await membership().members.list()).toEqual([
    { id: 'guest', address: 'guest', state: 'invited', isLeader: false, asLearner: true },
    { id: 'joiner', address: 'new', state: 'joining', isLeader: false, invitedAs: 'invited-3' },
    { id: 'learner', address: 'learner', state: 'learner', isLeader: false },
    { id: 'leaver', address: 'leaver', state: 'leaving', isLeader: false },
    { id: 'n1', address: 'n1', state: 'voter', isLeader: true },
    { id: 'n2', address: 'n2', state: 'voter', isLeader: false },
  ]);
});

const REJECTED = 'NotApplied rejected';
type Change = (members: Members) => Promise<unknown>;

test.each<[string, Change, string | undefined, string, Parameters<typeof membership>[0]?]>([
  ['adding a voter again', (m) => m.add('n2', 'n2'), undefined, ''],
  ['adding a learner again', (m) => m.add('learner', 'learner', { learner: true }), undefined, ''],
  ['adding a learner as a voter', (m) => m.add('learner', 'learner'), undefined, ''],
  ['repeating an invitation', (m) => m.add('guest', 'guest', { learner: true }), undefined, ''],
  ["changing an invitation's role", (m) => m.add('guest', 'guest'), undefined, 'invite'],
  ["changing an invitation's address", (m) => m.add('guest', 'b', { learner: true }), undefined, 'inviteLearner'],
  ['promoting a learner that has not joined', (m) => m.promote('guest'), REJECTED, ''],
  ['removing the last voter', (m) => m.remove('n1'), REJECTED, '', { voters: ['n1'] }],
  [
    'adding the 101st member',
    (m) => m.add('b', 'b'),
    REJECTED,
    '',
    { voters: Array.from({ length: 96 }, (_, i) => `n${i}`) },
  ],
  [
    'inviting an address that a rival takes',
    (m) => m.invite('b'),
    REJECTED,
    'inviteAddress',
    { rival: { type: 'invite', id: 'x', address: 'b' } },
  ],
  [
    'moving to an address that a rival takes',
    (m) => m.update('n2', 'b'),
    REJECTED,
    'move',
    { rival: { type: 'invite', id: 'x', address: 'b' } },
  ],
])('the outcome and the commands of %s', async (_, change, expected, expectedCommands, options) => {
  const { members, commands, advance } = membership(options);
  const outcome = observed(change(members));
  await advance();
  expect([outcome(), commands.join()]).toEqual([expected, expectedCommands]);
});

test.each<[string, string, Change, string | undefined]>([
  ['its own removal', 'removed', (m) => m.remove('n1'), undefined],
  ['its own removal', 'closed', (m) => m.remove('n1'), 'OutcomeUnknown closed'],
  ["another member's removal", 'removed', (m) => m.remove('n2'), 'OutcomeUnknown closed'],
  ['its own move', 'removed', (m) => m.update('n1', 'b'), 'OutcomeUnknown closed'],
])('the outcome of %s on a member that stops as %s', async (_, code, change, expected) => {
  const { members, advance, stopping } = membership();
  const outcome = observed(change(members));
  await advance();
  stopping.abort({ code });
  await advance();
  expect(outcome()).toBe(expected);
});

test.each([
  ['is cancelled if the voter has published its disk', 'disk', undefined, ['activate']],
  ['cannot be cancelled if the voter has never published its disk', '', REJECTED, []],
])('an overdue removal %s', async (_, diskId, expected, expectedCommands) => {
  const { members, removals, commands, advance } = membership({ registered: { leaver: { state: 'leaving', diskId } } });
  removals.tick();
  await advance(SILENCE_MS);

  const outcome = observed(members.add('leaver', 'leaver'));
  await advance(250);
  expect([outcome(), commands]).toEqual([expected, expectedCommands]);
});

test('an attempt at a removal keeps waiting until the registry records another change', async () => {
  const { clock, advance } = manualTime();
  let registry = registryOf(REGISTERED);
  let finish = (_isRemoved: boolean): void => {};
  const node = {
    status: () => ({ followers: [], members: { voters: peers('n1', 'n2', 'leaver') } }),
    cancelChange: async () => finish(false),
  };
  const context = { id: 'n1', leader: 'n1', clock, node, registry: () => registry };
  const removals = new PendingRemovals(context as never, { receive() {} } as never);
  const outcome = observed(removals.attempt('leaver', () => new Promise((resolve) => (finish = resolve))));

  removals.tick();
  await advance();
  expect(outcome()).toBe('pending');

  registry = { ...registry, epoch: registry.epoch + 1 };
  removals.tick();
  await advance();
  expect(outcome()).toBe(false);
});

test.each<[SystemCommand, boolean]>([
  [{ type: 'invite', id: 'n1', address: 'b' }, false],
  [{ type: 'invite', id: 'guest', address: 'b' }, true],
  [{ type: 'inviteAddress', address: 'b', isLearner: false }, false],
  [{ type: 'move', id: 'n1', address: 'n1' }, true],
  [{ type: 'move', id: 'stranger', address: 'b' }, false],
  [{ type: 'move', id: 'invited-9', address: 'b' }, false],
])('%j, which lost a race at index 9, changes the registry: %s', (command, isChanged) => {
  const registry = registryOf({ ...REGISTERED, 'invited-9': { state: 'promoting' } });
  expect(applySystemCommand(registry, command, 9) !== registry).toBe(isChanged);
});

test.each([{ invitedAs: 'invited-2' }, { state: 'promoting', promotionIndex: 4 }, { state: 'moving' }] as const)(
  'a member with %j survives a snapshot at format level 1, in version 2',
  (member) => {
    const bytes = encodeRegistry({ ...registryOf({ n1: member }), now: 0 });
    expect([bytes[0], decodeRegistry(bytes).members[0]]).toMatchObject([2, member]);
  },
);
