/** A member's own files on a disk that fails. */
import { openMemory } from '@dsys/wal';
import { expect, test, vi } from 'vitest';
import { EMPTY_REGISTRY } from '../../src/replicated/registry.ts';
import { type DiskRecord, readRecord, writeRecord } from '../../src/service/cluster/disk-record.ts';
import { Quarantine } from '../../src/service/divergence/quarantine.ts';
import { Repair } from '../../src/service/divergence/repair.ts';
import { manualTime } from './fakes.ts';

const FAILURE = new Error('the disk has failed');
const RECORD: DiskRecord = {
  type: 'identity',
  cluster: 'shop',
  id: 'n1',
  diskId: 'd',
  stage: 'started',
  clusterId: 'c',
  incarnation: 1,
  initialMembers: [],
  peers: [],
};

test.each(['write', 'finish'])(
  'if the new record fails to %s, the call rejects and the old one remains',
  async (step) => {
    const { snapshots } = openMemory();
    await writeRecord(snapshots, RECORD);
    const create = snapshots.create.bind(snapshots);
    snapshots.create = async (name) => Object.assign(await create(name), { [step]: () => Promise.reject(FAILURE) });
    await expect(writeRecord(snapshots, { ...RECORD, incarnation: 2 })).rejects.toBe(FAILURE);
    expect([await readRecord(snapshots), (await snapshots.list()).length]).toEqual([RECORD, 1]);
  },
);

test('the downgrade guard of an earlier release is not taken for the latest record, and stays', async () => {
  const { snapshots } = openMemory();
  await (await snapshots.create('service-identity.Infinity')).finish();
  await writeRecord(snapshots, RECORD);
  expect([await readRecord(snapshots), (await snapshots.list()).length]).toEqual([RECORD, 2]);
});

test('a failed read of the record is not reported as damage', async () => {
  const { snapshots } = openMemory();
  await writeRecord(snapshots, RECORD);
  snapshots.read = () => {
    throw FAILURE;
  };
  await expect(readRecord(snapshots)).rejects.toBe(FAILURE);
});

test('a repaired member stays excluded until its marker has been removed, and then its backoff ends', async () => {
  const { clock, advance } = manualTime();
  const storage = openMemory();
  const log = vi.fn();
  const context = {
    id: 'n1',
    clock,
    signal: new AbortController().signal,
    settings: { log },
    registry: () => EMPTY_REGISTRY,
    runner: {},
    transfer: { expire() {}, isSending: false },
    node: {
      status: () => ({}),
      logView: () => ({ applyingIndex: 9, durable: { snapshotIndex: 9 } }),
      takeSnapshot() {},
      on: () => () => {},
    },
  };
  const quarantine = new Quarantine({ ...context, tasks: { wake: vi.fn() } } as never, storage, 1);
  const repair = new Repair({ ...context, quarantine } as never, { reportTimeoutMs: 100 });
  const afterTick = async () => {
    await Promise.all([repair.tick(), advance(1_000)]);
    return [quarantine.stage, ...(await storage.snapshots.list()).map(({ name }) => name)];
  };
  quarantine.markOutvoted(9);
  await quarantine.storeMarkers();
  quarantine.onAgreed(9);

  vi.spyOn(storage.snapshots, 'remove').mockImplementationOnce(() => Promise.reject(FAILURE));
  expect(await afterTick()).toEqual(['confirmed', 'excluded-at-9']);
  expect(log).toHaveBeenCalledWith('warn', 'the repair is delayed', { node: 'n1', error: FAILURE.message });
  expect(repair.isPending()).toBe(true);
  expect(await afterTick()).toEqual(['serving']);

  log.mockClear();
  vi.spyOn(quarantine, 'storeMarkers').mockRejectedValueOnce(FAILURE);
  const onRetry = vi.fn();
  void repair.tick().then(onRetry);
  await advance();
  await advance(50);
  expect([onRetry.mock.calls.length, log.mock.calls.length]).toEqual([1, 1]);
  expect(repair.isPending()).toBe(false);

  // A member that serves still has to store a changed marker, and to free a transfer.
  quarantine.provenance.marker.index = 9;
  expect(repair.isPending()).toBe(true);
  await afterTick();
  expect(repair.isPending()).toBe(false);
  context.transfer.isSending = true;
  expect(repair.isPending()).toBe(true);
});
