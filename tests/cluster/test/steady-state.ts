/**
 * Measures whether a service's cost follows its live data. Three members start with 128 MiB heaps, one is killed, and
 * another makes unbatched calls. Costs rise and fall with each compaction, so they are sampled over two windows of equal
 * length: one ends after a tenth of the calls, and the other after all of them.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished } from 'vitest';
import type { MemberOptions, Usage } from './steady-member.ts';

const MAX_GROWTH = 1.3;
const PROGRAM = 'steady-member.ts';
const SURVIVORS = ['n1', 'n2'];
/** The share of all calls in one window. The calls before the first window are the warm-up. */
const WINDOW_SHARE = 0.07;
/** A log starts with three preallocated segments, and has four once it recycles them. A smaller size counts as this one. */
const WARM_LOG_BYTES = 4 * 16 * 2 ** 20;

interface Plan extends Pick<MemberOptions, 'service' | 'logOptions'> {
  readonly calls: number;
  /** Number of samples per window. */
  readonly samples: number;
  /** Number of those samples from which the cluster is also restarted. */
  readonly restarts: number;
}

let programs: Bundles | undefined;

class MemberProcess {
  readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;
  private stderr = '';

  constructor(options: MemberOptions) {
    programs ??= new Bundles(import.meta.dirname, [PROGRAM]);
    this.child = fork(programs.path(PROGRAM), [JSON.stringify(options)], {
      execArgv: [...programs.flags, '--expose-gc', '--max-old-space-size=128'],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.child.stderr!.on('data', (text) => (this.stderr = (this.stderr + text).slice(-4_000)));
    this.closed = once(this.child, 'close');
    onTestFinished(() => this.kill());
  }

  async nextReport(): Promise<Usage> {
    const died = this.closed.then(() => Promise.reject(new Error(`A member has died:\n${this.stderr}`)));
    return (await Promise.race([once(this.child, 'message'), died]))[0];
  }

  callUpTo(total: number): Promise<Usage> {
    this.child.send(total);
    return this.nextReport();
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }
}

const sizeOf = (dir: string): number =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(dir, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size);

/** Returns the files as a crash would leave them. A real restart would hide a leak from the later samples. */
function copyOf(root: string, members: readonly MemberProcess[]): string {
  const copy = newFolder('dsys-steady-');
  for (const { child } of members) child.kill('SIGSTOP');
  const filter = (path: string): boolean => !statSync(path).isSocket();
  for (const id of SURVIVORS) cpSync(join(root, id), join(copy, id), { recursive: true, filter });
  for (const { child } of members) child.kill('SIGCONT');
  return copy;
}

/** Returns a member's peak sizes in each window, and the mean processor time of its restarts. */
async function measureGrowth({ service, logOptions, calls, samples, restarts }: Plan) {
  const root = newFolder('dsys-steady-');
  onTestFinished(() => rmSync(root, { recursive: true }));
  const ids = [...SURVIVORS, 'n3'];
  const shards: Record<string, string>[] = [{}, {}];
  for (const shard of shards) for (const id of ids) shard[id] = `127.0.0.1:${await freePort()}`;
  const start = (folder: string, id: string) =>
    new MemberProcess({ service, id, dir: join(folder, id), shards, logOptions });
  const members = ids.map((id) => start(root, id));
  await Promise.all(members.map((member) => member.nextReport()));
  await members.pop()!.kill();

  async function sampleUntil(end: number) {
    const peaks = { heapBytes: 0, heapAndBufferBytes: 0, diskBytes: WARM_LOG_BYTES * (service === 'shards' ? 2 : 1) };
    const copies: string[] = [];
    for (let left = samples - 1; left >= 0; left--) {
      const total = Math.round(end - (WINDOW_SHARE * calls * left) / samples);
      const usages = [await members[0]!.callUpTo(total), await members[1]!.callUpTo(0)];
      expect(usages[0]!.entries ?? total, 'each call has its own log entry').toBeGreaterThan(0.95 * total - 1_000);
      for (const [i, { heapBytes, bufferBytes }] of usages.entries()) {
        peaks.heapBytes = Math.max(peaks.heapBytes, heapBytes);
        peaks.heapAndBufferBytes = Math.max(peaks.heapAndBufferBytes, heapBytes + bufferBytes);
        peaks.diskBytes = Math.max(peaks.diskBytes, sizeOf(join(root, ids[i]!)));
      }
      if (restarts > 0 && left % (samples / restarts) === 0) copies.push(copyOf(root, members));
    }
    return { peaks, copies };
  }

  async function withRestarts({ peaks, copies }: Awaited<ReturnType<typeof sampleUntil>>) {
    let totalMs = 0;
    for (const copy of copies) {
      const restarted = SURVIVORS.map((id) => start(copy, id));
      for (const { cpuMs } of await Promise.all(restarted.map((member) => member.nextReport()))) totalMs += cpuMs;
      await Promise.all(restarted.map((member) => member.kill()));
      rmSync(copy, { recursive: true });
    }
    return { ...peaks, ...(restarts > 0 && { restartMs: Math.round(totalMs / restarts / SURVIVORS.length) }) };
  }

  const [early, late] = [await sampleUntil(calls / 10), await sampleUntil(calls)];
  await Promise.all(members.map((member) => member.kill()));
  return { early: await withRestarts(early), late: await withRestarts(late) };
}

export async function expectSteadyCost(plan: Plan): Promise<void> {
  const { early, late } = await measureGrowth(plan);
  console.log(`${plan.service}, ${plan.calls} calls: ${JSON.stringify(early)} → ${JSON.stringify(late)}`);
  for (const name of Object.keys(early) as (keyof typeof early)[])
    expect.soft(late[name]! / early[name]!, `growth of ${name}`).toBeLessThanOrEqual(MAX_GROWTH);
}
