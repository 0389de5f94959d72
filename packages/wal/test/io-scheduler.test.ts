import { expect, onTestFinished, test, vi } from 'vitest';
import type { CallDone, FileCall } from '../src/file/file-call.ts';
import { IoScheduler } from '../src/file/io-scheduler.ts';
import type { ThreadHooks } from '../src/file/io-thread.ts';

class FakeThread {
  readonly hooks: ThreadHooks;
  running: { call: FileCall; done: CallDone } | null = null;
  isStopped = false;

  constructor(hooks: ThreadHooks) {
    this.hooks = hooks;
  }

  run(call: FileCall, done: CallDone): void {
    expect([this.running, this.isStopped]).toEqual([null, false]);
    this.running = { call, done };
  }

  finish(error: Error | null = null): void {
    const { done } = this.running!;
    this.running = null;
    done(error);
  }

  stop(): void {
    this.isStopped = true;
    this.hooks.onExit();
  }
}

/** Returns a scheduler whose first thread is starting, for a call of `open`. */
function setup() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const threads: FakeThread[] = [];
  const inPool: string[] = [];
  const outcomes: string[] = [];
  const start = (hooks: ThreadHooks) => {
    threads.push(new FakeThread(hooks));
    return threads.at(-1)!;
  };
  const scheduler = new IoScheduler(start, { sharesThreadPool: true, run: ({ name }) => void inPool.push(name) });
  const run = (name: 'open' | 'close' | 'fsync' | 'rename') =>
    scheduler.run({ name, args: [] }, (error) => outcomes.push(`${name}: ${error?.message ?? 'ok'}`));
  run('open');
  return { scheduler, threads, first: threads[0]!, inPool, outcomes, run };
}

test('calls that wait briefly share one thread, in order', () => {
  const { threads, first, outcomes, run } = setup();
  first.hooks.onReady();
  for (let round = 0; round < 10; round++) {
    run('fsync');
    run('rename');
    first.finish();
    first.finish();
    vi.advanceTimersByTime(100);
  }
  expect(outcomes.slice(0, 3)).toEqual(['open: ok', 'fsync: ok', 'rename: ok']);
  expect(threads).toHaveLength(1);
});

test('while calls hang, another thread starts after every 50 ms of waiting, up to eight', () => {
  const { threads, run } = setup();
  for (let i = 0; i < 20; i++) run('fsync');
  for (let count = 1; count <= 8; count++) {
    threads.at(-1)!.hooks.onReady();
    run('fsync');
    vi.advanceTimersByTime(49);
    expect(threads).toHaveLength(count);
    vi.advanceTimersByTime(1);
  }
  expect(threads.map(({ running }) => running !== null)).toEqual(Array(8).fill(true));
});

test('a thread that exits during a call is replaced, and only that call fails', () => {
  const { threads, first, outcomes, run } = setup();
  first.hooks.onReady();
  run('fsync');
  first.stop();
  first.finish(new Error('exited'));
  threads[1]!.hooks.onReady();
  threads[1]!.finish();
  expect(outcomes).toEqual(['open: exited', 'fsync: ok']);
});

test('the threads stop five seconds after the last file is closed, and start again on demand', () => {
  const { threads, first, run } = setup();
  first.hooks.onReady();
  first.finish(new Error('ENOENT'));
  run('open');
  first.finish();
  vi.advanceTimersByTime(60_000);
  run('close');
  first.finish();
  vi.advanceTimersByTime(4_999);
  expect(first.isStopped).toBe(false);
  vi.advanceTimersByTime(1);
  expect(first.isStopped).toBe(true);
  run('open');
  expect(threads).toHaveLength(2);
});

test('if the first thread cannot start, the pool runs all calls', () => {
  const { scheduler, first, inPool, run } = setup();
  first.stop();
  run('fsync');
  expect([inPool, scheduler.sharesThreadPool]).toEqual([['open', 'fsync'], true]);
});

test('if a further thread cannot start, the pool runs only the waiting calls', () => {
  const { scheduler, threads, first, inPool, run } = setup();
  first.hooks.onReady();
  run('fsync');
  vi.advanceTimersByTime(50);
  threads[1]!.stop();
  first.finish();
  run('rename');
  expect([inPool, first.running?.call.name, scheduler.sharesThreadPool]).toEqual([['fsync'], 'rename', false]);
});
