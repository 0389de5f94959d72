/**
 * The ordering rules between a core and its I/O, in one synchronous class of plain data.
 *
 *                        ┌──────────── Executor ────────────┐
 *     step(input, now) ─►│ core.step ─► send, answer: immediately and in order
 *                        │          ─► persists ─► one flush in flight; queued writes share the next
 *                        │          ─► apply queue: entries, install, snapshot; one item at a time
 *                        └──────────────────────────────────┘
 *     flushed(now)      ─► persisted { id: the highest of that flush }
 *     appliedDone(now)  ─► responses to the refs, applied { index, results }
 *
 * `docs/decisions/0010-the-core-contract.md` has the reasons for the less obvious rules.
 */
import { assert, outOfRange, resolveOptions, unreachable } from '@dsys/codec';
import type { Appended, Position, SnapshotInfo } from '@dsys/wal';
import type { CoreOf, Rename } from '../protocol/core.ts';
import type { Input } from '../protocol/input.ts';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import type { Output } from '../protocol/output.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import { ApplyQueue, type ApplyWork } from './apply-queue.ts';
import type { ExecutorLimits, Host } from './host.ts';
import { PersistQueue } from './persist-queue.ts';
import { SnapshotPins } from './snapshot-pins.ts';

/** Options of {@link Executor}. */
export interface ExecutorOptions<V extends ProtocolTypes> {
  /** The protocol, which encodes the core's writes. */
  readonly protocol: Protocol<V>;
  /** The recovered core. */
  readonly core: CoreOf<V>;
  /** Performs the side effects. */
  readonly host: Host<V>;
  /** The position that the first record will get. */
  readonly nextPosition: Position;
  /**
   * The last index that a durable state machine has applied, as in {@link Recovery}.
   *
   * @defaultValue 0
   */
  readonly appliedIndex?: number;
  /**
   * Limits on the size of flushes and batches.
   *
   * @defaultValue see {@link ExecutorLimits}
   */
  readonly limits?: ExecutorLimits;
}

const OPTION_NAMES = {
  protocol: true,
  core: true,
  host: true,
  nextPosition: true,
  appliedIndex: true,
  limits: true,
} as const;
const LIMIT_NAMES = { flushBytes: true, applyEntries: true, applyBytes: true } as const;

/**
 * Steps a core and enforces the ordering of its sends, writes and applied entries. The driver and the simulator are
 * both built on it, and you need it only to write another such runtime.
 *
 * The runtime provides a {@link Host}, calls `step` for each input, and then calls `pump` to start I/O. It reports
 * completed work through methods such as `flushed` and `appliedDone`, but never from inside a host call.
 *
 * @example
 * ```ts
 * import { Executor, type Host, type Protocol, type ProtocolTypes, type Recovered } from '@dsys/core';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * declare const recovered: Recovered<ProtocolTypes>;
 * declare const host: Host<ProtocolTypes>;
 *
 * const executor = new Executor({ protocol, core: recovered.core, host, nextPosition: 1 });
 * executor.start(recovered.outputs, 0);
 * executor.step({ type: 'propose', commands: [{ ref: 1, bytes: Uint8Array.of(7) }] }, 5);
 * executor.pump(); // Calls host.flush if the core has requested a write.
 * ```
 */
export class Executor<V extends ProtocolTypes> {
  /** The core, for inspection only. */
  readonly core: CoreOf<V>;
  private readonly protocol: Protocol<V>;
  private readonly host: Host<V>;
  private persists: PersistQueue;
  private applies: ApplyQueue;
  private pins: SnapshotPins;
  /** Inputs that notify the core of dropped work. They are stepped after the current step. */
  private pendingNotifications: Input<V>[] = [];
  private lastNow: number = Number.MIN_SAFE_INTEGER;
  private isBusy = false;
  private dead: string | null = null;

  /** @throws RangeError if a limit, index or position is invalid. */
  constructor(options: ExecutorOptions<V>) {
    const {
      protocol,
      core,
      host,
      nextPosition,
      appliedIndex = 0,
      limits,
    } = resolveOptions('Executor', options, OPTION_NAMES);
    const {
      flushBytes = 4 << 20,
      applyEntries = 1024,
      applyBytes = 1 << 20,
    } = optionsOrIndex('limits', limits, LIMIT_NAMES);
    checkInteger('appliedIndex', appliedIndex, 0);
    checkInteger('nextPosition', nextPosition, 1);
    for (const [name, limit] of Object.entries({ flushBytes, applyEntries, applyBytes })) checkInteger(name, limit, 1);
    this.protocol = protocol;
    this.core = core;
    this.host = host;
    this.persists = new PersistQueue(nextPosition, flushBytes);
    this.applies = new ApplyQueue({ maxEntries: applyEntries, maxBytes: applyBytes }, appliedIndex);
    this.pins = new SnapshotPins();
  }

  /** Performs the outputs of `recover`. Called once, before the first step. */
  start(outputs: readonly Output<V>[], now: number): void {
    this.begin(now);
    try {
      this.perform(null, outputs, now);
      this.stepNotifications(now);
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  /**
   * Steps one input. Its outputs are performed in order before this returns; work for the disk and the state machine
   * waits for `pump`.
   */
  step(input: Input<V>, now: number): void {
    this.begin(now);
    try {
      if (input.type === 'timeout') {
        assert(isReached(this.deadline(), now), 'a timeout must not be stepped before its deadline');
      }
      this.perform(input, this.core.step(input, now), now);
      this.stepNotifications(now);
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  /** When `timeout` is due, or null. */
  deadline(): number | null {
    const deadline = this.core.deadline();
    // A non-numeric deadline would never be due, so the node would look alive and do nothing.
    assert(deadline === null || isNumber(deadline), 'a deadline must be a number of milliseconds or null');
    return deadline;
  }

  /** Steps `timeout` if it is due. Returns whether it was. */
  timeout(now: number): boolean {
    if (!isReached(this.deadline(), now)) return false;
    this.step({ type: 'timeout' }, now);
    return true;
  }

  /**
   * Starts the next flush and the next item for the state machine, unless one is already in flight.
   *
   * @param maxEntries - A limit below `applyEntries` for this batch. With 0, the state machine gets no work.
   */
  pump(maxEntries?: number): void {
    this.begin(this.lastNow);
    try {
      const flush = this.persists.next();
      if (flush !== null) this.host.flush(flush);
      const work = this.applies.next(maxEntries);
      if (work !== null) this.host.apply(work);
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  /**
   * Reports that the flush in flight is durable.
   *
   * @throws StorageOutOfOrder if `appended` does not have the expected positions.
   */
  flushed(now: number, appended: Appended): void {
    this.begin(now);
    try {
      const { id, position } = this.persists.flushed(appended);
      this.stepCore({ type: 'persisted', id, position }, now);
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  /**
   * Reports that the disk is full and nothing of the flush in flight was written. That flush and all queued writes are
   * discarded.
   */
  refused(now: number): void {
    this.guarded(now, () => this.stepCore({ type: 'refused', id: this.persists.refused() }, now));
  }

  /**
   * Reports that the state machine has finished its current item. `results` has one result per entry, and is empty
   * after an install or a snapshot.
   */
  appliedDone(now: number, results: readonly Uint8Array[] = []): void {
    this.begin(now);
    try {
      this.finish(this.applies.done(), results, now);
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  private finish(work: ApplyWork, results: readonly Uint8Array[], now: number): void {
    switch (work.type) {
      case 'entries':
        assert(results.length === work.entries.length, 'a state machine must return one result per entry');
        for (let i = 0; i < results.length; i++) {
          const ref = work.refs[i]!;
          if (ref === null) continue;
          this.host.answer(ref, { outcome: 'applied', index: work.entries[i]!.index, result: results[i]! });
        }
        return this.stepCore({ type: 'applied', index: work.index, entries: work.entries, results }, now);
      case 'install':
        this.unpin(work.name);
        return this.stepCore({ type: 'applied', index: work.index }, now);
      case 'snapshot': // The state is captured. `snapshotted` follows once it is written.
        return;
      default:
        unreachable(work);
    }
  }

  /** Reports that a snapshot is durable, or has failed if `info` is null. */
  snapshotted(now: number, name: string, index: number, info: SnapshotInfo | null): void {
    this.guarded(now, () => {
      // A snapshot that was installed in the meantime is newer, so this one must not replace it.
      const isSuperseded = this.applies.isSuperseded(index, name);
      if (isSuperseded && info !== null) this.removeSnapshot(name);
      this.stepCore({ type: 'snapshotted', name, index, info: isSuperseded ? null : info }, now);
    });
  }

  /** A `readSnapshot` is done; `bytes` is null when the chunk could not be read, or if the storage refused it. */
  snapshotRead(
    now: number,
    name: string,
    offset: number,
    bytes: Uint8Array | null,
    isLast: boolean,
    isRefused = false,
  ): void {
    this.guarded(now, () => {
      this.unpin(name);
      this.stepCore({ type: 'snapshotRead', name, offset, bytes, isLast, ...(isRefused && { isRefused }) }, now);
    });
  }

  /** Reports that a `writeSnapshot` is done. `offset` is the start of the next chunk, or null if the write failed. */
  snapshotWritten(now: number, name: string, offset: number | null, info: SnapshotInfo | null): void {
    this.guarded(now, () => {
      this.stepCore({ type: 'snapshotWritten', name, offset, info }, now);
    });
  }

  /**
   * Reports a permanent failure of the disk or the state machine. Afterward, only `clone` and `fingerprint` may be
   * called.
   */
  failed(reason: string): void {
    this.dead ??= reason;
  }

  /** Number and size of the unapplied entries, including those being applied and those that the core withholds. */
  get lag(): { readonly entries: number; readonly bytes: number } {
    const given = this.applies.lag();
    const held = this.core.applyBacklog?.() ?? null;
    return held === null ? given : { entries: given.entries + held.entries, bytes: given.bytes + held.bytes };
  }

  /** Whether no work is queued or in flight for the disk or the state machine. */
  get isIdle(): boolean {
    return this.persists.isIdle && this.applies.isIdle;
  }

  /** Returns an independent copy with another host. Work that is in flight is also in flight in the copy. */
  clone(host: Host<V>): Executor<V> {
    assert(!this.isBusy, INSIDE);
    const copy = new Executor<V>({ protocol: this.protocol, core: this.core.clone(), host, nextPosition: 1 });
    copy.persists = this.persists.clone();
    copy.applies = this.applies.clone();
    copy.pins = this.pins.clone();
    copy.lastNow = this.lastNow;
    copy.dead = this.dead;
    return copy;
  }

  /**
   * Returns the core's fingerprint plus the pending work. It excludes the contents of the disk and the state machine.
   */
  fingerprint(now: number, rename?: Rename): string {
    const core = this.core.fingerprint(now, rename);
    const dead = this.dead === null ? '' : 'dead';
    // Only the core's part may contain a bar, and it comes first, so the concatenation is unambiguous.
    return `${core}|${this.persists.fingerprint()}|${this.applies.fingerprint()}|${this.pins.fingerprint()}|${dead}`;
  }

  private stepCore(input: Input<V>, now: number): void {
    this.perform(input, this.core.step(input, now), now);
    this.stepNotifications(now);
  }

  private stepNotifications(now: number): void {
    while (this.pendingNotifications.length > 0) {
      const next = this.pendingNotifications.shift()!;
      this.perform(next, this.core.step(next, now), now);
    }
  }

  private perform(input: Input<V> | null, outputs: readonly Output<V>[], now: number): void {
    this.host.stepped?.(input, outputs, now);
    for (let i = 0; i < outputs.length; i++) this.performOne(outputs[i]!);
  }

  private performOne(output: Output<V>): void {
    const { host } = this;
    switch (output.type) {
      case 'send':
        host.send(output.to, output.message, output.lane ?? 'control');
        break;
      case 'answer':
        host.answer(output.ref, output.answer);
        break;
      case 'persist':
        this.persists.push(output, this.protocol.encodeRecords(output.writes));
        break;
      case 'apply':
        this.applies.push({ type: 'entries', index: output.index, entries: output.entries, refs: output.refs });
        break;
      case 'snapshot':
        this.applies.push(output);
        break;
      case 'install':
        this.install(output.index, output.name);
        break;
      case 'readSnapshot':
        this.pins.pin(output.name);
        host.readSnapshot(output);
        break;
      case 'writeSnapshot':
        host.writeSnapshot(output);
        break;
      case 'removeSnapshot':
        this.removeSnapshot(output.name);
        break;
      case 'peers':
        host.setPeers(output.peers);
        break;
      case 'event':
        host.emit(output.event);
        break;
      default:
        unreachable(output);
    }
  }

  private install(index: number, name: string): void {
    const dropped = this.applies.install(index, name);
    for (const ref of dropped.refs) this.host.answer(ref, { outcome: 'unknown' });
    for (const snapshot of dropped.snapshots) {
      this.pendingNotifications.push({ type: 'snapshotted', ...snapshot, info: null });
    }
    for (const waiting of dropped.installs) this.unpin(waiting);
    this.pins.pin(name);
  }

  private removeSnapshot(name: string): void {
    if (this.pins.maybeRemove(name)) this.host.removeSnapshot(name);
  }

  private unpin(name: string): void {
    if (this.pins.unpin(name)) this.host.removeSnapshot(name);
  }

  /**
   * Runs `run` with the reentrancy check, and fails the node if it throws. Hot paths inline this to avoid a closure.
   */
  private guarded(now: number, run: () => void): void {
    this.begin(now);
    try {
      run();
    } catch (error) {
      throw this.markFailed(error);
    } finally {
      this.isBusy = false;
    }
  }

  private begin(now: number): void {
    assert(this.dead === null, 'a node that has failed must not be called again');
    assert(!this.isBusy, INSIDE);
    assert(Number.isSafeInteger(now) && now >= this.lastNow, 'now must be a safe integer and must not decrease');
    this.lastNow = now;
    this.isBusy = true;
  }

  /** Marks the node as failed, and returns the error. */
  private markFailed(error: unknown): unknown {
    this.failed(String(error));
    return error;
  }
}

const INSIDE = 'the executor must not be called from inside a step or a host call';

const isNumber = (value: unknown): boolean => typeof value === 'number' && !Number.isNaN(value);

const isReached = (deadline: number | null, now: number): boolean => deadline !== null && now >= deadline;

function checkInteger(option: string, value: number, min: number): void {
  if (!Number.isSafeInteger(value) || value < min) throw outOfRange(option, `an integer from ${min}`, value);
}
