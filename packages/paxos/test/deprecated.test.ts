/** Deprecated names keep working, and unknown options are reported. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test, vi } from 'vitest';
import { withDefaults as casSettings } from '../src/cas/options.js';
import * as driver from '../src/driver/index.js';
import * as main from '../src/index.js';
import { withDefaults as logSettings } from '../src/multi/options.js';
import { operatorHandler } from '../src/operator/index.js';
import * as rehearsal from '../src/rehearsal.js';
import { withDefaults as paxosSettings } from '../src/single/options.js';
import * as upgradeTesting from '../src/upgrade-testing.js';

const NO_MACHINE = {
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  async *snapshot() {},
  async restore() {},
};

const { CasRegister, MultiPaxosNode, PaxosNode } = driver;
const GROUP = { cluster: 'c', members: [{ id: 'n1' }] };
const INSTANCE = { name: 'c', acceptors: ['n1'] };

const resources: { close(): Promise<void> }[] = [];
afterEach(async () => {
  vi.restoreAllMocks();
  for (const resource of resources.splice(0).reverse()) await resource.close();
});

function track<T extends { close(): Promise<void> }>(resource: T): T {
  resources.push(resource);
  return resource;
}

const parts = () => ({
  id: 'n1',
  transport: track(memoryNetwork().join('n1')),
  storage: track(openMemory(new MemoryDisk())),
});

test.each([
  ['learnMs', 'learnIntervalMs', paxosSettings],
  ['unchosenBytes', 'maxUnchosenBytes', logSettings],
  ['changeSlots', 'reconfigurationDelaySlots', logSettings],
  ['ballotMs', 'ballotTimeoutMs', casSettings],
  ['patienceMs', 'requestTimeoutMs', casSettings],
  ['sweepMs', 'tombstoneGcIntervalMs', casSettings],
  ['keys', 'maxKeys', casSettings],
  ['waiting', 'maxPendingRequests', casSettings],
  ['spareRecords', 'maxObsoleteRecords', casSettings],
])('option %s is an alias of %s', (old, current, settings: (options: object) => object) => {
  expect(settings({ [old]: 7 })).toMatchObject({ [old]: 7, [current]: 7 });
  expect(() => settings({ [old]: 7, [current]: 8 })).toThrow(RangeError);
  for (const option of [old, current])
    expect(() => settings({ [option]: 0 })).toThrow(
      expect.objectContaining({ option, message: expect.stringContaining(`${current} must be`) }),
    );
});

test('deprecated exports are the same values as their replacements', () => {
  expect(main.QuorumsMissEachOther).toBe(main.NonIntersectingQuorums);
  expect(main.OtherQuorums).toBe(main.QuorumConfigMismatch);
  expect(main.LostVotes).toBe(main.AcceptorStateLost);
  expect(driver.foundLog).toBe(driver.restoreLog);
  expect(driver.foundRegisters).toBe(driver.restoreRegisters);
  expect({ ...rehearsal }).toEqual({
    needsNewer: upgradeTesting.needsNewer,
    twoReleases: upgradeTesting.mockUpgrade,
    twoLogReleases: upgradeTesting.mockLogUpgrade,
    twoCasReleases: upgradeTesting.mockCasUpgrade,
  });
});

test('renamed errors keep their name and code', () => {
  const identity = { cluster: 'c', id: 'n1', incarnation: 1 };
  expect(new main.NonIntersectingQuorums({ phase1: ['a'], phase2: ['b'] })).toMatchObject({
    name: 'QuorumsMissEachOther',
    code: 'quorums-miss-each-other',
  });
  expect(new main.QuorumConfigMismatch(identity)).toMatchObject({ name: 'OtherQuorums', code: 'other-quorums' });
  expect(new main.AcceptorStateLost('n1', 'a snapshot')).toMatchObject({ name: 'LostVotes', code: 'lost-votes' });
});

test('a CasRegister accepts deprecated options and methods without a warning', async () => {
  const warn = vi.spyOn(console, 'warn');
  await expect(CasRegister.bootstrap({ ...parts(), ...GROUP, keys: 0 })).rejects.toMatchObject({ option: 'keys' });
  const node = track(await CasRegister.bootstrap({ ...parts(), ...GROUP, keys: 1 }));
  await node.room();
  expect((await node.add('a', 1)).outcome).toBe('applied');
  expect((await node.add('b', 1)).outcome).toBe('too-many-keys');
  expect(node.status()).toMatchObject({
    isVoter: true,
    votes: true,
    configEpoch: 1,
    memberSince: 1,
    members: { era: 1, voters: [{ since: 1 }] },
  });
  expect(warn).not.toHaveBeenCalled();
});

test('a node on a replaced disk reports that it does not vote under both names', async () => {
  const single = track(await PaxosNode.bootstrap({ ...parts(), ...INSTANCE, incarnation: 2 }));
  const events = await Promise.all([
    new Promise((resolve) => single.on('votingDisabled', resolve)),
    new Promise((resolve) => single.on('abstains', resolve)),
  ]);
  expect(events).toEqual([
    { type: 'votingDisabled', reason: 'replaced' },
    { type: 'abstains', reason: 'replaced' },
  ]);
  const response = await operatorHandler(single)(new Request('http://localhost/status'));
  expect(await response.json()).toMatchObject({ isVoter: false, votes: false });

  const register = track(await CasRegister.bootstrap({ ...parts(), ...GROUP, incarnation: 2 }));
  expect(await new Promise((resolve) => register.on('votingDisabled', resolve))).toEqual(events[0]);
});

test('disk summaries have hasLostState and hasForgotten', () => {
  for (const read of [main.readDisk, main.readRegisterDisk])
    expect(read([])).toMatchObject({ hasLostState: false, hasForgotten: false });
});
