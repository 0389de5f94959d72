/** An identity without a log: either the log was deleted, or the first start crashed. */
import { describe, expect, test, vi } from 'vitest';
import { hasLog, readRecord } from '../../../packages/core/src/service/cluster/disk-record.ts';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const never = () => new Promise<never>(() => undefined);
const countOn = (s: Scenario, id: string) => s.run(s.member(id).read(({ count }) => count));

/** Starts a node whose disk hangs at its first write to the log, or at the write of the identity that follows it. */
async function startAndHang(s: Scenario, id: string, at: 'log' | 'identity') {
  s.startInBackground(id);
  await null; // The start has now opened the disk.
  const storage = s.storage(id);
  const hang = vi.fn(never);
  const create = storage.snapshots.create.bind(storage.snapshots);
  const isIdentityAfterLog = (name: string) => name.startsWith('service-identity.') && hasLog(storage);
  if (at === 'log') {
    vi.spyOn(storage, 'append').mockImplementation(hang);
  } else {
    vi.spyOn(storage.snapshots, 'create').mockImplementation((name) =>
      isIdentityAfterLog(name) ? hang() : create(name),
    );
  }
  return () => hang.mock.calls.length > 0;
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('a member without its log forms no majority with one that missed a write, and rejoins as a new disk', async () => {
    const s = await scenario(protocol);
    const before = await readRecord(s.storage('n2').snapshots);
    await s.run(s.crash('n3'));
    await s.run(s.member('n1').call.add(100));
    await s.run(s.member('n2').close());
    await s.run(s.crash('n1'));
    await s.deleteLog('n2');
    const waiting = ['n2', 'n3'].map((id) => s.startInBackground(id));
    await s.advance(5_000);
    expect(waiting.map(({ isReady }) => isReady)).toEqual([false, false]);
    expect(s.logs.join()).toContain('an identity but no log');

    await s.run(Promise.all([s.start('n1'), ...waiting.map(({ started }) => started)]));
    expect(await countOn(s, 'n2')).toBe(100);
    expect((await readRecord(s.storage('n2').snapshots))!.incarnation).toBeGreaterThan(before!.incarnation);
  });

  test('a member without its log is refused with replaceDisk: false', async () => {
    const s = await scenario(protocol, { replaceDisk: false });
    await s.deleteLog('n2');
    await expect(s.run(s.start('n2'))).rejects.toMatchObject({ code: 'replacement-disabled' });
  });

  describe.each(['log', 'identity'] as const)('with a first start that hangs while it writes the %s', (at) => {
    test('a majority elects no leader, and recovers from a crash', async () => {
      const s = await scenario(protocol, { isStarted: false, replaceDisk: false });
      const first = s.startInBackground('n1');
      const hung = [await startAndHang(s, 'n2', at), await startAndHang(s, 'n3', at)];
      await s.until(() => hung.every((isHung) => isHung()));
      await s.advance(2_000);
      expect([first.isReady, s.replica('n1').leader]).toEqual([false, null]);
      await s.run(Promise.all(IDS.map((id) => s.start(id))));
      expect(await s.run(s.member('n2').call.add(1))).toBe(1);

      await s.deleteLog('n2');
      await expect(s.run(s.start('n2'))).rejects.toMatchObject({ code: 'replacement-disabled' });
    });

    test('an admitted disk recovers from a crash without a second replacement', async () => {
      const s = await scenario(protocol);
      await s.run(s.member('n1').call.add(7));
      await s.wipe('n2');
      await s.until(await startAndHang(s, 'n2', at));
      await s.run(s.start('n2', { replaceDisk: false }));
      expect(await countOn(s, 'n2')).toBe(7);
    });
  });
});
