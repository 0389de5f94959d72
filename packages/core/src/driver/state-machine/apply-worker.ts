/**
 * Runs the state machine's work, one item at a time: applying entries, restoring a snapshot or taking one.
 *
 * Snapshots are streamed in time slices. Storage that is in memory or buffered resolves its promises without a turn of
 * the event loop, so an uninterrupted stream would delay heartbeats until it ends.
 */
import { isUint8Array } from '@dsys/codec';
import type { SnapshotInfo, SnapshotStore } from '@dsys/wal';
import type { ApplyWork } from '../../executor/apply-queue.ts';
import type { Entry } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import type { StateMachine } from '../../protocol/state-machine.ts';
import { type Completion, completion } from '../loop.ts';
import { SnapshotStream } from '../snapshots/snapshot-stream.ts';
import type { Clock } from '../time/clock.ts';
import { TimeSlicer } from '../time/yield.ts';
import type { BatchSizer } from './batch-sizer.ts';

/** The state machine, and the callbacks for its results. */
export interface ApplyWorkerOptions<V extends ProtocolTypes> {
  readonly stateMachine: StateMachine;
  readonly snapshots: SnapshotStore;
  readonly post: (completion: Completion<V>) => void;
  /** Called if the state machine throws or returns invalid results. The node stops. */
  readonly onFailed: (error: unknown) => void;
  /** Called if a snapshot could not be written. The node keeps running. */
  readonly onSnapshotFailed: (name: string, error: unknown) => void;
  /** Called after a snapshot was written or restored. */
  readonly onSnapshot: (operation: 'write' | 'restore', index: number, durationMs: number) => void;
  /** Called after a batch of `entries` entries was applied. */
  readonly onApplied: (entries: number, durationMs: number) => void;
  readonly clock: Clock;
  readonly sizer: BatchSizer;
}

/** Thrown by a snapshot stream if the state is intact but cannot be written now. The node keeps running. */
import { SnapshotRefused } from '../../executor/failure-marks.ts';

export { SnapshotRefused };

/** Calls the state machine, and streams its snapshots to storage. */
export class ApplyWorker<V extends ProtocolTypes> {
  /** Bytes written so far of the snapshot that is being taken, or null if there is none. */
  writtenBytes: number | null = null;
  private readonly options: ApplyWorkerOptions<V>;
  /** The snapshots that are being written, each with the end of its write. */
  private readonly streams = new Map<SnapshotStream, Promise<void>>();
  private working: Promise<unknown> = Promise.resolve();
  private isStopped = false;

  constructor(options: ApplyWorkerOptions<V>) {
    this.options = options;
  }

  /** Starts one item, and posts its completion. */
  begin(work: ApplyWork): void {
    try {
      if (work.type === 'entries') {
        this.apply(work.index, work.entries);
      } else if (work.type === 'install') {
        this.install(work.index, work.name);
      } else {
        this.capture(work.index, work.name);
      }
    } catch (error) {
      this.options.onFailed(error);
    }
  }

  /** Streams the state without storing it. No work may be in flight at the stream's first `next()`. */
  readState(index: number): AsyncIterable<Uint8Array> {
    const { stateMachine, clock } = this.options;
    return inTimeSlices(stateMachine.snapshot({ index }), clock);
  }

  /** Ends the state machine's open streams without waiting for the disk. Their snapshots fail. */
  cancelSnapshots(reason: string): void {
    for (const chunks of this.streams.keys()) chunks.cancel(reason);
  }

  /** Aborts the snapshots that are being written. */
  stop(): void {
    this.isStopped = true;
  }

  /** Resolves once no work is in flight. */
  async idle(): Promise<void> {
    await Promise.allSettled([this.working, ...this.streams.values()]);
  }

  private apply(index: number, entries: readonly Entry[]): void {
    const { stateMachine, clock, sizer } = this.options;
    const since = clock.now();
    const results = entries.length === 0 ? [] : stateMachine.apply(entries);
    const blockedMs = clock.now() - since;
    sizer.record(entries.length, blockedMs);

    if (results instanceof Promise || isThenable(results)) {
      this.follow(results.then((all) => this.finish(index, entries, all, clock.now() - since)));
    } else {
      this.finish(index, entries, results, blockedMs);
    }
  }

  private finish(index: number, entries: readonly Entry[], results: readonly Uint8Array[], durationMs: number): void {
    const { post, onApplied } = this.options;
    checkResults(results, entries);
    onApplied(entries.length, durationMs);
    const applied = { type: 'applied', index, entries, results } as const;
    post(completion(applied, (executor, at) => executor.appliedDone(at, results)));
  }

  private install(index: number, name: string): void {
    const { stateMachine, snapshots, post, clock, onSnapshot } = this.options;
    const since = clock.now();
    const restored = stateMachine.restore(inTimeSlices(snapshots.read(name), clock), { index });
    const done = (): void => {
      onSnapshot('restore', index, clock.now() - since);
      post(completion({ type: 'applied', index }, (executor, at) => executor.appliedDone(at)));
    };
    this.follow(Promise.resolve(restored).then(done));
  }

  /** Captures the state synchronously, and writes the snapshot in the background. */
  private capture(index: number, name: string): void {
    const since = this.options.clock.now();
    const chunks = new SnapshotStream(this.options.stateMachine.snapshot({ index }));

    // This runs a generator up to its first chunk, so it captures its state before any further entry is applied.
    const first = chunks.next();
    first.catch(() => undefined); // Awaited once the snapshot file has been created.
    this.options.post(completion(null, (executor, at) => executor.appliedDone(at)));
    this.writtenBytes = 0;

    const stream = this.stream(index, name, chunks, first, since).finally(() => {
      this.streams.delete(chunks);
      if (this.streams.size === 0) this.writtenBytes = null;
    });
    this.streams.set(chunks, stream);
  }

  private async stream(
    index: number,
    name: string,
    chunks: AsyncIterator<Uint8Array>,
    first: Promise<IteratorResult<Uint8Array>>,
    since: number,
  ): Promise<void> {
    const { post, onFailed, onSnapshotFailed } = this.options;

    const settle = (info: SnapshotInfo | null) =>
      post(
        completion({ type: 'snapshotted', name, index, info }, (executor, at) =>
          executor.snapshotted(at, name, index, info),
        ),
      );

    let failure: unknown = null;

    const onDisk = async <T>(work: () => Promise<T>): Promise<T | null> => {
      try {
        return await work();
      } catch (error) {
        failure = error;
        return null;
      }
    };

    const writer = await onDisk(() => this.options.snapshots.create(name));
    const shouldContinue = () => writer !== null && failure === null && !this.isStopped;
    const slicer = new TimeSlicer(this.options.clock, undefined);
    try {
      let chunk = await first;
      while (shouldContinue() && !chunk.done) {
        const { value } = chunk;
        await onDisk(() => writer!.write(value));
        this.writtenBytes = writer!.bytes;
        if (slicer.isDue) await slicer.turn();
        chunk = await chunks.next();
      }
      if (!chunk.done) await chunks.return?.();
    } catch (error) {
      if (!(error instanceof SnapshotRefused)) {
        // Reading the state failed, so the state itself may be corrupt.
        await onDisk(async () => writer?.abort());
        return onFailed(error);
      }
      failure = error;
    }

    const info = shouldContinue() ? await onDisk(() => writer!.finish()) : null;
    if (info === null) {
      const fault = failure;
      await onDisk(async () => writer?.abort());
      if (this.isStopped) return;
      onSnapshotFailed(name, fault);
    } else {
      this.options.onSnapshot('write', index, this.options.clock.now() - since);
    }

    settle(info);
  }

  private follow(work: Promise<void>): void {
    this.working = work.catch(this.options.onFailed);
  }
}

async function* inTimeSlices(chunks: AsyncIterable<Uint8Array>, clock: Clock): AsyncGenerator<Uint8Array> {
  const slicer = new TimeSlicer(clock, undefined);
  for await (const chunk of chunks) {
    if (slicer.isDue) await slicer.turn();
    yield chunk;
  }
}

function checkResults(results: readonly Uint8Array[], entries: readonly Entry[]): void {
  if (Array.isArray(results) && results.length === entries.length && results.every(isUint8Array)) return;
  const actual = Array.isArray(results) ? `${results.length} results` : typeof results;
  throw new TypeError(`apply must return one Uint8Array for each of its ${entries.length} entries, got ${actual}`);
}

const isThenable = (value: unknown): value is Promise<readonly Uint8Array[]> =>
  typeof (value as { then?: unknown } | null)?.then === 'function';
