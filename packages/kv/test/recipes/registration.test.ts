/** Registrations whose value changes during faults, on virtual time. */
import { expect, onTestFinished, test } from 'vitest';
import { Compacted } from '../../src/errors.ts';
import { testKvCluster } from '../../src/testing/index.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';
import { FULL, failAfter, failBefore, puts, UNKNOWN, virtualInstances } from '../virtual-instances.ts';

const QUIET = { ttlSeconds: 2, onError() {} };

test.each(['the instance', 'another member'])(
  'a value that %s sets during an outage is listed after it',
  async (who) => {
    const { cluster, a, b, finish, until, elapse } = await virtualCluster({ timeoutMs: 1_000 });
    const registration = await finish(a.register('s', 'a', 'serving', QUIET));
    const view = b.discover('s');
    await finish(view.ready);

    cluster.partition(a.id);
    if (who === 'the instance') {
      await expect(finish(registration.update('draining'))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    } else {
      await finish(b.update('s/a', () => 'draining'));
    }
    await until(() => view.current.length === 0);
    await elapse(2_000);
    cluster.heal();
    await until(() => view.current.length === 1);
    expect(view.current[0]!.text()).toBe('draining');
  },
);

test('an entry that a put has detached expires after its instance has crashed', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, crash, logged } = instance();
  await finish(kv.register('s', 'a', 'serving', QUIET));
  await finish(store.put('s/a', 'draining'));
  await elapse(100);
  expect([logged('warn'), logged('error')]).toEqual([[], []]);
  await crash();
  await elapse(3_000);
  expect(await finish(store.get('s/a'))).toBeNull();
});

test.each([failAfter(UNKNOWN), failBefore(UNKNOWN), failBefore(FULL)])(
  'a failed update is repeated (%#)',
  async (fault) => {
    const { store, instance, finish } = await virtualInstances();
    const { kv, inject } = instance();
    const registration = await finish(kv.register('s', 'a', 'serving', QUIET));
    inject(puts('draining'), fault);
    await finish(registration.update('draining'));
    expect(await finish(store.getText('s/a'))).toBe('draining');
  },
);

test('attaching an entry again does not revert a write that comes just before it', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, inject } = instance();
  await finish(kv.register('s', 'a', 'serving', QUIET));
  inject(puts('draining'), (send) => store.put('s/a', 'stopping').then(send));
  await finish(store.put('s/a', 'draining'));
  await elapse(100);
  const entry = await finish(store.get('s/a'));
  expect([entry?.text(), entry?.lease === 0n]).toEqual(['stopping', false]);
});

test('an update waits while another process has the ID, and does not overwrite its entry', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const older = await finish(instance().kv.register('s', 'a', 'old', QUIET));
  const newer = await finish(store.register('s', 'a', 'new', QUIET));
  const updated = older.update('updated');
  const outcome = track(updated);
  await elapse(500);
  expect([outcome.isSettled, await finish(store.getText('s/a'))]).toEqual([false, 'new']);
  await finish(newer.close().then(() => updated));
  expect(await finish(store.getText('s/a'))).toBe('updated');
});

test('a second registration ends the first only if it succeeds, and that is no error', async () => {
  const { store, instance, finish, elapse, sleep } = await virtualInstances();
  const { kv, inject, logged } = instance();
  const first = await finish(kv.register('s', 'a', 'first'));
  inject(puts('refused'), failBefore(FULL));
  await expect(finish(kv.register('s', 'a', 'refused'))).rejects.toBe(FULL);
  await finish(first.update('updated'));

  inject(puts('second'), (send) => send()); // This attempt only finds the first entry.
  inject(puts('second'), (send) => send().finally(() => sleep(200)));
  const second = await finish(kv.register('s', 'a', 'second'));
  await finish(second.close());
  await elapse(500);
  expect([await finish(store.get('s/a')), logged('warn'), logged('error')]).toEqual([null, [], []]);
});

test('the removal of a detached entry is repeated after a failure, and spares a later key', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, inject } = instance('a', { watch: failBefore(UNKNOWN) });
  const isRemoval = (request) => request.success?.[0]?.type === 'delete';

  const detached = await finish(kv.register('s', 'a', '', QUIET));
  for (let i = 0; i < 2; i++) inject(isRemoval, failBefore(UNKNOWN));
  await finish(store.put('s/a', 'draining').then(detached.close));

  const followed = await finish(kv.register('s', 'b', '', QUIET));
  await elapse(500);
  inject(isRemoval, (send) => store.put('s/b', 'offline').then(send));
  await finish(followed.close());
  expect((await finish(store.list({ prefix: 's/' }))).entries).toMatchObject([{ key: 's/b' }]);
});

test('a record that is written while a registration takes over an entry is not overwritten', async () => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  await finish(store.put('s/a', 'crashed', { ttlSeconds: 60 }));
  inject(puts('serving'), (send) => send());
  inject(puts('serving'), async (send) => {
    await store.delete('s/a');
    await store.put('s/a', 'record');
    return send();
  });
  await expect(finish(kv.register('s', 'a', 'serving', QUIET))).rejects.toThrow('permanent record');
  expect(await finish(store.getText('s/a'))).toBe('record');
});

test('a key that has had a lease is taken over, even if its first version had none', async () => {
  const { store, finish } = await virtualInstances();
  for (const options of [{}, { ttlSeconds: 60 }, {}]) await finish(store.put('s/a', 'crashed', options));
  await finish(store.register('s', 'a', 'serving', QUIET));
  expect(await finish(store.getText('s/a'))).toBe('serving');
});

test.each(['another/key', 's/a'])(
  'if a restored store has %s at the revision of the entry, the instance is listed within a TTL, with its own value',
  async (key) => {
    const { store, clock, instance, finish, elapse } = await virtualInstances();
    const cluster = await finish(testKvCluster({ clock, members: ['n1'] }));
    onTestFinished(() => finish(cluster.close()));
    const restored = cluster.member('n1');
    await finish(restored.put(key, 'from the backup'));

    let { backend } = store;
    const methods = ['execute', 'watch', 'grantLease', 'renewLease', 'revokeLease'];
    const { kv } = instance(
      'a',
      Object.fromEntries(methods.map((name) => [name, (...args) => backend[name](...args)])),
    );
    const registration = await finish(kv.register('s', 'a', 'serving', QUIET));
    expect((await finish(store.get('s/a')))!.modRevision).toBe((await finish(restored.get(key)))!.modRevision);

    backend = restored.backend;
    await elapse(1_900);
    expect(await finish(restored.getText('s/a'))).toBe('serving');
    await finish(registration.close());
  },
);

test('a compaction at an unknown revision ends the search for missed values without an error', async () => {
  const { store, instance, finish, elapse } = await virtualInstances();
  const { kv, inject } = instance('a', { watch: failBefore(new Compacted(0)) });
  const errors: unknown[] = [];
  await finish(kv.register('s', 'a', 'serving', { ...QUIET, onError: (error) => errors.push(error) }));
  inject(
    ({ revision }) => revision === 0,
    (send) => store.put('s/a', 'draining').then(send),
  );
  await finish(store.delete('s/a'));
  await elapse(1_000);
  const entry = await finish(store.get('s/a'));
  expect([entry?.text(), entry?.lease === 0n, errors]).toMatchObject(['draining', false, [{ name: 'LeaseEnded' }]]);
});
