import { readdirSync } from 'node:fs';
import { blockThreadPool, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { beforeEach, expect, test } from 'vitest';
import { openKv } from '../../src/index.ts';

beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs mkfifo'));

test("writes continue across a segment change and a snapshot while libuv's thread pool is blocked", async () => {
  const dir = newFolder('dsys-blocked-pool-');
  const members = { n1: `127.0.0.1:${await freePort()}` };
  const nodeOptions = { snapshotAfterBytes: 17 << 20 };
  blockThreadPool();
  const kv = await openKv({ name: 'app', id: 'n1', dir, members, create: 'if-all-empty', nodeOptions, log() {} });
  // The first segment is freed only after a snapshot.
  const hasFirstSegment = () => readdirSync(dir).includes('0000000000000001.wal');
  expect(hasFirstSegment()).toBe(true);
  while (hasFirstSegment()) await kv.put('key', new Uint8Array(128 << 10));
  await kv.put('key', 'last');
  expect((await kv.get('key'))?.text()).toBe('last');
  await kv.close();
}, 300_000);
