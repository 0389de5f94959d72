/** Instances of the latest release and current ones share a group on a real etcd. */

import { setTimeout as sleep } from 'node:timers/promises';
import { cluster } from '@dsys/chaos';
import { ETCD, pathOf, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { apis, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, until } from './clusters-0.0.0-beta.ts';

const ITEMS = Array.from({ length: 16 }, (_, i) => `tenant-${i}`);

/** Returns the server's address. */
async function startEtcd(): Promise<string> {
  const command = ({ dir, listenPort, ports }) => [
    pathOf(ETCD),
    `--data-dir=${dir}`,
    ...['listen', 'advertise'].map((kind) => `--${kind}-client-urls=http://127.0.0.1:${listenPort}`),
    `--listen-peer-urls=http://127.0.0.1:${ports.peer.listenPort}`,
  ];
  const system = await cluster({ ports: ['peer'], nodes: { etcd: { command } } });
  onTestFinished(() => system.close());
  return system.nodes.etcd.address;
}

testWith([ETCD], 'a mixed group repeats no fenced step through adoptions, lost leases and a rollback', async () => {
  const endpoints = await startEtcd();
  const steps: { id: string; item: string; lease: bigint }[] = [];

  async function connect(version: Version) {
    const kv = await apis[version].connectKv({ endpoints, timeoutMs: NO_TIMEOUT_MS, log() {} });
    onTestFinished(() => kv.close());
    return kv;
  }

  /** The work counts in memory, so a second worker would write a step again. */
  async function start(version: Version, id: string, { items = ITEMS, isBroken = false } = {}) {
    const kv = await connect(version);
    return apis[version].distribute(
      kv,
      'tenants',
      { id, items, ttlSeconds: 2 },
      async ({ item, token, guard, signal }) => {
        if (isBroken) throw new Error('password authentication failed');
        for (let step = await kv.count({ prefix: `steps/${item}/` }); !signal.aborted; step++) {
          await sleep(200);
          const { succeeded } = await kv.txn({
            if: [guard],
            do: [{ put: `steps/${item}/${step}`, value: String(token) }],
          });
          if (succeeded) steps.push({ id, item, lease: guard.lease });
        }
      },
    );
  }

  /** Waits until each of these instances, and every item, has made further steps. */
  async function progressOn(...ids: string[]) {
    const from = steps.length;
    const countOf = (name: string) => steps.slice(from).filter(({ id, item }) => id === name || item === name).length;
    await until(() => [...ids, ...ITEMS].every((name) => countOf(name) >= 5));
  }

  const admin = await connect('current');
  await start('released', 'a');
  const b = await start('current', 'b');
  await progressOn('a', 'b');

  const broken = await start('current', 'c', { isBroken: true });
  await progressOn('a', 'b');
  const outdated = await start('released', 'd', { items: [] });
  await progressOn('a', 'b');
  outdated.setItems(ITEMS);
  await progressOn('a', 'b', 'd');

  for (const victim of ['a', 'b']) {
    const { lease } = steps.findLast(({ id }) => id === victim)!;
    await admin.backend.revokeLease(lease).catch(({ code }) => expect(code).toBe('lease-not-found'));
    await progressOn('a', 'b', 'd');
  }

  await Promise.all([b.close(), broken.close()]);
  await start('released', 'c');
  await progressOn('a', 'c', 'd');

  const acknowledged = steps.length;
  const { entries } = await admin.list({ prefix: 'steps/' });
  expect(entries.length).toBeGreaterThanOrEqual(acknowledged);
  expect(entries.filter(({ version }) => version > 1).map(({ key }) => key)).toEqual([]);
  for (const item of ITEMS) {
    const own = entries.filter(({ key }) => key.startsWith(`steps/${item}/`));
    const tokens = own.sort((x, y) => x.modRevision - y.modRevision).map((entry) => Number(entry.text()));
    expect(tokens).toEqual(tokens.toSorted((x, y) => x - y));
  }
});
