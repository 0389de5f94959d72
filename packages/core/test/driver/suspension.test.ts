import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { bytes, logged, settled, stage } from './puppet.ts';

/** A node with a proposal whose flush waits. `report` sets fields of the storage's status. */
async function waitingForFlush() {
  const storage = openMemory();
  const status = storage.status.bind(storage);
  let notify = () => undefined;
  const onDirectoryChange = (listener: typeof notify) => {
    notify = listener;
    return () => undefined;
  };
  const report = (fields: object) => {
    storage.status = () => ({ ...status(), ...fields });
    notify();
  };

  const one = await stage({ storage: Object.assign(storage, { onDirectoryChange }) });
  one.puppet.play = logged();
  storage.hang();
  const proposal = one.driver.propose(bytes('x'));
  await one.clock.settle();
  return { ...one, proposal, report };
}

const MISSING = { missingDirectory: '/data' };

test('while its directory is missing, a node refuses requests and stays live, and then it resumes', async () => {
  const { driver, clock, proposal, report } = await waitingForFlush();
  report(MISSING);
  clock.advance(3_600_000);
  const capacity = driver.waitForCapacity();
  const refused = [driver.propose(bytes('y')), driver.ask(() => ({ type: 'do', outputs: [] }))];
  expect(await settled(clock, refused)).toEqual([{ outcome: 'busy' }, { outcome: 'busy' }]);
  expect(await settled(clock, [proposal, capacity])).toEqual([{ outcome: 'unknown' }, 'pending']);
  expect(driver.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'directory-missing' }] });

  report({});
  expect(driver.health()).toEqual({ live: true, ready: true, reasons: [], warnings: [] });
  expect(await settled(clock, [capacity])).toEqual([undefined]);
});

test.each([
  [{}, 1],
  [MISSING, 0],
])('with the status %j, %i of 1 frames pass in each direction', async (status, count) => {
  const { driver, clock, network, report } = await waitingForFlush();
  report(status);
  network.join('peer').send(driver.id, bytes('in'));
  driver.tell({ type: 'do', outputs: [{ type: 'send', to: 'peer', message: 'out' }] });
  network.deliver();
  await clock.settle();
  expect(driver.status().counts).toMatchObject({ framesReceived: count, sent: { queued: count } });
});

test.each(['before', 'during'])('close() does not wait for a directory that is lost %s it', async (when) => {
  const { driver, clock, report } = await waitingForFlush();
  if (when === 'before') report(MISSING);
  const closed = driver.close();
  if (when === 'during') report(MISSING);
  expect(await settled(clock, [closed])).toEqual([undefined]);
});

test('close() does not wait for the lost directory of a storage wrapper without onDirectoryChange', async () => {
  const storage = openMemory();
  const { driver, clock, puppet } = await stage({ storage });
  puppet.play = logged();
  storage.hang();
  void driver.propose(bytes('x'));
  await clock.settle();

  const status = storage.status();
  storage.status = () => ({ ...status, ...MISSING });
  expect(await settled(clock, [driver.close()])).toEqual([undefined]);
});

test('a flush that waits for a file descriptor is no hung disk', async () => {
  const { driver, clock, report } = await waitingForFlush();
  report({ outOfDescriptors: true });
  expect(driver.health()).toMatchObject({ ready: true, warnings: [{ code: 'out-of-descriptors' }] });
  clock.advance(3_600_000);
  expect(driver.health()).toMatchObject({ live: true, reasons: [{ code: 'out-of-descriptors' }] });
});
