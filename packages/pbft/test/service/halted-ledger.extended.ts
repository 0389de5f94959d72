/** Follows the guide's steps for a halted ledger, over TLS and on files. */

import { FormatRange } from '@dsys/core/service/internal';
import { expect, test } from 'vitest';
import { MEMBERS } from './directories.ts';
import { setUp } from './tcp-cluster.ts';

const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 120_000 });

test('a ledger that a query has halted keeps its calls after a restart with equal results, and upgrades', async () => {
  const { cluster: file, start, open } = await setUp();
  const cluster = { ...file, checkpointSlots: 2 };
  const warnings: string[] = [];
  const log = (level: string, message: string, fields: object) =>
    void (level === 'warn' && warnings.push(message + JSON.stringify(fields)));
  const startAll = (zoneOf: (id: string) => string, version: number) =>
    Promise.all(
      MEMBERS.map((id) =>
        start(id, { cluster, log, maxFormatVersion: new FormatRange(version), queries: { zone: () => zoneOf(id) } }),
      ),
    );
  const twoZones = (id: string) => (id < 'n3' ? 'Berlin' : 'Tokyo');

  let members = await startAll(twoZones, 3);
  const db = await open('alice', { cluster, timeoutMs: 120_000 });
  const zone = Reflect.get(db.query, 'zone') as () => Promise<string>;
  await zone();
  expect(warnings.filter((text) => /pinned|configured peer/.test(text))).toEqual([]);
  let count = 0;
  const adding = (async () => {
    while (count < 6) expect(await db.call.add()).toBe(++count);
  })();
  const reason = { code: 'state-diverged', detail: expect.stringContaining('time zone') };
  for (const member of members) {
    await eventually(() => member.node.status()).toMatchObject({ executed: 4, stable: 0 });
    await eventually(() => member.health().reasons).toContainEqual(reason);
  }

  await Promise.all(members.map((member) => member.close()));
  members = await startAll(() => 'UTC', 4);
  await adding;
  await eventually(() => members.map(({ formatVersion }) => formatVersion)).toEqual([4, 4, 4, 4]);
  for (const { node } of members) await eventually(() => node.status().stable).toBeGreaterThan(4);

  await Promise.all(members.map((member) => member.close()));
  await startAll(twoZones, 4);
  await zone();
  while (count < 12) expect(await db.call.add()).toBe(++count);
});
