/** Deprecated names keep working, and unknown options are reported. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, expect, test, vi } from 'vitest';
import * as driver from '../src/driver/index.js';
import * as rehearsal from '../src/entry-points/rehearsal.js';
import { mockUpgrade, needsNewer } from '../src/entry-points/upgrade-testing.js';
import * as main from '../src/index.js';
import { withDefaults } from '../src/options.js';

afterEach(() => vi.restoreAllMocks());

test('deprecated exports are the same values as their replacements', () => {
  expect(main.toldAddress).toBe(main.advertisedAddress);
  expect(main.isOwnMachine).toBe(main.isLocalAddress);
  expect(main.addressTrouble).toBe(main.checkAddresses);
  expect(driver.foundCluster).toBe(driver.restoreCluster);
  expect(driver.AlreadyBegun).toBe(driver.AlreadyInitialized);
  expect(driver.NotBegun).toBe(driver.NotInitialized);
  expect({ ...rehearsal }).toEqual({ needsNewer, twoReleases: mockUpgrade });
});

test('renamed errors keep their name and code', () => {
  expect(new driver.AlreadyInitialized('n1')).toMatchObject({ name: 'AlreadyBegun', code: 'raft-already-begun' });
  expect(new driver.NotInitialized('n1')).toMatchObject({ name: 'NotBegun', code: 'raft-not-begun' });
});

test.each(['drawnNumber', 'initialClusterUid'])('option %s sets the cluster UID and is named in errors', (option) => {
  expect(withDefaults({ bootstrap: null, [option]: 7 }).drawnNumber).toBe(7);
  expect(() => withDefaults({ bootstrap: null, [option]: 0 })).toThrow(
    expect.objectContaining({ option, message: expect.stringContaining('initialClusterUid must be') }),
  );
});

test('different values for drawnNumber and initialClusterUid are rejected', () => {
  expect(() => withDefaults({ bootstrap: null, drawnNumber: 7, initialClusterUid: 8 })).toThrow(RangeError);
});

test('an unknown option warns once and suggests the right name', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  main.raft({ cluster: 'c', ...{ groups: 1 } });
  await using node = await driver.RaftNode.bootstrap({
    cluster: 'c',
    id: 'n1',
    members: [{ id: 'n1' }],
    transport: memoryNetwork().join('n1'),
    storage: openMemory(),
    stateMachine: { apply: (entries) => entries.map(({ bytes }) => bytes), async *snapshot() {}, async restore() {} },
    ...{ snapshotThreshold: 5 },
  });
  await node.cancelChange({ signl: null } as object);
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringMatching(/^raft: .*"groups".*"group"/),
    expect.stringMatching(/^RaftNode: .*"snapshotThreshold".*"snapshotAfterBytes"/),
    expect.stringMatching(/^RaftNode: .*"signl".*"signal"/),
  ]);
});
