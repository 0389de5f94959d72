/** A log on a real FUSE volume. Each machine is a process with its own mount of the volume, boot ID and namespaces. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BINDFS, describeWith, MOUNTS, newFolder } from '@dsys/machine-kit';
import { expect, type TestContext, test } from 'vitest';
import { openLog } from '../src/file/index.ts';
import { type Child, startChild } from './kill.ts';

function newVolume({ onTestFinished }: TestContext) {
  const root = newFolder('dsys-volume-');
  const volume = join(root, 'volume');
  mkdirSync(volume);

  function startMachine(env: NodeJS.ProcessEnv = {}): Child {
    const bootId = randomUUID();
    const mount = join(root, bootId);
    mkdirSync(mount);
    writeFileSync(`${mount}.boot`, `${bootId}\n`);
    execFileSync('bindfs', [volume, mount]);
    const script = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';
    const within = ['unshare', '--mount', '--net', 'sh', '-c', script, `${mount}.boot`];
    const child = startChild(join(mount, 'log'), ['65536', 'commands'], env, within);
    onTestFinished(async () => {
      await kill(child);
      execFileSync('umount', ['--lazy', mount]);
    });
    return child;
  }

  return { root, folder: join(volume, 'log'), startMachine };
}

function kill(child: Child): Promise<void> {
  child.process.kill('SIGKILL');
  return child.ended;
}

async function ask(child: Child, command: string): Promise<string> {
  const heard = child.lines.length;
  child.say(command);
  return child.hears('', heard);
}

const append = (child: Child): Promise<string> => ask(child, 'append');

describeWith([MOUNTS, BINDFS], 'on a volume that two machines mount', () => {
  test.concurrent.for([
    ['a thread', {}],
    ['the event loop', { DSYS_IO_THREADS: '0' }],
  ] as const)('the second is refused while %s renews the lock', async ([, env], context) => {
    const { startMachine } = newVolume(context);
    const first = startMachine(env);
    await first.hears('open 1');
    await expect(startMachine().hears('open')).rejects.toThrow(/another machine.*log-in-use/s);
    expect(await append(first)).toBe('durable 1');
    first.say('close');
    await first.hears('closed');
    await startMachine().hears('open 2');
  });

  test.concurrent('an owner with a blocked event loop keeps its log', async (context) => {
    const { startMachine } = newVolume(context);
    const first = startMachine();
    await first.hears('open 1');
    first.say('block');
    await first.hears('blocked');
    await expect(startMachine().hears('open')).rejects.toThrow('log-in-use');
  });

  test.concurrent('after a reboot, one of two machines opens the log by itself', async (context) => {
    const { startMachine } = newVolume(context);
    const first = startMachine();
    await first.hears('open 1');
    await append(first);
    await kill(first);
    const contenders = [startMachine(), startMachine()];
    const outcomes = await Promise.allSettled(contenders.map((child) => child.hears('open 2')));
    const winners = contenders.filter((_, i) => outcomes[i]!.status === 'fulfilled');
    expect(winners.length).toBe(1);
    expect(await append(winners[0]!)).toBe('durable 2');
  });

  test.concurrent('a suspended owner is replaced, and then acknowledges nothing', async (context) => {
    const { folder, startMachine } = newVolume(context);
    const first = startMachine();
    await first.hears('open 1');
    await append(first);
    // A mark follows the append. A lease cannot stop a write that has already started; see the assumptions in `lease.ts`.
    await context.expect.poll(() => ask(first, 'status'), { timeout: 60_000 }).toContain('"recordedPosition":1');
    first.process.kill('SIGSTOP');
    const second = startMachine();
    await second.hears('open 2');
    expect(await append(second)).toBe('durable 2');
    const segment = join(folder, '0000000000000001.wal');
    await kill(second);
    const before = [readFileSync(segment), readFileSync(join(folder, 'lock'))];
    first.process.kill('SIGCONT');
    expect(await append(first)).toBe('rejected log-failed');
    first.say('close');
    await first.hears('closed');
    expect(readFileSync(segment).equals(before[0]!)).toBe(true);
    expect(readFileSync(join(folder, 'lock'), 'utf8')).toBe(before[1]!.toString());
  });

  test.concurrent('the status names the volume until the log is moved to a local disk', async (context) => {
    const { root, folder, startMachine } = newVolume(context);
    const first = startMachine();
    await first.hears('open 1');
    await append(first);
    first.say('status');
    expect(await first.hears('status')).toContain('"sharedVolume":"FUSE"');
    first.say('close');
    await first.hears('closed');
    cpSync(folder, join(root, 'local'), { recursive: true });
    await using log = await openLog(join(root, 'local'));
    expect(log.status()).toMatchObject({ durablePosition: 1 });
    expect(log.status()).not.toHaveProperty('sharedVolume');
  });
});
