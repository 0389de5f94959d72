import { inspect } from 'node:util';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { clearSafetyMark, Driver, ManualClock, type NodeFailed } from '../../src/driver/index.ts';
import { contradictedHistory, SafetyViolation } from '../../src/index.ts';

const VIOLATION = new SafetyViolation('contradicted');

/** Starts a node whose core throws the `error` of each input. */
async function start(disk: MemoryDisk, family: object = { recoveryFamily: 'raft' }, storage = openMemory(disk)) {
  const clock = new ManualClock();
  const seen = { steps: 0, failures: [] as NodeFailed[], logs: [] as string[] };
  const step = ({ error }: { error: Error }) => {
    seen.steps++;
    throw error;
  };
  const protocol = {
    name: 'throwing',
    ...family,
    recover: () => ({ core: { step, deadline: () => null }, outputs: [] }),
    encodeMessage: () => new Uint8Array(),
    decodeMessage: () => null,
    encodeRecords: () => [],
  };
  const parts = { id: 'n1', clock, storage, transport: memoryNetwork().join('n1') };
  const driver = await Driver.start({ ...parts, protocol, options: {}, log: (_, line) => seen.logs.push(line) }).catch(
    (error) => storage.close().then(() => Promise.reject(error)),
  );
  driver.on('failed', (failure) => seen.failures.push(failure));
  onTestFinished(() => driver.close());

  const fail = (error: Error) => {
    driver.tell({ type: 'throw', error });
    return clock.advance(1);
  };
  return { driver, clock, storage, seen, fail };
}

test('after a SafetyViolation, every start is refused until the mark is cleared', async () => {
  const disk = new MemoryDisk();
  const { driver, fail } = await start(disk);
  await fail(VIOLATION);
  await driver.close();

  await expect(start(disk)).rejects.toThrow(SafetyViolation);
  await expect(start(disk)).rejects.toThrow(/dsys raft recover-from-survivor.*mv DIR.*dsys raft clear-mark/s);

  const storage = openMemory(disk);
  expect([await clearSafetyMark(storage), await clearSafetyMark(storage)]).toEqual([true, false]);
  await storage.close();
  expect((await start(disk)).driver.status().state).toBe('running');
});

test.each([
  ['another error', undefined, new Error('a bug')],
  ['a SafetyViolation of a protocol without recovery commands', {}, VIOLATION],
])('%s leaves no mark', async (_, family, error) => {
  const disk = new MemoryDisk();
  const { driver, fail, seen } = await start(disk, family);
  await fail(error);
  await driver.close();

  expect(seen.failures).toMatchObject([{ cause: error }]);
  expect(await openMemory(disk).snapshots.list()).toEqual([]);
});

test('a slow mark stops the core at once, and delays both the failure and close()', async () => {
  const disk = new MemoryDisk();
  const { driver, clock, storage, fail, seen } = await start(disk);
  const create = storage.snapshots.create.bind(storage.snapshots);
  storage.snapshots.create = (name) => new Promise((resolve) => clock.wakeAfter(100, () => resolve(create(name))));

  await fail(VIOLATION);
  await fail(VIOLATION);
  const closed = driver.close({ abandon: true });
  expect(seen).toMatchObject({ steps: 1, failures: [] });

  await clock.advance(100);
  await closed;
  expect(seen.failures).toMatchObject([{ cause: VIOLATION }]);
  await expect(start(disk)).rejects.toThrow(SafetyViolation);
});

test('the failure is reported only once the mark is durable', async () => {
  const { clock, storage, fail, seen } = await start(new MemoryDisk());
  const create = storage.snapshots.create.bind(storage.snapshots);
  storage.snapshots.create = async (name) => {
    const writer = await create(name);
    const finish = writer.finish.bind(writer);
    writer.finish = () => new Promise((resolve) => clock.wakeAfter(100, () => resolve(finish())));
    return writer;
  };

  await fail(VIOLATION);
  await clock.settle();
  expect(seen.failures).toEqual([]);

  await clock.advance(100);
  await clock.settle();
  expect(seen.failures).toMatchObject([{ cause: VIOLATION }]);
});

test('a damaged mark still refuses the start, and can be cleared', async () => {
  const disk = new MemoryDisk();
  const { driver, fail } = await start(disk);
  await fail(VIOLATION);
  await driver.close();

  /** A memory disk lists no file as damaged, unlike a directory. */
  const withDamage = () => {
    const storage = openMemory(disk);
    const list = storage.snapshots.list.bind(storage.snapshots);
    storage.snapshots.list = async () => (await list()).map((file) => ({ ...file, damaged: true }));
    return storage;
  };

  await expect(start(disk, undefined, withDamage())).rejects.toThrow(SafetyViolation);
  expect(await clearSafetyMark(withDamage())).toBe(true);
});

test.each([
  [undefined, 'mv DIR DIR.old'],
  ['/var/lib/n1', 'mv /var/lib/n1 /var/lib/n1.old'],
  ["/ada's $& data", "mv '/ada'\\''s $& data' '/ada'\\''s $& data'.old"],
])('with the directory %s, the log and the printed error each have the remedy once', async (directory, command) => {
  const { driver, fail, seen } = await start(new MemoryDisk());
  driver.directory = directory;
  await fail(contradictedHistory('raft', 'n1', 'The leader lacks entry 7'));
  await driver.ended;

  for (const lines of [seen.logs, inspect(seen.failures[0]).split('\n')]) {
    expect(lines.filter((line) => line.includes('mv '))).toEqual([expect.stringContaining(`run: ${command}`)]);
    expect(lines.some((line) => line.includes('Replace DIR'))).toBe(directory === undefined);
  }
});

test.each([
  ['full', () => Promise.reject(new Error('no space'))],
  ['hung', () => new Promise<never>(() => undefined)],
])('a node with a %s disk fails within 5 s, and logs that it has no mark', async (_, create) => {
  const { driver, clock, storage, fail, seen } = await start(new MemoryDisk());
  storage.snapshots.create = create;
  await fail(VIOLATION);
  await clock.advance(5_000);
  await driver.ended;

  expect(seen.failures).toMatchObject([{ cause: VIOLATION }]);
  expect(seen.logs).toContain('the safety mark was not stored, so do not restart this node');
});

test('clearSafetyMark rejects a path in place of a storage', async () => {
  await expect(clearSafetyMark('data/n1' as never)).rejects.toThrow(TypeError);
});
