/**
 * The lock on macOS and Windows. Each system tests its own code, and Linux imitates both. There, the name of a pipe is
 * a Unix socket in the working directory, which Node.js removes when the process ends.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Child } from './kill.ts';

const programs = new Bundles(import.meta.dirname, ['lock-process.ts']);

describe.each(process.platform === 'linux' ? ['darwin', 'win32'] : [process.platform])('on %s', (platform) => {
  const cwd = newFolder('dsys-pipes-');

  async function contend(folder: string, { version = 'current', TZ = 'UTC0' } = {}) {
    const args = [...programs.argv('lock-process.ts'), folder, platform, version];
    const child = new Child(spawn(process.execPath, args, { cwd, env: { ...process.env, TZ } }));
    const exit = (): Promise<void> => {
      child.process.stdin.end();
      return child.ended;
    };
    onTestFinished(exit);
    return { outcome: await child.hears(''), exit };
  }

  /** Leaves the lock of a process that has ended, and whose pid now belongs to the test runner. */
  async function leaveWithReusedPid(folder: string, version: string): Promise<void> {
    const owner = await contend(folder, { version });
    await owner.exit();
    const path = join(folder, 'lock');
    const holder = JSON.parse(readFileSync(path, 'utf8'));
    const started = holder.started.replace(/^\d+(?<date>.*)\d{4}$/, `${process.pid}$<date>2001`);
    writeFileSync(path, JSON.stringify({ ...holder, pid: process.pid, started }));
  }

  test.each([
    ['short', 'log'],
    ['long', 'a'.repeat(110)],
  ])(
    'a lock with a reused pid is taken over by exactly one contender, in a %s path',
    { tags: 'extended' },
    async (_, name) => {
      const folder = join(newFolder('dsys-lock-'), name);
      mkdirSync(folder);
      await leaveWithReusedPid(folder, 'current');
      const contenders = await Promise.all([contend(folder), contend(folder)]);
      expect(contenders.map(({ outcome }) => outcome.split(':')[0]).sort()).toEqual(['locked', 'log-in-use']);
    },
  );

  test('a live owner without a reachable socket excludes another time zone and an earlier release', {
    tags: 'extended',
  }, async () => {
    const folder = newFolder('dsys-lock-');
    expect((await contend(folder)).outcome).toBe('locked');
    for (const name of readdirSync(folder)) if (name.endsWith('.socket')) rmSync(join(folder, name));
    expect((await contend(folder, { TZ: 'JST-9' })).outcome).toMatch(/^log-in-use/);
    expect((await contend(folder, { version: 'released' })).outcome).toMatch(/^log-in-use/);
  });

  test('a lock of an earlier release holds while its pid exists, and the error gives a remedy that works', {
    tags: 'extended',
  }, async () => {
    const folder = newFolder('dsys-lock-');
    await leaveWithReusedPid(folder, 'released');
    expect((await contend(folder)).outcome).toMatch(/^log-in-use.*remove that file/);
    rmSync(join(folder, 'lock'));
    expect((await contend(folder)).outcome).toBe('locked');
  });
});
