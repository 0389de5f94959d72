import { describe, expect, test } from 'vitest';
import { handlersOf } from '../../src/replicated/definition.ts';
import { decodeCall, decodeSystemCommand, encodeCall, encodeSystemCommand } from '../../src/replicated/log-format.ts';
import {
  applySystemCommand,
  decodeRegistry,
  EMPTY_REGISTRY,
  encodeRegistry,
  type Registry,
  type SystemCommand,
} from '../../src/replicated/registry.ts';
import { activeVersions, dueMigration } from '../../src/replicated/releases/activation.ts';
import { migrationStatus } from '../../src/replicated/releases/attempts.ts';
import type { Deployment } from '../../src/replicated/releases/format.ts';
import { checkImplements } from '../../src/replicated/releases/versions.ts';
import { releaseStatus } from '../../src/service/releases/status.ts';
import { firstDifference } from '../../src/values/difference.ts';

/** Applies each command in the epoch that it finds. */
const after = (registry: Registry, ...commands: SystemCommand[]) =>
  commands.reduce(
    (before, command) =>
      applySystemCommand(before, 'epoch' in command ? { ...command, epoch: before.epoch } : command, 9),
    registry,
  );
const publish = (id: string, versions = 1): SystemCommand => ({
  type: 'publish',
  id,
  address: id,
  diskId: 'd',
  incarnation: 1,
  clusterId: 'c',
  sessionKey: 'k',
  commands: [{ name: 'f', versions }],
});
const manifest = (stateVersion: number, ...versions: number[]) => ({
  stateVersion,
  commands: versions.map((version) => ({ name: 'f', version, signature: 1 })),
  queries: [],
});
const deploy = (id: string, changes: Partial<Deployment> = {}): SystemCommand => ({
  type: 'deploy',
  epoch: 0,
  deployment: {
    id,
    diskId: 'd',
    manifests: [manifest(1, 1)],
    isManual: false,
    dryRun: 'passed',
    error: '',
    ...changes,
  },
});
const RAISE = { type: 'raiseLevel', level: 3, epoch: 0 } as const;
const REQUEST = { type: 'requestActivation', epoch: 0 } as const;
const NEWER = { manifests: [manifest(1, 1, 2)] };
const MIGRATING = { manifests: [manifest(2, 1), manifest(1, 1)], isManual: true };
const running = () => after(EMPTY_REGISTRY, publish('a'), publish('b'), RAISE, deploy('a'), deploy('b'));
const versionIn = (registry: Registry) => activeVersions(registry).commands.map(({ version }) => version);

describe('frozen samples of format level 3', () => {
  const { queries: _, ...active } = manifest(2, 3);
  test.each<[string, SystemCommand]>([
    ['011e01a0020101660301', { type: 'createRelease', state: Uint8Array.of(0xa0), active }],
    ['011f0161016401010101660101000102017800', deploy('a', { isManual: true, dryRun: 'failed', error: 'x' })],
    ['012000', REQUEST],
    ['012107', { type: 'migrate', epoch: 7 }],
    ['0122017807', { type: 'failMigration', error: 'x', epoch: 7 }],
  ])('%s is the command %j', (hex, command) => {
    expect(encodeSystemCommand(command).toHex()).toBe(hex);
    expect(decodeSystemCommand(Uint8Array.fromHex(hex))).toEqual(command);
  });

  test('the snapshot has version 4', () => {
    const snapshot = { ...after(EMPTY_REGISTRY, publish('a'), RAISE, deploy('a', MIGRATING), REQUEST), now: 9 };
    expect(encodeRegistry(snapshot).toHex()).toBe(
      '04010163016b040101610301610164010101016601000000000009030000010101660101010161016402020101660101000101016601010001010001',
    );
    expect(decodeRegistry(encodeRegistry(snapshot))).toEqual(snapshot);
  });

  test('only a signature above 1 is written', () => {
    expect([1, 2].map((signature) => encodeCall('f', [5], signature).toHex())).toEqual(['0282616605', '040282616605']);
    expect(decodeCall(Uint8Array.fromHex('040282616605'))).toEqual({ name: 'f', signature: 2, args: [5] });
    expect(() => decodeCall(Uint8Array.fromHex('040182616605'))).toThrow('at least 2');
  });
});

describe('activation', () => {
  test('a publication lowers the version below format level 3, but not afterwards', () => {
    const upgraded = after(EMPTY_REGISTRY, publish('a', 2), publish('b', 2));
    expect(versionIn(after(upgraded, publish('b', 1)))).toEqual([1]);
    expect(versionIn(after(upgraded, RAISE, publish('b', 1)))).toEqual([2]);
  });

  test('code from another disk or an earlier epoch is ignored', () => {
    const registry = running();
    expect(after(registry, deploy('a', { diskId: 'e' }))).toBe(registry);
    expect(applySystemCommand(registry, deploy('a'), 9)).toBe(registry);
  });

  test('a new disk holds a version back until it has published, even if the old disk had that version', () => {
    const claim = { type: 'claim', id: 'a', address: 'a', diskId: 'e', epoch: 0 } as const;
    expect(releaseStatus(after(running(), claim)).waitingFor).toEqual([]);
    const replaced = after(running(), deploy('a', NEWER), claim, deploy('b', NEWER));
    expect(versionIn(replaced)).toEqual([1]);
    expect(releaseStatus(replaced).waitingFor).toEqual([{ id: 'a', reason: 'has not published its code' }]);
    expect(versionIn(after(replaced, deploy('a', { ...NEWER, diskId: 'e' })))).toEqual([2]);
  });

  test('a state version without commands is pending like any other', () => {
    const empty = { manifests: [manifest(2), manifest(1, 1)] };
    const partly = after(running(), deploy('a', empty));
    expect(releaseStatus(partly).waitingFor).toEqual([{ id: 'b', reason: 'lacks state version 2' }]);
    expect(dueMigration(after(partly, deploy('b', empty)))).toEqual({ stateVersion: 2, commands: [] });
  });

  test.each(['failed', 'requested'] as const)('a migration is not due while a dry run is %s', (dryRun) => {
    const automatic = { ...MIGRATING, isManual: false };
    const waiting = after(running(), deploy('a', automatic), deploy('b', { ...automatic, dryRun }));
    expect(dueMigration(waiting)).toBeNull();
    expect(dueMigration(after(waiting, deploy('b', automatic)))).toMatchObject({ stateVersion: 2 });
  });

  test('a member with a migration is not awaited for a command that another adds to the old state version', () => {
    const { waitingFor } = releaseStatus(after(running(), deploy('a', NEWER), deploy('b', MIGRATING)));
    expect(waitingFor).toEqual([{ id: 'a', reason: 'lacks state version 2' }]);
  });

  test('command versions start anew with a migration', () => {
    const next = { manifests: [manifest(2, 1), manifest(1, 2)] };
    const due = after(running(), deploy('a', NEWER), deploy('b', NEWER), deploy('a', next), deploy('b', next));
    expect([versionIn(due), versionIn(after(due, { type: 'migrate', epoch: 0 }))]).toEqual([[2], [1]]);
    const same = after(running(), deploy('a', MIGRATING), deploy('b', MIGRATING), REQUEST);
    expect(dueMigration(same)?.commands).toEqual(manifest(2, 1).commands);
  });

  test('a request survives a restart, but not other code, and does not cover a later release', () => {
    const deployments = [deploy('a', MIGRATING), deploy('b', MIGRATING)];
    const requested = after(running(), ...deployments, REQUEST);
    expect(dueMigration(after(requested, deploy('a', MIGRATING)))).toMatchObject({ stateVersion: 2 });
    const other = { ...MIGRATING, manifests: [manifest(2, 1, 2), manifest(1, 1)] };
    expect(dueMigration(after(requested, deploy('a', other)))).toBeNull();
    expect(dueMigration(after(running(), REQUEST, ...deployments))).toBeNull();
  });
});

describe('migration attempts', () => {
  const ready = () => after(running(), { ...RAISE, level: 5 }, deploy('a', MIGRATING), deploy('b', MIGRATING), REQUEST);
  const start = (round: string | null): SystemCommand => ({ type: 'startAttempt', now: 9, round, epoch: 0 });
  const attempt = ready().epoch + 1;
  const report = (id: string, checksum: string | null = 'x'): SystemCommand => ({
    type: 'reportDryRun',
    attempt,
    id,
    checksum,
    error: '',
  });
  const EXPIRE = { type: 'expireAttempt', attempt } as const;
  const ABORT = { type: 'abortAttempt', attempt } as const;
  const COMMIT = { type: 'commitAttempt', attempt, checksum: 'x' } as const;
  const CLAIM = { type: 'claim', id: 'c', address: 'c', diskId: 'e', epoch: 0 } as const;
  const VOTE = [start('r'), report('a'), report('b')];

  test.each<[string, number, SystemCommand[]]>([
    ['equal reports', 2, [start(null), report('a'), report('b')]],
    ['different reports', 1, [start(null), report('a'), report('b', 'y')]],
    ['failures on all members', 1, [start(null), report('a', null), report('b', null)]],
    ['a duplicate report and that of a stranger', 1, [start(null), report('a'), report('a'), report('c')]],
    ['a report after the deadline', 1, [start(null), report('a'), EXPIRE, report('b')]],
    ['a restart between the reports', 1, [start(null), report('a'), deploy('b', MIGRATING), report('b')]],
    ['a new member between the reports', 1, [start(null), report('a'), CLAIM, report('b')]],
    ['reports of an earlier attempt', 1, [start(null), ABORT, start(null), report('a'), report('b')]],
    ['a vote', 1, VOTE],
    [
      'a vote, any other changes and a commit',
      2,
      [...VOTE, EXPIRE, start('s'), deploy('a', MIGRATING), report('a', 'y'), CLAIM, REQUEST, COMMIT],
    ],
    ['a commit after an abort', 1, [...VOTE, ABORT, COMMIT]],
    ['an abort after a commit', 2, [...VOTE, COMMIT, ABORT]],
  ])('after %s, the state version is %i', (_, stateVersion, commands) => {
    expect(activeVersions(after(ready(), ...commands)).stateVersion).toBe(stateVersion);
  });

  test('a vote cancels a rollback that is on its way to the log', () => {
    const voted = after(ready(), ...VOTE);
    expect(applySystemCommand(voted, { ...deploy('a'), epoch: attempt } as SystemCommand, 9)).toBe(voted);
  });

  test('different results prevent another attempt until one of the members leaves or restarts', () => {
    const differing = after(ready(), start(null), report('a'), report('b', 'y'));
    const starts = (...first: SystemCommand[]) => after(differing, ...first, start(null)).migrations.attempt !== null;
    expect([starts(), starts({ type: 'forget', id: 'b', epoch: 0 }), starts(deploy('b', MIGRATING))]).toEqual([
      false,
      true,
      true,
    ]);
  });

  test('a snapshot keeps a vote, and a restore drops it', () => {
    const snapshot = { ...after(ready(), ...VOTE), now: 9 };
    expect(decodeRegistry(encodeRegistry(snapshot)).migrations).toEqual(snapshot.migrations);
    expect(after(snapshot, { ...publish('a'), clusterId: 'other' } as SystemCommand).migrations.attempt).toBeNull();
  });

  test.each<[string, SystemCommand]>([
    ['01320901017200', start('r')],
    ['01330a016101017800', report('a')],
    ['01340a', EXPIRE],
    ['01350a0178', COMMIT],
    ['01360a', ABORT],
    ['0137017807', { type: 'rejectActivation', rejection: 'x', epoch: 7 }],
  ])('%s is the command %j', (hex, command) => {
    expect(encodeSystemCommand(command).toHex()).toBe(hex);
    expect(decodeSystemCommand(Uint8Array.fromHex(hex))).toEqual(command);
  });
});

const run = () => 1;
const previous = { state: {}, commands: { f: { signature: 2, run } } };
test.each<[object, string]>([
  [{ stateVersion: 0 }, 'stateVersion must be a positive integer'],
  [{ previous, migrate: run }, 'stateVersion must be 2'],
  [{ stateVersion: 2, previous }, 'migrate must be a synchronous function'],
  [{ stateVersion: 2, previous, migrate: async () => ({}) }, 'migrate must be a synchronous function'],
  [{ stateVersion: 2, migrate: run }, 'previous must be the definition'],
  [{ stateVersion: 2, previous, migrate: run, commands: { f: run } }, 'commands.f.signature must be at least 2'],
  [{ commands: { f: [{ signature: 2, run }, run] } }, 'commands.f.signature must be at least 2'],
  [{ commands: { f: [run, 'retired'] } }, 'ends with a function'],
  [{ commands: { f: { run } } }, 'commands.f.signature must be a positive integer'],
  [{ commands: { f: { signature: 2, run, older: {} } } }, 'older'],
  [{ commands: { f: { signature: 2, run, olderSignatures: run } } }, 'olderSignatures must be an object'],
  [{ commands: { f: { signature: 2, run, olderSignatures: { 2: run } } } }, 'a positive integer below 2'],
  [{ queries: { f: [run, run] } }, 'queries.f must be a synchronous function'],
])('the definition %j is rejected', (changes, message) => {
  expect(() => handlersOf({ state: {}, commands: {}, ...changes })).toThrow(message);
});

test.each<[unknown, unknown, string]>([
  [{ a: 1, b: 1 }, { b: 1, a: 1 }, 'state'],
  [[[]], [new Set()], 'state[0]'],
  [[null], [{}], 'state[0]'],
  [new Map([['k', Uint8Array.of(1)]]), new Map([['k', Uint8Array.of(2)]]), 'state.get(k)[0]'],
])('%o and %o differ in %s', (left, right, path) => {
  expect(firstDifference(left, right, 'state')).toBe(path);
});

describe('migrations by format level', () => {
  const deployed = (level: number, code: Partial<Deployment>) =>
    after(running(), { ...RAISE, level }, deploy('a', code), deploy('b', code));

  test.each([
    [4, 2, undefined],
    [5, undefined, 2],
  ])('at level %i, the leader alone may migrate to %s, and an attempt to %s', (level, byLeader, byAttempt) => {
    const registry = after(deployed(level, MIGRATING), REQUEST);
    expect(dueMigration(registry)?.stateVersion).toBe(byLeader);
    expect(migrationStatus(registry)?.readyVersion).toBe(byAttempt);
  });

  test('a pending release that keeps the state version is not ready for an attempt', () => {
    expect(migrationStatus(deployed(5, { ...NEWER, isManual: true }))?.readyVersion).toBe(0);
  });
});

describe('the paths of the state, from format level 6', () => {
  const withPaths = (id: string, paths: number[], isManual = false, newest = manifest(1, 1)) =>
    ({ ...deploy(id, { manifests: [{ ...newest, paths }], isManual }), type: 'deployWithPaths' }) as SystemCommand;
  const atLevel6 = (...commands: SystemCommand[]) => after(running(), { ...RAISE, level: 6 }, ...commands);
  const pathsAfter = (...commands: SystemCommand[]) => atLevel6(...commands).releases!.active.paths;
  const FIRST = [withPaths('a', [1, 2]), withPaths('b', [1, 2])];

  test('the entry has a frozen format, and a snapshot keeps the paths', () => {
    const hex = '015a01610164010101016601010000010207ac0200010000';
    expect(encodeSystemCommand(withPaths('a', [7, 300])).toHex()).toBe(hex);
    expect(decodeSystemCommand(Uint8Array.fromHex(hex))).toEqual(withPaths('a', [7, 300]));
    const snapshot = { ...atLevel6(...FIRST), now: 9 };
    expect(decodeRegistry(encodeRegistry(snapshot))).toEqual(snapshot);
  });

  test('the first record needs the paths of all members, but no request', () => {
    expect(pathsAfter(withPaths('a', [1]))).toBeUndefined();
    expect(pathsAfter(publish('c'), ...FIRST)).toBeUndefined();
    expect(pathsAfter(withPaths('a', [1, 2], true), withPaths('b', [1, 3], true))).toEqual([1]);
  });

  test('a manual release is recorded at the request, and a path stays while any member has it', () => {
    const next = [withPaths('a', [3], true), withPaths('b', [2, 3])];
    expect(pathsAfter(...FIRST, ...next)).toEqual([1, 2]);
    expect(pathsAfter(...FIRST, ...next, REQUEST)).toEqual([3, 2]);
  });

  test('the activation of a command version keeps the record', () => {
    const next = ['a', 'b'].map((id) => withPaths(id, [1], false, manifest(1, 1, 2)));
    expect([versionIn(atLevel6(...FIRST, ...next)), pathsAfter(...FIRST, ...next)]).toEqual([[2], [1, 2]]);
  });
});

test.each([
  ['an older state version', 1, 2, 'An activated release cannot be rolled back'],
  ['only a newer state version', 3, 2, 'needs previous and migrate'],
  ['an older version of a command', 2, 1, 'An activated release cannot be rolled back'],
  ['only a newer version of a command', 2, 3, 'Start it with code that does'],
])('a member with %s is refused with the matching remedy', (_, stateVersion, version, remedy) => {
  const active = { stateVersion: 2, commands: [{ name: 'add', version: 2, signature: 1 }] };
  const manifest = { stateVersion, commands: [{ name: 'add', version, signature: 1 }] };
  expect(() => checkImplements([manifest], active)).toThrow(remedy);
});
