import { isUint8Array, outOfRange, wrongType } from '@dsys/codec';
import type { NodeId, TransportWarning } from '@dsys/transport';
import type { CloseOptions, Storage } from '@dsys/wal';
import { Executor } from '../executor/executor.js';
import type { Host } from '../executor/host.js';
import type { CoreOf } from '../protocol/core.js';
import { recoveryGeneratorOf } from '../protocol/incremental-recovery.js';
import type { Ref } from '../protocol/input.js';
import { optionsOrIndex } from '../protocol/options-or-index.js';
import type { Answer } from '../protocol/output.js';
import type { ProtocolTypes } from '../protocol/protocol-types.js';
import { suspendResumeInput } from '../protocol/suspend-resume.js';
import { type CheckedLimits, checkedLimits } from './configuration/limits.js';
import { checkOptions, type DriverOptions } from './configuration/options.js';
import { hostOf } from './host.js';
import { type FailedPart, NodeClosed, NodeFailed, type TimedInput } from './lifecycle/failure.js';
import { Shutdown } from './lifecycle/shutdown.js';
import { Suspension } from './lifecycle/suspension.js';
import { Loop } from './loop.js';
import { FrameGate } from './network/frames.js';
import { LinkMonitor } from './network/link-monitor.js';
import { Peers } from './network/peers.js';
import { Sender } from './network/sender.js';
import { StalePeers, usesPeerList } from './network/stale-peers.js';
import { WarningWatcher } from './network/transport-warnings.js';
import {
  Admission,
  BUSY,
  type Busy,
  type CallOptions,
  checkedInput,
  checkSignal,
  type InputOptions,
} from './requests/admission.js';
import { Outstanding, UNKNOWN } from './requests/outstanding.js';
import { retainedCommand } from './requests/retained-command.js';
import type { RescueHost } from './snapshots/rescue-backup.js';
import { SnapshotChunks } from './snapshots/snapshot-chunks.js';
import { onSnapshotLoss, retryUntilDone } from './snapshots/snapshot-loss.js';
import { ApplyWorker } from './state-machine/apply-worker.js';
import { BatchSizer } from './state-machine/batch-sizer.js';
import { Flushes } from './storage/flushes.js';
import { codeOf, loadStorage, recoveryOf } from './storage/load.js';
import { NO_STATE_MACHINE, NO_STORAGE } from './storage/null-storage.js';
import type { DriverEvents } from './telemetry/events.js';
import { type Health, healthOf } from './telemetry/health.js';
import type { Trace } from './telemetry/hooks.js';
import type { Gauges } from './telemetry/metrics.js';
import { Observer } from './telemetry/observer.js';
import type { DriverStatus } from './telemetry/status.js';
import { type Clock, isSystemClock, systemClock } from './time/clock.js';
import { StartupSlicer, type TimeSlicer } from './time/yield.js';

/**
 * Runs one node of any protocol. It connects a core to a transport, storage, a state machine and a clock.
 *
 *     frames ──► verify, decode ──┐                     ┌──► encode ──► transport
 *     propose, ask ───────────────┼──► turn: step … ────┼──► one flush ──► storage ──► turn
 *     timer ──────────────────────┘                     └──► one batch ──► state machine ──► turn
 *
 * The `Executor` enforces the ordering rules, and the driver decides when to call it.
 *
 * @example
 * ```ts
 * import type { Protocol, ProtocolTypes } from '@dsys/core';
 * import { Driver } from '@dsys/core/driver';
 * import { memoryNetwork } from '@dsys/transport';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * const driver = await Driver.start({ protocol, options: {}, id: 'n1', transport: memoryNetwork().join('n1') });
 * console.log(driver.health().ready);
 * await driver.close();
 * ```
 */
export class Driver<V extends ProtocolTypes> {
  /** The node's ID. */
  readonly id: NodeId;
  /** Resolves when the node has stopped processing inputs, because it was closed or has failed. */
  readonly ended: Promise<void>;
  private resolveEnded: () => void = () => undefined;
  private readonly storage: Storage;
  private readonly clock: Clock;
  private readonly limits: CheckedLimits;
  private readonly observer: Observer<V>;
  private readonly outstanding: Outstanding<V>;
  private readonly admission: Admission;
  private readonly loop: Loop<V>;
  private readonly gate: FrameGate<V['message']>;
  private readonly flushes: Flushes<V>;
  private readonly work: ApplyWorker<V>;
  private readonly shutdown: Shutdown;
  private readonly peers: Peers;
  private readonly sender: Sender<V['message']>;
  private readonly warnings: WarningWatcher;
  private readonly suspension: Suspension;
  private readonly host: Host<V>;
  private executor: Executor<V> | null = null;
  private links: LinkMonitor | null = null;
  private stalePeers: StalePeers | null = null;
  private stopReceiving: () => void = () => undefined;
  private state: DriverStatus['state'] = 'running';
  private failure: NodeFailed | null = null;
  private isTransportClosed = false;

  /**
   * Loads the storage, recovers the core and starts the node.
   *
   * It also rejects with an error from the storage or from `recover`, or with the signal's reason. After any rejection,
   * the caller still owns the transport and the storage, and must close them.
   *
   * @throws TypeError or RangeError if an option is invalid.
   */
  static start<V extends ProtocolTypes>(given: DriverOptions<V>): Promise<Driver<V>> {
    return Driver.startOn(given, 'any-storage');
  }

  /**
   * Like {@link Driver.start}. On `new-storage`, it resolves only once the writes of `recover` are durable.
   *
   * @internal
   */
  static async startOn<V extends ProtocolTypes>(
    given: DriverOptions<V>,
    on: 'new-storage' | 'any-storage',
  ): Promise<Driver<V>> {
    checkOptions(given);
    given.signal?.throwIfAborted();
    const clock = given.clock ?? systemClock();
    const driver = new Driver<V>(given, clock);
    try {
      // A simulated disk may run on a manual clock, which its owner advances only after the start has resolved.
      const awaitsWrites = on === 'new-storage' && isSystemClock(clock);
      await driver.recover(given, new StartupSlicer(clock, given.signal), awaitsWrites);
    } catch (error) {
      driver.halt();
      driver.suspension.stop();
      if (given.clock === undefined) clock.close?.();
      throw error;
    }
    return driver;
  }

  private constructor(given: DriverOptions<V>, clock: Clock) {
    const { id, protocol, transport, storage = NO_STORAGE, stateMachine = NO_STATE_MACHINE, guard = null } = given;
    this.id = id;
    this.ended = new Promise((resolve) => {
      this.resolveEnded = resolve;
    });
    this.storage = storage;
    this.suspension = new Suspension(storage);
    this.clock = clock;
    this.limits = checkedLimits(given.limits ?? {}, storage, transport);

    const now = () => clock.now();
    const observer = new Observer<V>(given, storage.boot, now, () => this.gauges());
    this.observer = observer;
    this.outstanding = new Outstanding<V>(now, (outcome, durationMs) => observer.answered(outcome, durationMs));
    this.admission = new Admission(this.outstanding, this.limits);

    const sizer = new BatchSizer();
    this.loop = new Loop<V>({
      clock,
      sizer,
      lastInputs: this.limits.lastInputs,
      proposalBytes: Math.min(this.limits.flushBytes, Math.ceil(storage.maxAppendBytes / 2)),
      isWithdrawn: (ref) => this.outstanding.withdrawn(ref),
      onTaken: () => this.gate.taken(),
      beforeTurn: () => observer.emitBuffered(),
      afterTurn: ({ lag }) => this.admission.afterTurn(lag),
      onThrow: (error) => this.fail(codeOf(error) === 'storage-out-of-order' ? 'storage' : 'core', error),
    });

    const post: Loop<V>['post'] = (item) => this.loop.post(item);
    this.gate = new FrameGate<V['message']>({
      decode: (bytes) => protocol.decodeMessage(bytes),
      intercept: (from, bytes) => this.stalePeers?.receive(from, bytes) ?? false,
      guard,
      maxFrames: this.limits.inboxFrames,
      maxBytes: this.limits.inboxBytes,
      onMessage: (from, message) => post({ type: 'receive', from, message }),
      onFault: (from, fault, error) => observer.frameFault(from, fault, error),
    });

    this.flushes = new Flushes<V>({
      storage,
      now,
      post,
      onFlushed: (records, durationMs) => observer.flushed(records, durationMs),
      onFull: () => observer.full(),
      onFailed: (error) => this.fail(failedPartOf(error, 'storage'), error),
    });

    const { snapshots } = storage;

    const onSnapshotFailed = (name: string, error: unknown): void => {
      observer.snapshotFailed(name, error);
      // A node that waits for a snapshot appends nothing, so no flush would reveal that the whole storage has failed.
      const { failure } = storage.status();
      if (failure) this.fail('storage', failure);
    };

    this.work = new ApplyWorker<V>({
      stateMachine,
      snapshots,
      clock,
      sizer,
      post,
      onApplied: (entries, durationMs) => observer.applied(entries, durationMs),
      onFailed: (error) => this.fail(failedPartOf(error, isSnapshotError(error) ? 'storage' : 'state-machine'), error),
      onSnapshotFailed,
      onSnapshot: (operation, index, durationMs) => observer.snapshotted(operation, index, durationMs),
    });

    const chunks = new SnapshotChunks<V>({ snapshots, post, onFailed: onSnapshotFailed });
    this.sender = new Sender<V['message']>({
      id,
      transport,
      isMuted: () => this.suspension.isActive,
      toSelf: (frame) => this.gate.arrive(id, frame),
      encode: (message) => protocol.encodeMessage(message),
      guard,
      counts: observer.counts,
      onRefused: (to, result, detail) => {
        this.isTransportClosed ||= result === 'closed';
        if (result === 'too-large') this.warnings.frameTooLarge(to, detail);
        observer.sendRefused(to, result, detail);
      },
    });

    this.peers = new Peers(transport, observer.peersHooks);
    const onWarning = (warning: TransportWarning) => observer.warning(warning);
    this.warnings = new WarningWatcher({ transport, clock, peers: this.peers, onWarning });

    const { flushes, work, outstanding, peers, sender } = this;
    const stalePeers = () => this.stalePeers;
    this.host = hostOf({ id, peers, stalePeers, sender, flushes, work, chunks, outstanding, observer });
    this.shutdown = new Shutdown({
      transport,
      storage,
      busy: [() => work.idle(), () => chunks.stop()],
      onEnded: () => {
        this.suspension.stop();
        if (this.state === 'closing') this.state = 'closed';
        if (given.clock === undefined) clock.close?.();
      },
    });
  }

  /**
   * Proposes a command. Do not modify its bytes afterward.
   *
   * @returns The protocol's response, which on success is `applied` with the state machine's result. An overloaded node
   * returns `busy` immediately instead of queueing, so that the caller can shed load.
   * @throws RangeError if the command exceeds `limits.commandBytes`.
   * @throws NodeClosed or NodeFailed if the node has already stopped.
   */
  propose(command: Uint8Array, options: CallOptions = {}): Promise<Answer<V> | Busy> {
    // Not `async`, which would cost an extra promise and two microtasks per command.
    try {
      return this.admit(command, options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private admit(command: Uint8Array, options: CallOptions): Promise<Answer<V> | Busy> {
    this.refuseUnlessRunning();
    if (!isUint8Array(command)) throw wrongType('command', 'a Uint8Array', command);

    const { commandBytes } = this.limits;
    if (command.length > commandBytes) throw outOfRange('command', `at most ${commandBytes} bytes`, command.length);

    const { signal } = optionsOrIndex(options);
    checkSignal(signal);
    if (signal?.aborted) return Promise.resolve(UNKNOWN);
    if (this.suspension.isActive) return Promise.resolve(BUSY);
    if (this.admission.isOverloaded || this.admission.isLagging) return Promise.resolve(BUSY);

    const { ref, answer } = this.outstanding.open(command.length, signal);
    this.loop.propose({ ref, bytes: retainedCommand(command) });
    return answer;
  }

  /** Maximum size of a command for `propose`, in bytes. */
  get commandBytes(): number {
    return this.limits.commandBytes;
  }

  /**
   * Submits a protocol-specific request, such as a read or a membership change. It resolves and rejects like
   * {@link Driver.propose}.
   *
   * @param make - Builds the input from the ref under which the core must respond.
   */
  async ask(make: (ref: Ref) => V['input'], options: InputOptions = {}): Promise<Answer<V> | Busy> {
    this.refuseUnlessRunning();
    if (typeof make !== 'function') throw wrongType('make', 'a function', make);

    const { signal, bytes = 0, isUrgent = false } = optionsOrIndex(options);
    checkSignal(signal);
    if (!Number.isSafeInteger(bytes) || bytes < 0) throw outOfRange('bytes', '0 or more', bytes);
    if (signal?.aborted) return UNKNOWN;
    if (this.suspension.isActive) return BUSY;
    if (this.admission.isOverloaded && !isUrgent) return BUSY;

    const { ref, answer } = this.outstanding.open(bytes, signal);
    try {
      this.loop.ask(ref, checkedInput('the result of make', make(ref)));
    } catch (error) {
      this.outstanding.answer(ref, UNKNOWN);
      throw error;
    }

    return await answer;
  }

  /** Submits a protocol-specific input that has no response. */
  tell(input: V['input']): void {
    this.refuseUnlessRunning();
    this.loop.post(checkedInput('input', input));
  }

  /**
   * Resolves once at least half of every limit that makes `propose` return `busy` is free, or when the node has
   * stopped.
   *
   * @param isFree - Returns whether half of the protocol's own limits is free. It is called at the end of each turn.
   */
  waitForCapacity(isFree: () => boolean = () => true): Promise<void> {
    if (typeof isFree !== 'function') throw wrongType('isFree', 'a function', isFree);
    if (this.state !== 'running') return Promise.resolve();
    return this.admission.waitForCapacity(() => !this.suspension.isActive && isFree());
  }

  /** @deprecated Use {@link Driver.waitForCapacity}. */
  room(isFree?: () => boolean): Promise<void> {
    return this.waitForCapacity(isFree);
  }

  /**
   * Subscribes to an event, and returns a function that unsubscribes. If the listener throws, the error is rethrown in
   * a separate microtask.
   */
  on<K extends keyof DriverEvents<V>>(name: K, listener: (event: DriverEvents<V>[K]) => void): () => void {
    return this.observer.listening.on(name, listener);
  }

  /** @internal Extends the detail of the health reason `directory-missing`. */
  addDirectoryRemedy(remedy: (directory: string) => string): void {
    this.suspension.remedies.push(remedy);
  }

  /** @internal Sets the node class's listener for each step. It runs before the step's outputs are performed. */
  onStep(listener: Trace<V>): void {
    this.observer.onStep = listener;
  }

  /** @internal Returns the time on the clock that the core sees, in ms. */
  now(): number {
    return this.loop.now();
  }

  /** @internal Makes the core replace its latest snapshot whenever the storage has lost it. */
  replaceLostSnapshots(latestName: () => string | undefined, unreadable: (name: string) => V['input']): void {
    const unsubscribe = onSnapshotLoss(this.storage, async () => {
      const lost = latestName();
      // An operator may have deleted a file that is no longer needed.
      const stored = await this.storage.snapshots.list().catch(() => []);
      if (stored.some(({ name }) => name === lost)) return;

      this.observer.log('warn', 'snapshots were deleted; keep the node running while it rewrites them');
      void retryUntilDone(this.clock, async () => {
        if (this.state !== 'running') return true;
        if (lost === undefined || latestName() !== lost) {
          this.observer.log('info', 'the folder of snapshots is restored');
          return true;
        }

        this.tell(unreadable(lost));
        return false;
      });
    });
    void this.ended.then(unsubscribe);
  }

  /** @internal Gives a rescue backup access to the applied state. */
  rescueHost({ signal }: CallOptions): RescueHost {
    this.refuseUnlessRunning();
    checkSignal(signal);
    return {
      clock: this.clock,
      isCancelled: () => this.state !== 'running' || signal?.aborted === true,
      readState: (index) => {
        // A state machine may stream one snapshot at a time, and an earlier one would wait for the directory forever.
        if (this.suspension.isActive) this.work.cancelSnapshots('the snapshot was canceled for a rescue backup');
        return this.work.readState(index);
      },
    };
  }

  /** The running core, for inspection only. Never step it. */
  get core(): CoreOf<V> {
    return this.executor!.core;
  }

  /** Returns the node's current state and statistics. */
  status(): DriverStatus {
    const deadline = this.state === 'running' ? this.executor!.deadline() : null;
    const warnings = this.warnings.list();
    return {
      id: this.id,
      state: this.state,
      boot: this.storage.boot,
      outstanding: { count: this.outstanding.count, bytes: this.outstanding.bytes },
      lag: this.admission.lag,
      timeoutInMs: deadline === null ? null : deadline - this.loop.now(),
      flushingMs: this.flushes.flushingMs,
      ...(this.work.writtenBytes !== null && { snapshotWrittenBytes: this.work.writtenBytes }),
      waitingFrames: this.gate.waitingFrames,
      peers: this.peers.list(),
      warnings,
      troubles: warnings,
      counts: this.observer.counts,
      storage: this.storage.status(),
    };
  }

  /** Returns whether the node is live and ready, with the reasons if it is not. */
  health(): Health {
    const health = healthOf({
      state: this.state,
      failure: this.failure?.message ?? null,
      suspension: this.suspension.detail(),
      storage: this.storage.status(),
      flushingMs: this.flushes.flushingMs,
      averageFlushMs: this.flushes.averageFlushMs,
      lag: this.admission.lag,
      isLagging: this.admission.isLagging,
      isOverloaded: this.admission.isOverloaded,
      isTransportClosed: this.isTransportClosed,
      warnings: this.warnings.list(),
      limits: this.limits,
    });

    // A suspended node has no leader either, but has another remedy.
    if (this.stalePeers === null || this.suspension.isActive) return health;
    return { ...health, warnings: [...health.warnings, ...this.stalePeers.warnings()] };
  }

  /**
   * Stops the node. Pending requests resolve with `unknown`, timers are canceled, and the transport and storage are
   * closed.
   *
   * It waits for the disk and the state machine to finish their work, unless `abandon` is set, which is meant for a
   * hung disk. You can call it repeatedly, and can follow a waiting call with an `abandon` call. It rejects if the
   * transport or the storage cannot be closed, but the rest of the node still stops.
   */
  close(options: CloseOptions = {}): Promise<void> {
    // `close` may be used as a listener and receive an event or a signal name, so the options are not validated.
    const abandon = options?.abandon ?? false;
    if (this.state === 'running') {
      this.state = 'closing';
      this.halt();
      this.observer.log('info', 'the node is closing', { abandon });
      this.observer.listening.emit('closing', { abandon });
    }

    // A storage wrapper without `onDirectoryChange` never suspends the node, but its calls wait for the directory too.
    const isDirectoryMissing = this.state === 'closing' && this.suspension.detail() !== null;
    return this.shutdown.begin(abandon || isDirectoryMissing);
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async recover(given: DriverOptions<V>, slicer: TimeSlicer, awaitsWrites: boolean): Promise<void> {
    const { protocol, options, id, stateMachine = NO_STATE_MACHINE, transport, signal } = given;
    const { observer, loop, limits, host, storage } = this;
    const onProgress = (records: number) => observer.log('info', 'reading the log', { records });
    const loaded = await loadStorage(storage, { signal, now: () => loop.now(), slicer, onProgress });
    const { damage } = loaded;

    if (damage !== null) {
      const { first, last, reason } = damage;
      observer.log('error', 'the log is corrupt; the node must recover the lost records from its peers', {
        first,
        last,
        reason,
      });
    }

    const recovery = recoveryOf(id, storage, stateMachine, loaded);
    const recovered = await slicer.finish(recoveryGeneratorOf(protocol)(options, recovery, loaded.records));
    const now = loop.now();
    const { core, outputs } = recovered(now);

    // On empty storage, the protocol's peers come from its options, which are as recent as the transport's.
    const isNew = loaded.records.length === 0 && outputs.some(({ type }) => type === 'peers');
    if (!isNew) this.peers.preferConfigured();
    const { nextPosition, appliedIndex } = recovery;
    this.executor = new Executor<V>({ protocol, core, host, nextPosition, appliedIndex, limits });

    const hooks = core.slowLinkHooks?.();
    if (hooks !== undefined) {
      this.links = new LinkMonitor({
        transport,
        clock: this.clock,
        hooks,
        isPeer: (peer) => this.peers.has(peer),
        wasPaused: () => loop.wasPaused(),
        onHint: (hint) => loop.post(hint),
      });
    }

    const view = usesPeerList(transport) ? core.membershipView?.() : undefined;
    if (view !== undefined) {
      const send = (to: NodeId, frame: Uint8Array) => this.sender.sendFrame(to, frame, 'control');
      this.stalePeers = new StalePeers({ id, clock: this.clock, view, peers: this.peers, send });
    }

    this.suspension.begin(
      (level, message) => observer.log(level, message),
      () => this.onSuspensionChange(),
    );
    this.stopReceiving = transport.receive((from, frame) => {
      if (this.suspension.isActive) return;
      observer.counts.framesReceived++;
      this.links?.arrived(from, frame.length);
      this.gate.arrive(from, frame);
    });
    this.executor.start(outputs, now);

    // No turn runs meanwhile, so the caller misses no event before it can subscribe.
    const lastWrite = awaitsWrites ? outputs.findLast((output) => output.type === 'persist') : undefined;
    if (lastWrite !== undefined) await this.flushes.writeThrough(this.executor, lastWrite.id, () => loop.now(), signal);
    loop.begin(this.executor, suspendResumeInput(protocol, options));
    this.warnings.begin();
    observer.log('info', 'the node has started', { boot: storage.boot, records: loaded.records.length });
  }

  private onSuspensionChange(): void {
    if (!this.suspension.isActive) {
      this.flushes.restartTiming();
      this.admission.afterTurn(this.admission.lag);
    } else if (this.state === 'running') {
      this.outstanding.giveUpAll();
    } else {
      // A graceful shutdown would wait for the directory.
      void this.shutdown.begin(true);
    }
  }

  private fail(part: FailedPart, cause: unknown): void {
    if (this.state !== 'running') {
      // Abandoned storage rejects its pending calls with `log-closed`, which is expected.
      if (codeOf(cause) !== 'log-closed') {
        this.observer.log('error', 'a component failed after the node stopped', { part, error: String(cause) });
      }
      return;
    }

    this.state = 'failed';
    this.executor?.failed(String(cause));
    const inputs: readonly TimedInput<ProtocolTypes>[] = this.loop.inputs();
    const failure = new NodeFailed({ node: this.id, part, cause, inputs });
    this.failure = failure;
    this.halt();
    void this.shutdown.begin(true);
    this.observer.log('error', 'the node has stopped', { part, error: failure.message });
    if (this.observer.listening.emit('failed', failure)) return;

    queueMicrotask(() => {
      throw failure;
    });
  }

  /** After this, nothing is stepped, sent or acknowledged. */
  private halt(): void {
    this.observer.emitBuffered();
    this.stopReceiving();
    this.warnings.stop();
    this.links?.stop();
    this.stalePeers?.stop();
    this.gate.close();
    this.loop.stop();
    this.work.stop();
    this.outstanding.answerAll();
    this.admission.wakeAll();
    this.observer.close();
    this.resolveEnded();
  }

  private refuseUnlessRunning(): void {
    if (this.state === 'running') return;
    throw this.failure ?? new NodeClosed(this.id);
  }

  private gauges(): Gauges {
    const { outstanding, admission, flushes } = this;
    return { outstanding: outstanding.count, lagEntries: admission.lag.entries, flushingMs: flushes.flushingMs };
  }
}

/**
 * Attributes an error to a component. An oversized record, or the use of missing storage or a missing state machine, is
 * a bug in the core.
 */
function failedPartOf(error: unknown, fallback: FailedPart): FailedPart {
  const code = codeOf(error);
  return code === 'record-too-large' || code === 'missing-part' ? 'core' : fallback;
}

/** An unreadable snapshot is a failure of the storage, not of the state machine that was restoring it. */
const isSnapshotError = (error: unknown): boolean => String(codeOf(error)).startsWith('snapshot-');
