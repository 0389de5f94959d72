/** The rounds in which the leader n1 raises the format level from the floor to 8, and the index of a restored cluster. */
import { expect, test, vi } from 'vitest';
import { refusal } from '../../../../src/replicated/wire-format.ts';
import { LevelNegotiation } from '../../../../src/service/member/levels/level-negotiation.ts';
import { raiseRestoredIndex } from '../../../../src/service/member/starting/restored-index.ts';
import { peers, registryOf, type Script, scriptedNetwork } from '../../fakes.ts';

const record = {
  type: 'identity',
  cluster: 'shop',
  id: 'n1',
  diskId: 'n1',
  stage: 'started',
  clusterId: 'new',
  incarnation: 1,
  initialMembers: [],
  peers: [],
} as const;
const level = (announced: number, supported = 8) => ({ type: 'level', diskId: 'n2', announced, supported }) as const;

/** `reply` is that of n2. */
function leaderWith(
  reply: ReturnType<Script>,
  { formatLevel = 7, isCommitted = true, ...changes }: Record<string, unknown> = {},
) {
  const { sender, clock, sent } = scriptedNetwork(() => reply);
  const machine = { formatLevel };
  const settings = { name: 'shop', formatLevels: { min: 7, max: 8 }, log: vi.fn() };
  const propose = vi.fn(async () => isCommitted && Object.assign(machine, { formatLevel: 8 }));
  const node = { propose, status: () => ({ members: { voters: peers('n1', 'n2') } }) };
  const registry = () => registryOf({ n1: {}, n2: {} });
  const calls = { sync: async () => true, trySystem: vi.fn(async () => true) };
  const replica = {
    id: 'n1',
    leader: 'n1',
    clusterId: 'c',
    runner: {},
    signal: sender.signal,
    sender,
    clock,
    machine,
    settings,
    node,
    registry,
    ...calls,
    ...changes,
  };
  return { ...replica, levels: new LevelNegotiation(replica as never), sent, propose };
}

test.each([
  ['raises the level', {}, [1, 1, 1]],
  ['reports no raise that did not commit', { isCommitted: false }, [1, 1, 0]],
  ['proposes nothing with an outdated registry', { sync: async () => false }, [1, 0, 0]],
  ['does nothing on a follower', { leader: 'n2' }, [0, 0, 0]],
  ['does nothing at the highest level', { formatLevel: 8 }, [0, 0, 0]],
])('a tick %s', async (_, changes, [requests, proposals, logs]) => {
  const { levels, sent, propose, settings } = leaderWith(level(8), changes);
  await levels.tick();
  expect(sent).toHaveLength(requests!);
  expect(propose).toHaveBeenCalledTimes(proposals!);
  expect(settings.log).toHaveBeenCalledTimes(logs!);
});

test('the leader also asks a member that is only in the registry', async () => {
  const { levels, sent } = leaderWith(level(8), { registry: () => registryOf({ n1: {}, n2: {}, n3: {} }) });
  await levels.tick();
  expect(sent).toHaveLength(2);
});

let epochs = 0;

test.each([
  ['an invited member', () => registryOf({ n1: {}, n2: { state: 'invited' } })],
  ['a membership change', () => ({ ...registryOf({ n1: {}, n2: {} }), epoch: epochs++ })],
])('%s prevents the raise', async (_, registry) => {
  const { levels, propose } = leaderWith(level(8), { registry });
  await levels.tick();
  expect(propose).not.toHaveBeenCalled();
});

test.each([
  [level(7), null],
  [level(7, 7), 'runs an older release'],
  [{ ...level(8), diskId: 'other' }, 'cannot reach'],
  [undefined, 'cannot reach'],
])('at level 8, the objection to an empty disk with the reply %j is "%s"', async (reply, text) => {
  const { levels } = leaderWith(reply, { formatLevel: 8 });
  const objection = await levels.objectionTo({ id: 'n2', address: 'n2', diskId: 'n2' } as never);
  expect(objection).toEqual(text && { ...refusal('unavailable'), detail: expect.stringContaining(text) });
});

test('a disk that is refused again is logged once', async () => {
  const { levels, settings } = leaderWith(level(7, 7), { formatLevel: 8 });
  for (let i = 0; i < 2; i++) await levels.objectionTo({ id: 'n2', address: 'n2', diskId: 'n2' } as never);
  expect(settings.log).toHaveBeenCalledOnce();
});

test.each([
  [8, []],
  [9, [{ code: 'format-level-exceeded' }]],
])('with maxFormatLevel 8, a cluster at level %i has the warnings %j', (formatLevel, expected) => {
  expect(leaderWith(undefined, { formatLevel }).levels.warnings()).toMatchObject(expected);
});

test('the pause between rounds doubles', async () => {
  const { levels, sent, clock } = leaderWith(undefined);
  const rounds: number[] = [];
  for (const ms of [0, 9, 1, 19, 1]) {
    clock.stall(ms);
    await levels.tick();
    rounds.push(sent.length);
  }
  expect(rounds).toEqual([1, 1, 2, 2, 3]);
});

test.each([
  [refusal('unavailable'), 'n2 does not respond'],
  [{ ...level(8), diskId: 'other' }, 'n2 has not joined with its present disk'],
  [level(7), 'n2 is starting'],
  [level(7, 7), 'n2 runs an older release'],
  [level(8), null],
])('ten minutes after the reply %j, the warning is "%s"', async (reply, text) => {
  const { levels, clock } = leaderWith(reply);
  await levels.tick();
  clock.stall(600_000);
  expect(levels.warnings()).toMatchObject(text === null ? [] : [{ detail: expect.stringContaining(text) }]);
});

test('the warning and the rounds end once the level has been raised', async () => {
  const { levels, clock, machine, sent } = leaderWith(undefined);
  await levels.tick();
  clock.stall(600_000);
  expect(levels.warnings()).toHaveLength(1);
  machine.formatLevel = 8;
  await levels.tick();
  expect([levels.warnings(), sent.length]).toEqual([[], 1]);
});

test.each([
  ['the level and the index are raised', {}, true, 1],
  ['the level is not raised', { isAtFloor: false }, false, 0],
  ['the index is not raised', { trySystem: async () => false }, false, 1],
  ['the log already has its cluster ID', { registry: () => ({ clusterId: 'new' }) }, true, 0],
  ['it has a custom state machine', { runner: null }, true, 0],
])('whether a restored member may publish if %s', async (_, changes, mayPublish, commands) => {
  const replica = { isAtFloor: true, ...leaderWith(undefined, changes) };
  const floor = { reach: async () => replica.isAtFloor };
  const trySystem = vi.spyOn(replica, 'trySystem');
  expect([await raiseRestoredIndex(replica as never, record, floor), trySystem.mock.calls.length]).toEqual([
    mayPublish,
    commands,
  ]);
});

test.each([
  ['a failed round', {}, 10],
  ['a tick on a follower', { leader: 'n2' }, Infinity],
])('after %s (%j), the next tick is due at %d', async (_, changes, expected) => {
  const { levels } = leaderWith(undefined, changes);
  await levels.tick();
  expect(levels.dueAtMs()).toBe(expected);
});
