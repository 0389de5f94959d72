/** The migration guide's steps for replacing npm's `etcd3` one process at a time, against the `etcd` on the PATH. */
import { describeWith, ETCD, ETCDCTL } from '@dsys/machine-kit';
import { Etcd3, EtcdLockFailedError } from 'etcd3';
import { expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { startEtcd } from './processes.ts';

async function connectBoth() {
  const server = await startEtcd();
  const etcd = new Etcd3({ hosts: server.url });
  const kv = await connectKv({ endpoints: server.url, timeoutMs: 60_000 });
  onTestFinished(async () => {
    etcd.close();
    await kv.close();
    await server.close();
  });
  return { etcd, kv };
}

describeWith([ETCD, ETCDCTL], 'connectKv together with etcd3', () => {
  test('their locks do not exclude each other, but a process that takes both excludes either', async () => {
    const { etcd, kv } = await connectBoth();
    // etcd3 stores its lock in the key `job` itself.
    const options = { allowKeyOverlap: true };
    const isFreeForKv = async () => {
      const lock = await kv.tryLock('job', options);
      await lock?.release();
      return lock !== null;
    };
    expect(await etcd.lock('job').do(isFreeForKv)).toBe(true);

    await kv.withLock(
      'job',
      () =>
        etcd.lock('job').do(async () => {
          expect(await isFreeForKv()).toBe(false);
          await expect(etcd.lock('job').acquire()).rejects.toThrow(EtcdLockFailedError);
        }),
      options,
    );
  });

  test('their elections can each have a leader, so a process must win both', async () => {
    const { etcd, kv } = await connectBoth();
    const [theirs, ours] = [etcd.election('leader', 9_000), kv.elect('leader')];
    const old = await theirs.campaign('old').wait();

    await ours.campaign('both');
    const waiting = theirs.campaign('both').wait();
    await expect.poll(() => etcd.getAll().prefix('election/').count(), { timeout: 60_000 }).toBe(2);
    expect(await theirs.leader('utf8')).toBe('old');

    await old.resign();
    const campaign = await waiting;
    expect([await theirs.leader('utf8'), (await ours.leader())?.text()]).toEqual(['both', 'both']);
    await campaign.resign();
  });
});
