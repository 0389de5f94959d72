/** The decisions of a store's member, with scripted replies and results. */
import { NodeClosed, NodeFailed } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { openMemory } from '@dsys/wal';
import { describe, expect, test, vi } from 'vitest';
import { Call } from '../../src/service/call.ts';
import { discover } from '../../src/service/discovery.ts';
import { openRecord, recordOf } from '../../src/service/identity.ts';
import { membersOf } from '../../src/service/membership.ts';
import { settingsOf } from '../../src/service/options.ts';
import { checkPeers } from '../../src/service/peer-checks.ts';
import { awaitedBy } from '../../src/service/readiness.ts';
import { failure, virtualTime } from './cluster.ts';

const peers = (...ids: string[]) => ids.map((id) => ({ id, address: id }));
const settingsWith = (options: object = {}) =>
  settingsOf({ name: 'test', id: 'n1', members: shared.addressesOf(['n1', 'n2', 'n3']), log() {}, ...options });
const ring = (changes: object = {}): shared.ServiceReply => ({
  type: 'ring',
  isEmpty: false,
  mayCreate: true,
  rules: settingsWith().rules,
  ringVersion: 1,
  epoch: 1,
  nodes: peers('n1', 'n2', 'n3'),
  known: [],
  ...changes,
});

/** A request fails if `reply` returns null. */
function scripted(reply: (address: string, type: string) => shared.ServiceReply | null) {
  const time = virtualTime();
  async function request({ id, address }: { id: string; address: string }, body: Uint8Array) {
    let given: shared.ServiceReply | null = null;
    const listener = shared.listenerFor({ name: 'test', id }, ({ type }) => {
      given = reply(address, type);
      return given ?? { type: 'unknown' };
    });
    const bytes = await listener(body, { isClient: false, isMember: true, names: null });
    if (given === null) throw new Error('no response');
    return bytes;
  }
  const network = { request, async close() {} };
  return { ...time, sender: { name: 'test', network, clock: time.clock, signal: new AbortController().signal } };
}

describe('an empty disk', () => {
  const moved = { nodes: [{ id: 'n1', address: 'old' }, ...peers('n2')] };
  const empty = ring({ isEmpty: true, epoch: 0 });
  test.each<[string, Record<string, shared.ServiceReply>, object, string]>([
    ['in the first ring bootstraps', { n2: ring(), n1: ring() }, {}, 'n1,n2,n3'],
    ['in a later ring joins', { n2: ring(), n3: ring({ ringVersion: 2, epoch: 2 }) }, {}, 'n2,n3'],
    ['at a new address replaces a silent member', { n2: ring(moved) }, {}, 'n1,n2'],
    ['with the ID of a running member fails', { n2: ring(moved), old: ring(moved) }, {}, 'duplicate-id'],
    ['before the first epoch is no replacement', { n2: ring({ epoch: 0 }) }, { replaceDisk: false }, 'n1,n2,n3'],
    ['of a new node is no replacement', { n2: ring({ nodes: peers('n2') }) }, { replaceDisk: false }, 'n2'],
    ['creates a cluster with other empty disks', { n2: empty, n3: empty }, {}, 'n1,n2,n3'],
    ['that may not create a cluster waits', { n2: empty, n3: empty }, { create: 'never' }, 'waiting'],
  ])('%s', async (_, replies, options, expected) => {
    const { sender, clock, log, advance } = scripted((address) => replies[address] ?? null);
    const outcome = discover(settingsWith(options), sender, new shared.WaitLog(clock, log, 'n1'), { tick() {} }).then(
      ({ nodes }) => nodes.map(({ id }) => id).join(),
      ({ code }) => code,
    );
    expect(await Promise.race([outcome, advance(200).then(() => 'waiting')])).toBe(expected);
  });
});

test.each([{ id: 'n2' }, { clusterId: 'of a log' }])('a directory whose record has %j is refused', async (change) => {
  const { snapshots } = openMemory();
  await shared.writeRecord(snapshots, { ...recordOf(settingsWith(), []), ...change });
  const { sender } = scripted(() => null);
  await expect(openRecord(settingsWith(), snapshots, sender)).rejects.toMatchObject({ code: 'wrong-directory' });
});

describe('a node in epoch 5 of ring 2', () => {
  const own = { clusterId: 'a', lastIndex: 0, members: [] };
  const same: shared.ServiceReply = { type: 'view', ...own, isReady: true };
  test.each([
    [true, 'a later ring of its cluster', {}],
    [false, 'a peer that refuses the introduction', { introduced: shared.refusal('unavailable') }],
    [true, 'any later ring while it has no origin', { view: null }],
    [false, 'another cluster', { introduced: { ...same, clusterId: 'b' } }],
    [false, 'a peer whose view was lost', { introduced: null }],
    [false, 'a ring in its own epoch', { theirs: { epoch: 5 } }],
    [false, 'a later epoch of its own ring', { theirs: { ringVersion: 2 } }],
    [false, 'a ring that knows it', { theirs: { known: ['n1'] } }],
    [false, 'a ring that it waits to join', { membership: 'new' }],
  ])('counts as removed (%s) by %s', async (expected, _, changes) => {
    const given = { introduced: same, view: own, theirs: {}, membership: 'member', ...changes };
    const status = ring({ epoch: 6, ringVersion: 3, ...given.theirs });
    const { sender } = scripted((_address, type) => (type === 'status' ? status : given.introduced));
    const node = { id: 'n1', status: () => ({ ring: { membership: given.membership, epoch: 5, version: 2 } }) };
    expect((await checkPeers(sender, node as never, given.view, peers('n2'))).isRemoved).toBe(expected);
  });
});

/** The member n1, whose peers have these states. Its node answers every change with `outcome`. */
function fakeMember(states: Record<string, string> = {}, outcome = 'changed') {
  const time = virtualTime();
  const listed = Object.entries({ n1: 'active', ...states }).map(([id, state]) => ({ id, address: id, state }));
  const status = { down: [] as string[], ring: { waitingFor: [], membership: 'member', targetMembers: listed } };
  const node = { id: 'n1', status: () => status, changeMembers: vi.fn(async () => ({ outcome })) };
  const stopping = new AbortController();
  const member = { clock: time.clock, signal: stopping.signal, settings: { timeoutMs: 200 }, node, list: () => listed };
  const call = () => new Call(member as never, 'put', 'k', {});
  return { ...time, listed, status, node, call, members: membersOf(member as never, () => undefined) };
}

describe('a call', () => {
  const optionError = (error: Error, option: string) => Object.assign(error, { option });
  test.each([
    [{ outcome: 'busy' }, failure('NotApplied', 'timeout', 'timeoutMs. The node is overloaded.')],
    [{ outcome: 'other-change' }, failure('NotApplied', 'timeout', 'Another change is in progress')],
    [{ outcome: 'unavailable', reason: 'prefix-reserved' }, failure('NotApplied', 'timeout', 'A rule is being added')],
    [{ outcome: 'unavailable', reason: 'node-full' }, failure('NotApplied', 'node-full', 'put("k") failed')],
    [{ outcome: 'unknown', reason: 'node-full' }, failure('OutcomeUnknown', 'node-full')],
    [Object.create(NodeClosed.prototype), failure('NotApplied', 'closed')],
    [Object.create(NodeFailed.prototype), failure('NotApplied', 'closed')],
    [optionError(new RangeError('too high'), 'w'), { name: 'RangeError' }],
    [optionError(new TypeError('no bytes'), 'value'), { name: 'TypeError' }],
  ])("turns the node's result into a typed error (case %#)", async (result, expected) => {
    const { call, run } = fakeMember();
    const request = () => (result instanceof Error ? Promise.reject(result) : Promise.resolve(result));
    await expect(run(call().run('write', request))).rejects.toMatchObject(expected);
  });

  test('names the nodes that are down only if they can be the cause', () => {
    const { call, status } = fakeMember();
    expect(call().notApplied('timeout').message).toMatch(/raise timeoutMs\.$/);
    status.down = ['n2'];
    const messages = (['timeout', 'unavailable', 'conflict'] as const).map((code) => call().notApplied(code).message);
    expect(messages.map((message) => message.endsWith('Nodes that are down: n2.'))).toEqual([true, true, false]);
  });
});

describe('a membership change', () => {
  test('adding a member again changes nothing, unless it is leaving', async () => {
    const { members, node } = fakeMember({ n2: 'active', n3: 'leaving' });
    await members.add('n2', 'n2');
    await expect(members.add('n3', 'n3')).rejects.toThrow('is being removed');
    expect(node.changeMembers).not.toHaveBeenCalled();
  });

  test('the member after the hundredth is refused', async () => {
    const { members } = fakeMember(Object.fromEntries(Array.from({ length: 99 }, (_, i) => [`m${i}`, 'active'])));
    await expect(members.add('n2', 'n2')).rejects.toThrow('at most 100 members');
  });

  test.each([
    ['n2', 'elsewhere'],
    ['n3', 'n2'],
  ])('a concurrent addition of %s at %s is not taken for this one', async (id, address) => {
    const { members, node, listed, run } = fakeMember();
    node.changeMembers.mockImplementation(async () => {
      listed.push({ id, address, state: 'joining' });
      return { outcome: 'other-change' };
    });
    await expect(run(members.add('n2', 'n2'))).rejects.toMatchObject({ code: 'rejected' });
  });

  test('a removal ends if a concurrent one has removed the member', async () => {
    const { members, node, listed, run } = fakeMember({ n2: 'active' }, 'other-change');
    const removal = members.remove('n2');
    listed.pop();
    await run(removal);
    expect(node.changeMembers.mock.calls).toMatchObject([[[{ id: 'n1' }], { lost: [], replacePending: false }]]);
  });

  test.each([
    ['n1', 'left', 'done'],
    ['n1', 'member', 'OutcomeUnknown'],
    ['n2', 'left', 'OutcomeUnknown'],
  ])('an interrupted removal of %s through n1, which is now "%s", is %s', async (id, membership, expected) => {
    const { members, status } = fakeMember({ n2: 'active' }, 'unknown');
    status.ring.membership = membership;
    const outcome = members.remove(id).then(() => 'done');
    expect(await outcome.catch(({ name }) => name)).toBe(expected);
  });
});

test.each<[object, string | null]>([
  [{ membership: 'new', nodes: ['n2'] }, 'a member to call members.add'],
  [{ membership: 'new', nodes: ['n2'], next: ['n1', 'n2'], problem: 'lagging' }, 'readiness'],
  [{ membership: 'new', epoch: 0, problem: 'lagging' }, 'readiness'],
  [{ nodes: ['n2'], problem: 'lagging' }, 'readiness'],
  [{ epoch: 0 }, 'the members to agree'],
  [{ epoch: 0, hasRecord: false }, null],
  [{ problem: 'disk-full' }, null],
])('a starting node with %j waits for: %s', (changes, expected) => {
  const given = { membership: 'member', epoch: 1, nodes: ['n1', 'n2'], hasRecord: true, problem: '', ...changes };
  const node = { status: () => ({ ring: given }), health: () => ({ reasons: [{ code: given.problem }] }) };
  expect(awaitedBy(node as never, settingsWith(), given.hasRecord)).toEqual(
    expected && expect.stringContaining(expected),
  );
});

test('the settings have only the replication options that were given', () => {
  expect(settingsWith({ resolve: () => 1 }).replication).toStrictEqual({});
});
