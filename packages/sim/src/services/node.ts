/** A simulated node that runs an async service. */
import { isError } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { MemoryDisk } from '@dsys/wal';
import { type DiskFault, harmDisk } from '../faults/disk-faults.ts';
import { firstUsAt, localMs } from '../faults/skew.ts';
import type { PendingWork, ScheduledNode } from '../scheduler/scheduled.ts';
import { Life, type LifeHost } from './life.ts';
import type { ServiceSystem } from './system.ts';

/** The callbacks through which a node reaches its `ServiceWorld`. */
export interface ServiceSurroundings<S> {
  /** Creates the callbacks for a new process on this node. */
  hostOf(node: ServiceNode<S>): LifeHost;
  /** Called when the service has started and can accept requests. */
  started(node: ServiceNode<S>, service: S): void;
}

/** A node of a {@link ServiceWorld}: a disk and a clock that survive crashes, and the current service process. */
export class ServiceNode<S> implements ScheduledNode {
  readonly id: NodeId;
  state: 'up' | 'down' | 'failed' | 'paused' = 'down';
  /** The reason why the node failed, or null. */
  failure: string | null = null;
  /** Whether the failure was a disk error or a call to `env.exit`. Neither is a violation. */
  diskFailed = false;
  disk: MemoryDisk = new MemoryDisk();
  offsetUs = 0;
  ppm = 0;
  pausedAtMs = 0;
  /** Total time spent in system suspend, in milliseconds. */
  suspendedMs = 0;
  nextRef = 1;
  /** Number of disks that the node has had, including the current one. */
  disks = 1;
  /** @internal */
  life: Life<S> | null = null;
  private readonly system: ServiceSystem<S>;
  private readonly around: ServiceSurroundings<S>;

  /** @internal */
  constructor(id: NodeId, system: ServiceSystem<S>, around: ServiceSurroundings<S>) {
    this.id = id;
    this.system = system;
    this.around = around;
  }

  /** What the system's `start` returned. It is null until `start` has resolved, and after a crash. */
  get service(): S | null {
    return this.life?.service ?? null;
  }

  /** Whether the node is running, and not down, failed or paused. */
  get isUp(): boolean {
    return this.state === 'up';
  }

  /** Whether the service has started and can accept requests. */
  get isReady(): boolean {
    return this.isUp && this.service !== null;
  }

  /** Converts virtual time to the node's local time, in whole milliseconds. */
  nowMs(nowUs: number): number {
    return localMs(this, nowUs);
  }

  /** Returns the earliest virtual time, in microseconds, at which the node's clock shows `ms`. */
  whenUs(ms: number): number {
    return firstUsAt(this, ms);
  }

  /** Returns the local time of the next timer, or null. */
  deadline(): number | null {
    return this.life === null ? null : this.life.clock.deadline();
  }

  /** Returns whether work of this kind is pending. A service has only flushes. */
  owes(what: PendingWork): boolean {
    return what === 'flushed' && this.life?.isFlushing === true;
  }

  /** Starts a process on the node's disk. */
  start(): void {
    this.state = 'up';
    const life = new Life<S>(this.id, this.disk, this.system, this.around.hostOf(this));
    this.life = life;
    this.run(() =>
      life.start(
        this.system,
        (service) => this.around.started(this, service),
        (error) => this.fail(error, life),
      ),
    );
  }

  /** Runs service code. An exception fails the node. @internal */
  run(does: (life: Life<S>) => void): void {
    const { life } = this;
    if (life === null) return;
    try {
      life.run(does);
    } catch (error) {
      this.fail(error, life);
    }
  }

  /** Fails the node after an uncaught error, unless that process has already ended. @internal */
  fail(error: unknown, life: Life<S> | null = this.life): void {
    if (life === null || life.isOver) return;
    const isDisk = (error as { code?: unknown } | null)?.code === 'log-failed';
    this.stop(isError(error) ? (error.stack ?? error.message) : String(error), isDisk);
  }

  /**
   * Stops the service after an error or `env.exit`. A stop caused by a disk error or by `env.exit` is not a violation.
   */
  stop(reason: string, isExpected: boolean): void {
    this.state = 'failed';
    this.failure = reason;
    this.diskFailed = isExpected;
    this.life?.end();
  }

  /** Crashes the node. The disk is cloned, so that the dead process cannot write to it. */
  crash(survivors: number, snapshotsSurvive: boolean): void {
    this.life?.end();
    this.life = null;
    this.disk.crash({ survivors, snapshotsSurvive });
    this.disk = this.disk.clone();
    this.state = 'down';
    this.failure = null;
    this.diskFailed = false;
  }

  /** Replaces the disk with an empty one. The node must be down. */
  wipe(): void {
    this.disk = new MemoryDisk();
    this.disks++;
  }

  /** Applies a disk fault. Returns false if it is not applicable. */
  harmDisk(fault: DiskFault): boolean {
    if (fault.type === 'ioError' && !this.isUp && this.state !== 'paused') return false;
    return harmDisk(this.disk, fault);
  }

  /** Called after an external change to the node. */
  changed(): void {
    // A service has no cached fingerprint to invalidate.
  }
}
