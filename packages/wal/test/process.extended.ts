/** Real processes on a real disk: killed, starved of space, failed and hung. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FaultyDisk, GCC, testWith } from '@dsys/machine-kit';
import { afterAll, expect, test, vi } from 'vitest';
import { openLog } from '../src/file/index.ts';
import { killAgainAndAgain, startChild } from './kill.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-wal-'));
const demanded = process.env['DSYS_DEMAND'] === '1';
let mounted: string | null = null;
afterAll(() => {
  if (mounted !== null) spawnSync('umount', [mounted]);
  remove();
});

test('a process killed at 10 random points under load loses no acknowledged record', async () => {
  const { durable } = await killAgainAndAgain(join(root, 'killed'), 10, 4);
  expect(durable).toBeGreaterThan(100);
});

test('an open log is locked against this process and others, until its owner is killed', async () => {
  const folder = join(root, 'locked');
  const child = startChild(folder, ['65536', 'commands']);
  await child.hears('open 1');
  await expect(openLog(folder)).rejects.toMatchObject({ code: 'log-in-use' });
  child.process.kill('SIGKILL');
  await child.ended;
  const log = await openLog(folder);
  expect(log.boot).toBe(2);
  await expect(openLog(folder)).rejects.toMatchObject({ code: 'log-in-use' });
  await log.close();
});

function faultyChild(name: string): { child: ReturnType<typeof startChild>; disk: FaultyDisk } {
  const disk = new FaultyDisk(root, name);
  return { disk, child: startChild(join(root, name), ['65536', 'commands'], disk.env) };
}

testWith([GCC], 'EIO fails the log, and the write is never retried', async () => {
  const { child, disk } = faultyChild('eio');
  await child.hears('open');
  child.say('append');
  await child.hears('durable 1');
  disk.set('eio');
  child.say('append');
  await child.hears('rejected log-failed');
  const before = child.lines.length;
  child.say('append');
  await child.hears('rejected log-failed', before);
  child.say('status');
  expect(await child.hears('status')).toContain('"state":"failed"');
  // The count is 0 if preallocation of a spare hit the fault first.
  expect(disk.struck).toBeLessThanOrEqual(1);
  child.process.kill('SIGKILL');
  await child.ended;
  const log = await openLog(join(root, 'eio'));
  const positions: number[] = [];
  for await (const { position } of log.load()) positions.push(position);
  expect(positions[0]).toBe(1);
  await log.close();
});

testWith(
  [GCC],
  'a hung disk is visible, close({ abandon }) does not wait for it, and SIGKILL ends the process',
  async () => {
    const { child, disk } = faultyChild('hung');
    await child.hears('open');
    child.say('append');
    await child.hears('durable 1');
    disk.set('hang');
    child.say('start');
    await vi.waitUntil(() => disk.struck > 0, { timeout: 500_000, interval: 5 });
    child.say('status');
    const status = JSON.parse((await child.hears('status')).slice(7)) as {
      flushingMs: number;
      durablePosition: number;
    };
    expect(status.flushingMs).toBeGreaterThan(0);
    expect(status.durablePosition).toBe(1);
    child.say('abandon');
    await child.hears('abandoned');
    await child.hears('rejected log-closed');
    expect(disk.struck).toBe(1);
    child.say('die');
    await child.ended;
  },
);

/** A file system of 1 MiB, where we may mount one. */
function smallDisk(): string | null {
  const folder = join(root, 'small');
  mkdirSync(folder);
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', folder]).status !== 0) return null;
  mounted = folder;
  return folder;
}

const small = smallDisk();
if (small === null && demanded) throw new Error('a tmpfs is demanded, to fill it: run as root');

test.skipIf(small === null)(
  'on a full disk, essential records are accepted, compaction frees space, and nothing is lost',
  async () => {
    // only root mounts a tmpfs
    const folder = join(small!, 'log');
    const log = await openLog(folder, { segmentBytes: 128 * 1024 });
    let taken = 0;
    let code: string | null = null;
    while (code === null) {
      code = await log.append([new Uint8Array(4000).fill(taken)]).then(
        () => null,
        (error: { code: string }) => error.code,
      );
      if (code === null) taken++;
    }
    expect(code).toBe('log-full');
    expect(log.status()).toMatchObject({ full: true, state: 'open' });
    expect(taken).toBeGreaterThan(100);
    for (let vote = 0; vote < 50; vote++) await log.append([new Uint8Array(50)], { essential: true });
    await expect(log.append([new Uint8Array(4000)])).rejects.toMatchObject({ code: 'log-full' });
    await log.compact(taken - 10, [new Uint8Array(50)]);
    await log.append([new Uint8Array(4000)]);
    expect(log.status().full).toBe(false);
    await log.close();
    const again = await openLog(folder);
    let count = 0;
    for await (const _ of again.load()) count++;
    expect(count).toBe(11 + 50 + 1 + 1);
    await again.close();
  },
);
