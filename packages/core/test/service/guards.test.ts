/** Checks in the service layer that only rare interleavings reach. `tests/service` has the scenarios. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { encodeEntry } from '../../src/replicated/log-format.ts';
import { applySystemCommand, EMPTY_REGISTRY, type SystemCommand } from '../../src/replicated/registry.ts';
import { newestCommon } from '../../src/replicated/releases/versions.ts';
import { nextStep, type StartupStatus } from '../../src/replicated/startup-rules.ts';
import { clockWarnings } from '../../src/service/member/calls/clock-reset.ts';
import { Forwarder } from '../../src/service/member/calls/forwarder.ts';
import { answerMembership, type LeaderContext } from '../../src/service/member/membership/leader-tasks.ts';

const ORIGIN = 7;
const COMMAND = Uint8Array.of(1);

/** Returns a follower's forwarder with one call, which it has tried to send to the leader. */
function forwardedCall(sendResult = 'queued') {
  const clock = new ManualClock();
  let receive!: (from: string, frame: Uint8Array) => void;
  const channel = { self: 'n1', send: () => sendResult, receive: (onFrame: typeof receive) => (receive = onFrame) };
  const forwarder = new Forwarder(channel as never, {
    node: {} as never,
    clock,
    origin: ORIGIN,
    refusal: () => null,
    timeoutCause: () => null,
    isMigrationDue: () => false,
  });
  forwarder.setLeader('n2');
  const outcome = forwarder
    .submit(COMMAND, { atMs: 60_000, signal: undefined })
    .catch(({ name, code }) => `${name} ${code}`);
  clock.turn();
  // Version 1, the kind `refused`, the origin, the call's number, and the leader's size limit.
  const refuse = (origin: number) => receive('n2', Uint8Array.of(1, 2, origin, 1, 1, 9));
  return { clock, forwarder, outcome, refuse };
}

test.each([
  ['could not be sent', 'unknown-peer', 0, null, 'NotApplied closed'],
  ['was refused', 'queued', 0, ORIGIN, 'NotApplied too-large'],
  ["shares its number with an earlier process's refused call", 'queued', 0, ORIGIN + 1, 'OutcomeUnknown closed'],
  ['was sent twice and refused once', 'queued', 1_100, ORIGIN, 'OutcomeUnknown closed'],
])('the outcome of a forwarded call that %s', async (_, sendResult, waitMs, refusedOrigin, expected) => {
  const { clock, forwarder, outcome, refuse } = forwardedCall(sendResult);
  clock.advance(waitMs);
  if (refusedOrigin !== null) refuse(refusedOrigin);
  forwarder.close();
  expect(await outcome).toBe(expected);
});

test.each([
  ['once is', 0, true],
  ['twice is not', 1_100, false],
])('the result of a call that was sent %s from its only attempt', async (_, waitMs, isOnlyAttempt) => {
  const { clock, forwarder, outcome } = forwardedCall();
  clock.advance(waitMs);
  forwarder.applied(encodeEntry(ORIGIN, 1, COMMAND), COMMAND);
  expect(await outcome).toMatchObject({ isOnlyAttempt });
});

const publication = (diskId: string): SystemCommand => ({
  type: 'publish',
  id: 'n2',
  address: 'b:1',
  diskId,
  incarnation: 1,
  clusterId: 'c',
  sessionKey: 'k',
  commands: [],
});
const PUBLISHED = applySystemCommand(EMPTY_REGISTRY, publication('old'), 1);

test("a publication from another disk than the member's has no effect", () => {
  expect(applySystemCommand(PUBLISHED, publication('other'), 2)).toBe(PUBLISHED);
});

test.each([
  ['its claim is applied', 'c', true, { type: 'member', incarnation: 6 }],
  ['its claim is not applied', 'c', false, { reason: 'unavailable' }],
  ['the registry still belongs to the cluster of a backup', 'restored', true, { reason: 'not-leader' }],
])("the leader's answer to an empty disk if %s", async (_, clusterId, isApplied, expected) => {
  let registry = PUBLISHED;
  const context = {
    id: 'n1',
    clusterId,
    node: { status: () => ({ leader: 'n1', members: null, followers: [] }) },
    // The joiner does not answer the question about its release, which is no refusal.
    sender: {
      name: 'c',
      clock: new ManualClock(),
      signal: new AbortController().signal,
      network: { request: () => Promise.reject(new Error('down')) },
    },
    levels: { objectionTo: async () => null },
    registry: () => registry,
    sync: async () => true,
    async trySystem(command: SystemCommand) {
      if (isApplied) registry = applySystemCommand(registry, command, 5);
      return isApplied;
    },
  } as unknown as LeaderContext;
  const disk = { id: 'n2', address: 'b:1', diskId: 'new', isEmpty: true, mayReplace: true, waitedMs: 0 };
  expect(await answerMembership(context, { type: 'membership', ...disk }, { isMember: true })).toMatchObject(expected);
});

test('a member that has recorded the initial members does not wait for a disk that was replaced', () => {
  const initialMembers = ['n1', 'n2'].map((id) => ({ id, address: id, diskId: id }));
  const common = { listed: ['n1', 'n2'], mayCreate: true };
  const status: StartupStatus = { ...common, diskId: 'n1', stage: 'recorded', clusterId: 'c', initialMembers };
  const replaced: StartupStatus = { ...common, diskId: 'new', stage: 'empty', clusterId: '', initialMembers: [] };
  const node = { id: 'n1', members: initialMembers, status, previousDisks: undefined };
  expect(nextStep(node, new Map([['n2', replaced]]))).toEqual({ type: 'bootstrap' });
});

test("a checksum replaces its member's previous one, and counts only for the latest check", () => {
  const reports = [
    [5, 'a'],
    [5, 'b'],
    [4, 'c'],
  ] as const;
  let registry = applySystemCommand(PUBLISHED, { type: 'check' }, 5);
  for (const [index, checksum] of reports)
    registry = applySystemCommand(registry, { type: 'report', id: 'n2', index, checksum }, 6);
  expect(registry.checksums).toEqual([{ id: 'n2', checksum: 'b', standing: 'independent' }]);
});

test('a restore raises this.index even if the clock gives exactly the current one', () => {
  expect(applySystemCommand(PUBLISHED, { type: 'raiseIndex', to: 7 }, 7).indexOffset).toBeGreaterThan(0);
});

test.each([
  [120_000, '2 minutes'],
  [7_200_000, '2 hours'],
  [172_800_000, '2 days'],
])('a clock that is %i ms ahead is reported as %s', (now, text) => {
  expect(clockWarnings({ runner: {}, machine: { now }, clock: new ManualClock() } as never)[0]!.detail).toContain(text);
});

test('a migration keeps a command that has the same version in both definitions', () => {
  const commands = [{ name: 'add', version: 1, signature: 1 }];
  const manifests = [2, 1].map((stateVersion) => ({ stateVersion, commands, queries: [] }));
  expect(newestCommon([manifests], { stateVersion: 1, commands })).toEqual({ stateVersion: 2, commands });
});
