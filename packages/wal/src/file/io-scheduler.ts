/**
 * Assigns the file system calls of all logs in a process to dedicated I/O threads. In libuv's thread pool, a flush would
 * wait for the application's password hashes, compression and DNS lookups.
 *
 * A call goes to any idle thread, and is never queued on a busy one. There is one thread at first. Another starts when
 * calls have had to wait, so a snapshot or a hung disk does not hold up other flushes for long. The threads stop after
 * the last file is closed. If no thread can start, libuv's pool runs the calls.
 *
 * `docs/decisions/0092-io-threads.md` has the reasons and the rejected alternatives.
 */
import { type CallDone, type CallRunner, type FileCall, libuvPool } from './file-call.ts';
import { type CallThread, IoThread, type ThreadHooks } from './io-thread.ts';

/**
 * Maximum number of threads. An idle one costs only memory, so it stays until `LINGER_MS` after the last file is
 * closed.
 */
const MAX_THREADS = 8;
/** Interval at which the queue is sampled while calls wait. */
const SAMPLE_MS = 10;
/** Another thread starts after this many samples with waiting calls, which is about the time that a start costs. */
const SAMPLES_PER_THREAD = 5;
/** Time without open files after which the threads stop. */
const LINGER_MS = 5_000;

export class IoScheduler implements CallRunner {
  sharesThreadPool = false;
  private readonly startThread: (hooks: ThreadHooks) => CallThread;
  private readonly fallback: CallRunner;
  /** The threads that are ready, whether idle or busy. */
  private readonly threads = new Set<CallThread>();
  /** A stack, so that the thread whose code and memory are warm gets the next call. */
  private idle: CallThread[] = [];
  private readonly queue: { readonly call: FileCall; readonly done: CallDone }[] = [];
  private isStarting = false;
  private isSampling = false;
  private waitingSamples = 0;
  private openFiles = 0;
  private linger: NodeJS.Timeout | undefined;

  /** `startThread` throws if threads are unavailable. */
  constructor(startThread: (hooks: ThreadHooks) => CallThread, fallback: CallRunner) {
    this.startThread = startThread;
    this.fallback = fallback;
  }

  run(call: FileCall, done: CallDone): void {
    if (this.sharesThreadPool) return this.fallback.run(call, done);
    const thread = this.idle.pop();
    if (thread !== undefined) return this.runOn(thread, call, done);
    this.queue.push({ call, done });
    this.maybeAddThread();
  }

  private runOn(thread: CallThread, call: FileCall, done: CallDone): void {
    thread.run(call, (error, result) => {
      if (call.name === 'open' && error === null) this.openFiles++;
      if (call.name === 'close') this.openFiles--;
      if (this.threads.has(thread)) this.release(thread);
      done(error, result);
    });
  }

  /** Gives a thread the oldest waiting call, or makes it idle. */
  private release(thread: CallThread): void {
    const next = this.queue.shift();
    if (next !== undefined) return this.runOn(thread, next.call, next.done);
    this.idle.push(thread);
    if (this.openFiles > 0) return;
    clearTimeout(this.linger);
    this.linger = setTimeout(() => this.stopIfUnused(), LINGER_MS).unref();
  }

  private stopIfUnused(): void {
    if (this.openFiles > 0) return;
    for (const thread of this.idle.splice(0)) {
      this.threads.delete(thread);
      thread.stop();
    }
  }

  /** If calls are waiting, starts a thread, or samples the queue to decide whether one is needed. */
  private maybeAddThread(): void {
    if (this.queue.length === 0 || this.isStarting || this.threads.size === MAX_THREADS) return;
    if (this.threads.size === 0 || this.waitingSamples >= SAMPLES_PER_THREAD) return this.addThread();
    if (this.isSampling) return;
    this.isSampling = true;
    setTimeout(() => {
      this.isSampling = false;
      if (this.queue.length > 0) this.waitingSamples++;
      this.maybeAddThread();
    }, SAMPLE_MS).unref();
  }

  private addThread(): void {
    this.isStarting = true;
    this.waitingSamples = 0;
    let wasReady = false;
    try {
      const thread = this.startThread({
        onReady: () => {
          wasReady = true;
          this.isStarting = false;
          this.threads.add(thread);
          this.release(thread);
          this.maybeAddThread();
        },
        onExit: () => {
          if (!wasReady) return this.onStartFailed();
          this.threads.delete(thread);
          this.idle = this.idle.filter((other) => other !== thread);
          this.maybeAddThread();
        },
      });
    } catch {
      this.onStartFailed();
    }
  }

  private onStartFailed(): void {
    this.isStarting = false;
    this.sharesThreadPool = this.threads.size === 0;
    for (const { call, done } of this.queue.splice(0)) this.fallback.run(call, done);
  }
}

function startIoThread(hooks: ThreadHooks): CallThread {
  if ('Deno' in globalThis) throw new Error('the workers of Deno do not share file descriptors');
  if (process.permission !== undefined) throw new Error('a worker would not be restricted by the permission model');
  if (process.env['DSYS_IO_THREADS'] === '0') throw new Error('I/O threads are disabled');
  return new IoThread(hooks);
}

/** The scheduler that all logs of this process share. */
export const ioThreads: CallRunner = /* @__PURE__ */ new IoScheduler(startIoThread, libuvPool);
