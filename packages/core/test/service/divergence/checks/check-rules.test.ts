/** When the member n1 checks its state or takes a snapshot, and how it judges the reported checksums. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ManualClock } from '../../../../src/driver/time/manual-clock.ts';
import type { SystemCommand } from '../../../../src/replicated/registry.ts';
import { StateCheck } from '../../../../src/service/divergence/checks/state-check.ts';
import { LoggedChecksums } from '../../../../src/service/divergence/replay/logged-checksums.ts';
import { ReplayVerifier } from '../../../../src/service/divergence/replay/replay-verifier.ts';
import { snapshotBeforeClose } from '../../../../src/service/member/closing/closing-snapshot.ts';
import { staggeredThresholds } from '../../../../src/service/snapshots/snapshots.ts';
import { manualTime, peers, registryOf } from '../../fakes.ts';

/** The latest check is at index 5. Each letter of `own` is a possible checksum of n1's state. */
function replicaWith(own = 'a') {
  const { clock } = manualTime();
  const machine = {
    formatLevel: 3,
    commandIndex: 5,
    registry: { ...registryOf({ n1: {}, n2: {}, n3: { state: 'invited' } }), checkIndex: 5 },
  };
  const commands: string[] = [];
  const serializer = { error: null as string | null, checksumWorkMs: 0, checksums: async () => [...own] };
  return {
    id: 'n1',
    leader: 'n1',
    clock,
    signal: new AbortController().signal,
    machine,
    commands,
    runner: { serializer },
    quarantine: {
      isExcluded: false,
      agreedAt: 0,
      standing: 'independent',
      onChecksums: vi.fn(),
      markOutvoted: vi.fn(),
    },
    checks: { passTo() {} },
    sync: async () => true,
    node: { logView: () => ({}), status: () => ({ durableIndex: 6 }) },
    settings: { checkIntervalMs: 100, log: vi.fn() },
    events: { emit: vi.fn() },
    registry: () => machine.registry,
    trySystem: vi.fn(
      async (command: SystemCommand) =>
        commands.push(command.type === 'reportWithStanding' ? command.checksum : command.type) > 0,
    ),
    /** Sets the reports of a check, one letter each. */
    reported(letters: string, checkIndex = 5) {
      Object.assign(machine.registry, {
        checkIndex,
        checksums: [...letters].map((checksum, i) => ({ id: `m${i}`, checksum })),
      });
    },
  };
}

function startedCheck(replica: object, hasRestarted = false): StateCheck {
  const check = new StateCheck(replica as never, () => hasRestarted);
  check.start();
  return check;
}

describe('a state check', () => {
  test('has no warning, and is not due at close, before it has started', () => {
    const replica = replicaWith();
    replica.runner.serializer.error = 'A function is not serializable.';
    replica.machine.commandIndex = 6;
    const check = new StateCheck(replica as never, () => true);
    expect([check.warnings(), check.isDueAtClose]).toEqual([[], false]);
    check.start();
    expect([check.warnings().length, check.isDueAtClose]).toEqual([1, true]);
  });

  test('is pending during a hash, until its report is in the log, and during an exclusion', async () => {
    const replica = replicaWith();
    const check = startedCheck(replica);
    replica.trySystem.mockResolvedValueOnce(false);
    const hashing = check.onCheck(5);
    expect(check.isPending()).toBe(true);
    await hashing;
    await replica.clock.settle();
    expect(check.isPending()).toBe(true);
    await check.tick();
    expect(check.isPending()).toBe(false);
    replica.quarantine.isExcluded = true;
    expect(check.isPending()).toBe(true);
  });

  test.each([
    ['starts after the interval', {}, true],
    ['does not start earlier', { waitMs: 99 }, false],
    ['does not start on a follower', { leader: 'n2' }, false],
    ['does not start without a new command', { commandIndex: 5 }, false],
    ['does not start if it is disabled', { settings: { checkIntervalMs: 0 } }, false],
    ['does not start for a custom state machine', { runner: null }, false],
    ['starts for one with a checksum', { runner: null, settings: { checkIntervalMs: 100, stateCheck: {} } }, true],
    [
      'does not start during the previous one',
      { runner: { serializer: { checksums: () => new Promise(vi.fn()) } }, isHashing: true },
      false,
    ],
  ])('%s', async (_, changes, isStarted) => {
    const replica = { ...replicaWith(), waitMs: 100, commandIndex: 6, isHashing: false, ...changes };
    replica.machine.commandIndex = replica.commandIndex;
    const check = startedCheck(replica);
    if (replica.isHashing) void check.onCheck(5);
    replica.clock.stall(replica.waitMs);
    await check.tick();
    expect(replica.commands).toEqual(isStarted ? ['check'] : []);
  });

  test.each([
    [[1, 10_000], true],
    [[10_000, 10_000], false],
    [[10_000, 10_000, 1], true],
  ])('after checks of %j ms, starts within the shortest default interval: %s', async (durations, isStarted) => {
    const replica = { ...replicaWith(), settings: { log() {} } };
    const check = startedCheck(replica);
    for (const ms of durations) {
      replica.runner.serializer.checksumWorkMs = ms;
      replica.machine.registry.checkIndex += 2;
      await check.onCheck(replica.machine.registry.checkIndex);
      replica.machine.commandIndex = replica.machine.registry.checkIndex + 1;
    }
    replica.clock.stall(5_000);
    await check.tick();
    expect(replica.commands.includes('check')).toBe(isStarted);
  });

  test.each(['a', ''])('with the checksum "%s" reports that once, after a failed attempt', async (own) => {
    const replica = replicaWith(own);
    const check = startedCheck(replica);
    replica.trySystem.mockResolvedValueOnce(false);
    await check.onCheck(5);
    for (let i = 0; i < 3; i++) await check.tick();
    expect(replica.commands.join()).toBe(own);
  });

  test('is requested by a restarted follower that missed the latest one', async () => {
    const replica = { ...replicaWith(), leader: 'n2' };
    const check = startedCheck(replica, true);
    replica.clock.stall(100);
    await check.tick();
    expect(replica.commands).toEqual(['check']);
  });

  test.each(['suspect', 'copy'])('reports the standing "%s" of the state', async (standing) => {
    const replica = replicaWith();
    replica.quarantine.standing = standing;
    const check = startedCheck(replica);
    await check.onCheck(5);
    await check.tick();
    expect(replica.trySystem.mock.calls.flat()).toMatchObject([{ type: 'reportWithStanding', standing }]);
  });

  test.each([
    [{}, true],
    [{ quarantine: { agreedAt: 5 } }, false],
    [{ leader: null }, false],
    [{ runner: null }, false],
    [{ runner: { serializer: { restoreMs: 2_000 } } }, false],
    [{ settings: { checkIntervalMs: 0 } }, false],
  ])('with %j is due in close(): %s', (changes, expected) => {
    const replica = { ...replicaWith(), ...changes };
    expect(startedCheck(replica).isDueAtClose).toBe(expected);
  });

  test('does not announce the difference of a suspect state again', async () => {
    const replica = replicaWith();
    replica.reported('aab');
    Object.assign(replica.machine.registry.checksums[2]!, { standing: 'suspect' });
    await startedCheck(replica).tick();
    expect(replica.events.emit).not.toHaveBeenCalled();
  });

  test('announces a difference once, and warns until all active members agree', async () => {
    const replica = replicaWith();
    const check = startedCheck(replica);
    await check.onCheck(5);
    const warnings: number[] = [];
    for (const [reports, index] of [
      ['aa', 5],
      ['ab', 6],
      ['ab', 6],
      ['c', 7],
      ['cc', 7],
    ] as const) {
      replica.reported(reports, index);
      await check.tick();
      warnings.push(check.warnings().length);
    }
    expect([warnings, replica.events.emit.mock.calls.length]).toEqual([[0, 1, 1, 1, 0], 1]);
  });
});

describe('a replay', () => {
  function verifierOf(replica: object, latest: number, reports = '') {
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(LoggedChecksums.prototype, 'latestIn').mockReturnValue(latest);
    vi.spyOn(LoggedChecksums.prototype, 'checksumsAt').mockReturnValue(
      [...reports].map((checksum, i) => ({ id: `m${i}`, checksum, standing: 'independent' })),
    );
    return new ReplayVerifier(replica as never, null, { announceRefusal: async () => false });
  }

  test.each([
    ['a', null, 'bba', 'passes'],
    ['a', null, 'bbc', 'stops'],
    ['a', null, 'bc', 'warns'],
    ['', null, 'bb', 'passes'],
    ['', 'not serializable', 'bb', 'stops'],
  ])('with the checksum "%s", the error %j and the reports "%s" %s', async (own, error, reports, expected) => {
    const replica = replicaWith(own);
    replica.runner.serializer.error = error;
    const verifier = verifierOf(replica, 6, reports);
    expect(verifier.onCheck(5)).toBeUndefined();
    const outcome = verifier.onCheck(6)!.then(() => (verifier.isSuspect ? 'warns' : 'passes'));
    expect(await outcome.catch(() => 'stops')).toBe(expected);
  });

  test.each([
    [5, 0, 'excluded'],
    [5, 5, 'refused'],
    [4, 0, 'refused'],
  ])(
    'that differs at format level %i, with its last command at %i, is %s',
    async (formatLevel, commandIndex, expected) => {
      const replica = replicaWith();
      Object.assign(replica.machine, { formatLevel, commandIndex });
      const outcome = verifierOf(replica, 6, 'bb').onCheck(6)!;
      const isExcluded = () => replica.quarantine.markOutvoted.mock.calls.length > 0 && 'excluded';
      expect(await outcome.then(isExcluded, () => 'refused')).toBe(expected);
    },
  );

  test.each([
    [4, null, /If a replay is refused/],
    [5, null, /^waits$/],
    [6, null, /If a replay is refused/],
    [6, { from: 'm0', waitingFor: ['n1'] }, /^waits$/],
    [6, { from: 'm0', waitingFor: ['m1'] }, /^waits$/],
    [6, { from: 'n1', waitingFor: ['m1'] }, /^passes$/],
  ])(
    'that two peers contradict at format level %i, with the repair %j, ends with %s',
    async (formatLevel, repair, expected) => {
      const replica = replicaWith();
      let outcome = 'passes';
      Object.assign(replica.machine, { formatLevel });
      Object.assign(replica.machine.registry, { repair });
      Object.assign(replica.node, { status: () => ({ members: { voters: peers('n1', 'm0', 'm1') } }) });
      Object.assign(replica.quarantine, { markUnverified: () => (outcome = 'waits') });
      await verifierOf(replica, 6, 'bb')
        .onCheck(6)!
        .catch((error: Error) => (outcome = error.message));
      expect(outcome).toMatch(expected);
    },
  );

  test.each([
    [6, 9, true],
    [8, 7, true],
    [8, 8, false],
  ])(
    'that has warned, after a repair at %i and an agreement at %i, is still suspect: %s',
    async (index, agreedAt, expected) => {
      const replica = replicaWith();
      const verifier = verifierOf(replica, 6, 'bc');
      await verifier.onCheck(6);
      Object.assign(replica.machine.registry, { repair: { index } });
      replica.quarantine.agreedAt = agreedAt;
      expect(verifier.isSuspect).toBe(expected);
    },
  );

  test('is unverified only while a durable check of a typed service is ahead', () => {
    expect([5, 6, 7].map((latest) => verifierOf(replicaWith(), latest).isUnverified())).toEqual([false, true, false]);
    for (const changes of [{ runner: null }, { node: {} }])
      expect(verifierOf({ ...replicaWith(), ...changes }, 6).isUnverified()).toBe(false);
  });
});

test.each([
  [
    { snapshotAfterBytes: 2 ** 20 },
    { snapshotAfterBytes: 943_718, snapshotAfterEntries: 225_000, snapshotAfterPercent: 90 },
  ],
  [{ snapshotAfterBytes: null }, {}],
  [{ snapshotAfterEntries: 1.5 }, {}],
  [{ snapshotAfterPercent: 0.5 }, {}],
  [{ snapshotAfterPercent: 101 }, {}],
])('the second of two members changes the snapshot thresholds %j by %j', (nodeOptions, expected) => {
  expect(
    staggeredThresholds({ id: 'n2', members: peers('n1', 'n2'), nodeOptions } as never, new ManualClock()),
  ).toEqual(expected);
});

test.each([
  [{ takeSnapshot() {} }, true],
  [{ logView() {} }, true],
  [{}, false],
])('a last snapshot that is impossible is logged only if the node is live (case %#)', async (methods, live) => {
  const replica = {
    ...replicaWith(),
    node: { ...methods, health: () => ({ live }), status: () => ({}) },
    serializerSlices: () => 0,
  };
  await snapshotBeforeClose(replica as never);
  const error = 'This protocol cannot take a snapshot on request.';
  expect(replica.settings.log.mock.calls.map(([, , fields]) => fields.error)).toEqual(live ? [error] : []);
});
