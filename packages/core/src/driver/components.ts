/** Creates the components of a driver and connects them to each other. Nothing runs before `lifecycle/recovery.ts`. */
import type { TransportWarning } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import type { Executor } from '../executor/executor.ts';
import type { Host } from '../executor/host.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import { type CheckedLimits, checkedLimits } from './configuration/limits.ts';
import type { DriverOptions } from './configuration/options.ts';
import { hostOf } from './host.ts';
import type { FailedPart } from './lifecycle/failure.ts';
import { Shutdown } from './lifecycle/shutdown.ts';
import { Suspension } from './lifecycle/suspension.ts';
import { Loop } from './loop.ts';
import { FrameGate } from './network/frames.ts';
import type { LinkMonitor } from './network/link-monitor.ts';
import { Peers } from './network/peers.ts';
import { Sender } from './network/sender.ts';
import type { StalePeers } from './network/stale-peers.ts';
import { WarningWatcher } from './network/transport-warnings.ts';
import { Admission } from './requests/admission.ts';
import { Outstanding } from './requests/outstanding.ts';
import { SnapshotChunks } from './snapshots/snapshot-chunks.ts';
import { ApplyWorker } from './state-machine/apply-worker.ts';
import { BatchSizer } from './state-machine/batch-sizer.ts';
import { Flushes } from './storage/flushes.ts';
import { codeOf } from './storage/load.ts';
import { NO_STATE_MACHINE, NO_STORAGE } from './storage/null-storage.ts';
import type { Gauges } from './telemetry/metrics.ts';
import { Observer } from './telemetry/observer.ts';
import type { Clock } from './time/clock.ts';

/** The callbacks through which the components report to their driver. */
export interface ComponentHooks {
  /** Stops the node, because a component has failed. */
  readonly fail: (part: FailedPart, cause: unknown) => void;
  /** Called when the shutdown has ended. */
  readonly onClosed: () => void;
}

export class Components<V extends ProtocolTypes> {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly limits: CheckedLimits;
  readonly observer: Observer<V>;
  readonly outstanding: Outstanding<V>;
  readonly admission: Admission;
  readonly loop: Loop<V>;
  readonly gate: FrameGate<V['message']>;
  readonly flushes: Flushes<V>;
  readonly work: ApplyWorker<V>;
  readonly shutdown: Shutdown;
  readonly peers: Peers;
  readonly sender: Sender<V['message']>;
  readonly warnings: WarningWatcher;
  readonly suspension: Suspension;
  readonly host: Host<V>;
  // Recovery sets the next four, because they need the core.
  executor: Executor<V> | null = null;
  links: LinkMonitor | null = null;
  stalePeers: StalePeers | null = null;
  stopReceiving: () => void = () => undefined;
  isTransportClosed = false;

  constructor(given: DriverOptions<V>, clock: Clock, { fail, onClosed }: ComponentHooks) {
    const { id, protocol, transport, storage = NO_STORAGE, stateMachine = NO_STATE_MACHINE, guard = null } = given;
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
      onThrow: (error) => fail(codeOf(error) === 'storage-out-of-order' ? 'storage' : 'core', error),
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
      onFailed: (error) => fail(failedPartOf(error, 'storage'), error),
    });

    const { snapshots } = storage;

    const onSnapshotFailed = (name: string, error: unknown): void => {
      observer.snapshotFailed(name, error);
      // A node that waits for a snapshot appends nothing, so no flush would reveal that the whole storage has failed.
      const { failure } = storage.status();
      if (failure) fail('storage', failure);
    };

    this.work = new ApplyWorker<V>({
      stateMachine,
      snapshots,
      clock,
      sizer,
      post,
      onApplied: (entries, durationMs) => observer.applied(entries, durationMs),
      onFailed: (error) => fail(failedPartOf(error, isSnapshotError(error) ? 'storage' : 'state-machine'), error),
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
        onClosed();
        if (given.clock === undefined) clock.close?.();
      },
    });
  }

  /** After this, nothing is stepped, sent or acknowledged. */
  stop(): void {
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
