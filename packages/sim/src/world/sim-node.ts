/** A simulated node that runs a protocol core. */

import { isDecodeError, isError } from '@dsys/codec';
import {
  type Answer,
  type ApplyWork,
  Executor,
  type Flush,
  type Host,
  type Input,
  type Output,
  type Protocol,
  type ProtocolTypes,
  type Recovered,
  type Ref,
  type Rename,
} from '@dsys/core';
import type { Lane, NodeId } from '@dsys/transport';
import { type Appended, MemoryDisk } from '@dsys/wal';
import { type DiskFault, harmDisk } from '../faults/disk-faults.ts';
import { garbled } from '../faults/garble.ts';
import { firstUsAt, localMs } from '../faults/skew.ts';
import type { PendingWork, ScheduledNode } from '../scheduler/scheduled.ts';
import type { System } from '../system.ts';
import type { WorldGuard } from './guard.ts';
import { type Machine, noMachine } from './machine.ts';
import { PeerList, type PeerListOwner } from './peer-list.ts';
import { doJob, jobText, type SnapshotJob } from './snapshot-jobs.ts';

/** The synchronous callbacks through which a node reaches its {@link World}. */
export interface NodeCallbacks<V extends ProtocolTypes> {
  /** Called once per receiver of a message, in order. */
  sent(node: SimNode<V>, to: NodeId, bytes: Uint8Array, lane: Lane): void;
  /** Called when the request with this `ref` is answered. */
  answered(node: SimNode<V>, ref: Ref, answer: Answer<V>): void;
  /** Called after each step of the core. `now` is local time, and `input` is null for the outputs of `recover`. */
  stepped(node: SimNode<V>, input: Input<V> | null, outputs: readonly Output<V>[], now: number): void;
  /** Called when a flush starts. */
  flushing(node: SimNode<V>): void;
  /** Called when the state machine has pending work. */
  applying(node: SimNode<V>): void;
  /** Called when a snapshot task starts. */
  owing(node: SimNode<V>): void;
}

/**
 * A node of a {@link World}: the `Executor` from `@dsys/core` with an in-memory disk, a state machine and a local
 * clock. I/O that the executor requests stays pending until the scheduler completes it.
 */
export class SimNode<V extends ProtocolTypes> implements ScheduledNode {
  readonly id: NodeId;
  state: 'up' | 'down' | 'failed' | 'paused' = 'down';
  /** The reason why the node failed, or null. */
  failure: string | null = null;
  /** Whether the failure was an injected disk error, which is not a violation. */
  diskFailed = false;
  executor: Executor<V> | null = null;
  disk: MemoryDisk;
  machine: Machine;
  /** The state machine's last applied index. A crash resets it to 0, unless the machine is durable. */
  private appliedIndex = 0;
  /** Offset of the local clock, in microseconds. */
  offsetUs = 0;
  /** Drift of the local clock, in parts per million. */
  ppm = 0;
  pausedAtMs = 0;
  /** The pending flush. `appended` is null if the disk was full. */
  flush: { readonly flush: Flush; readonly appended: Appended | null } | null = null;
  work: ApplyWork | null = null;
  jobs: readonly SnapshotJob[] = [];
  nextRef: Ref = 1;
  /** Null while the node is down, or if the system disables `enforcesPeers`. */
  private peers: PeerList | null = null;
  private isFull = false;
  private willFail = false;
  /** Number of disks that the node has had, including the current one. */
  disks = 1;
  /** Whether the node has ever lost durable records, because its disk was replaced or it restarted with a corrupted log. */
  hasLostData = false;
  /** The protocol version that the node last started with. `startedAs` identifies it in fingerprints. */
  private protocol: Protocol<V>;
  private startedAs = '';
  /** The input that notifies the core of a system suspend, or null if the protocol defines none. */
  private resumeInput: V['input'] | null = null;
  /** Cached fingerprints by renaming. Any change to the node clears them. */
  private known: { readonly nowUs: number; readonly texts: Map<Rename | undefined, string> } | null = null;
  private readonly system: System<V>;
  private readonly guard: WorldGuard | null;
  private readonly around: NodeCallbacks<V>;

  /** Creates a node with an empty disk and state machine, or with copies of those in `from`. */
  constructor(id: NodeId, system: System<V>, around: NodeCallbacks<V>, from?: SimNode<V>) {
    this.id = id;
    this.system = system;
    this.protocol = from?.protocol ?? system.protocol;
    this.guard = from === undefined ? (system.guard?.(id) ?? null) : from.guard;
    this.around = around;
    this.disk = from?.disk.clone() ?? new MemoryDisk();
    this.machine = from?.machine.clone() ?? machineOf(system, id);
  }

  /** Converts virtual time to the node's local time, in whole milliseconds. */
  nowMs(nowUs: number): number {
    return localMs(this, nowUs);
  }

  /** Returns the earliest virtual time, in microseconds, at which the node's clock shows `ms`. */
  whenUs(ms: number): number {
    return firstUsAt(this, ms);
  }

  /** Starts the node from its disk. `as` is passed to the system's `software` and `options`. */
  start(nowUs: number, as: string | null = null): void {
    this.state = 'up';
    this.nextRef = 1; // A real driver reuses refs too, so the core must not answer requests from before a restart.
    this.changed();
    try {
      this.recover(this.nowMs(nowUs), as);
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  private recover(now: number, as: string | null): void {
    const { system, id } = this;
    this.disk.open();
    const { records, damage } = this.disk.load();
    if (damage !== null) this.hasLostData = true;

    const start = { boot: this.disk.boot, disk: this.disks, records, as };
    const protocol = system.software?.(id, start) ?? system.protocol;
    this.protocol = protocol;
    if (system.software !== undefined) this.startedAs = `${this.disks}.${start.boot} ${as ?? ''}`;

    const nextPosition = this.disk.status().nextPosition;
    const { appliedIndex } = this;
    if (appliedIndex === 0) this.machine = machineOf(system, id);

    const options = system.options(id, start);
    this.resumeInput = protocol.onSuspendResume?.(options) ?? null;
    const { core, outputs }: Recovered<V> = protocol.recover(
      options,
      {
        id,
        boot: this.disk.boot,
        appliedIndex,
        nextPosition,
        snapshots: this.disk.snapshots.list().map(({ name }) => name),
        damage: damage === null ? null : { resumeAt: damage.resumeAt },
      },
      records,
      now,
    );

    this.executor = new Executor<V>({ protocol, core, host: this.host(), nextPosition, appliedIndex });
    if (system.enforcesPeers !== false) this.peers = new PeerList(this.peerListOwner()).begin(now);
    this.executor.start(outputs, now);
  }

  /** Notifies the core of a system suspend before any other input, as a driver does. */
  stoodStill(nowUs: number): void {
    const { resumeInput } = this;
    if (resumeInput === null) return;
    this.changed();
    try {
      this.executor!.step(resumeInput, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** Crashes the node. Volatile state is lost, and only `survivors` records of the pending flush reach the disk. */
  crash(survivors: number, snapshotsSurvive: boolean): void {
    this.changed();
    this.disk.crash({ survivors, snapshotsSurvive });
    if (this.system.isMachineDurable !== true) this.appliedIndex = 0;
    this.executor = null;
    this.peers = null;
    this.flush = null;
    this.work = null;
    this.jobs = [];
    this.state = 'down';
    this.failure = null;
    this.diskFailed = false;
    this.willFail = false;
  }

  /** Replaces the disk with an empty one. The node must be down. */
  wipe(): void {
    this.changed();
    this.disk = new MemoryDisk();
    this.disks++;
    this.hasLostData = true;
    this.appliedIndex = 0;
    this.isFull = false;
  }

  /** Returns whether this node's transport exchanges frames with the other node. */
  hasPeer(other: NodeId): boolean {
    return this.peers?.has(other) ?? true;
  }

  /** Authenticates an outgoing frame. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array {
    return this.guard === null ? bytes : this.guard.seal(to, bytes);
  }

  /** Returns the payload of an incoming frame, or null if authentication fails. */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null {
    return this.guard === null ? frame : this.guard.open(from, frame);
  }

  /**
   * Delivers a frame and returns whether it was accepted. A frame that fails authentication is ignored. An undecodable
   * frame is ignored if the system defines `tamper`, and otherwise fails the node.
   */
  receive(from: NodeId, bytes: Uint8Array, nowUs: number): boolean {
    this.changed();
    try {
      const message = this.read(from, bytes, nowUs);
      if (message === null) return false;
      if (message === 'exchanged') return true;
      this.executor!.step({ type: 'receive', from, message: message.said }, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
    return true;
  }

  private read(from: NodeId, bytes: Uint8Array, nowUs: number): { readonly said: V['message'] } | 'exchanged' | null {
    try {
      const opened = this.open(from, bytes);
      if (opened === null) return null;
      if (this.peers?.exchange?.receive(from, opened, this.nowMs(nowUs))) return 'exchanged';
      return { said: this.protocol.decodeMessage(opened) };
    } catch (error) {
      if (this.system.tamper !== undefined && isDecodeError(error)) return null;
      throw error;
    }
  }

  /**
   * Delivers a corrupted frame and returns whether it was rejected. Any error other than a `DecodeError` fails the
   * node. A frame that still decodes is not passed to the core, because a real transport guarantees integrity.
   */
  receiveGarbled(bytes: Uint8Array, variant: number, from: NodeId = this.id): boolean {
    this.changed();
    try {
      const opened = this.open(from, garbled(bytes, variant));
      if (opened === null) return true;
      this.protocol.decodeMessage(opened);
    } catch (error) {
      if (String((error as { code?: unknown }).code).startsWith('decode-')) return true;
      this.failed(unreadable(error));
    }
    return false;
  }

  /** Passes one input to the core. An exception fails the node. */
  step(input: Input<V>, nowUs: number): void {
    this.changed();
    try {
      this.executor!.step(input, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** Steps the core with `timeout` if its deadline has passed. Returns whether it did. */
  timeout(nowUs: number): boolean {
    this.changed();
    let fired = false;
    try {
      this.peers?.exchange?.tick(this.nowMs(nowUs));
      fired = this.executor!.timeout(this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
    return fired;
  }

  /** Completes the pending flush. */
  completeFlush(nowUs: number): void {
    const { appended } = this.flush!;
    this.flush = null;
    this.changed();

    const now = this.nowMs(nowUs);
    try {
      if (appended === null) {
        this.executor!.refused(now);
      } else {
        if (this.disk.isFlushing) this.disk.flushed(); // There may have been nothing to write.
        this.executor!.flushed(now, appended);
      }
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** Completes the state machine's pending work. */
  completeApply(nowUs: number): void {
    const work = this.work!;
    this.work = null;
    this.changed();
    try {
      this.doWork(work, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  private doWork(work: ApplyWork, now: number): void {
    switch (work.type) {
      case 'entries':
        this.appliedIndex = work.index;
        this.executor!.appliedDone(now, this.machine.apply(work.entries));
        break;
      case 'install':
        this.appliedIndex = work.index;
        this.machine.restore(readWhole(this.disk, work.name));
        this.executor!.appliedDone(now);
        break;
      case 'snapshot':
        this.enqueueJob({ type: 'take', name: work.name, index: work.index, bytes: this.machine.snapshot() });
        this.executor!.appliedDone(now);
        break;
    }
  }

  /** Completes the oldest snapshot task. No flush may be pending. */
  completeJob(nowUs: number): void {
    const [job, ...rest] = this.jobs;
    this.jobs = rest;
    this.changed();
    try {
      doJob(job!, this.disk, this.executor!, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** Whether the node is running, and not down, failed or paused. */
  get isUp(): boolean {
    return this.state === 'up';
  }

  /** Equal to `isUp`, because a core accepts requests as soon as it runs. */
  get isReady(): boolean {
    return this.isUp;
  }

  /** Returns the next deadline of the core or the peer exchange, or null if there is none or it is infinite. */
  deadline(): number | null {
    const deadline = Math.min(
      this.executor?.deadline() ?? Number.POSITIVE_INFINITY,
      this.peers?.deadline() ?? Number.POSITIVE_INFINITY,
    );
    return deadline === Number.POSITIVE_INFINITY ? null : deadline;
  }

  /** Returns whether work of this kind is pending and can be completed. */
  owes(what: PendingWork): boolean {
    if (what === 'applied') return this.work !== null;
    return what === 'flushed' ? this.flush !== null : this.jobs.length > 0 && this.flush === null;
  }

  /** Copies the node for another {@link World}. Immutable data is shared. */
  clone(around: NodeCallbacks<V>): SimNode<V> {
    // Copy field by field: model checking clones very many nodes, and `Object.assign` takes six times as long.
    const copy = new SimNode<V>(this.id, this.system, around, this);
    copy.state = this.state;
    copy.failure = this.failure;
    copy.diskFailed = this.diskFailed;
    copy.offsetUs = this.offsetUs;
    copy.ppm = this.ppm;
    copy.pausedAtMs = this.pausedAtMs;
    copy.resumeInput = this.resumeInput;
    copy.flush = this.flush;
    copy.work = this.work;
    copy.jobs = this.jobs;
    copy.nextRef = this.nextRef;
    copy.appliedIndex = this.appliedIndex;
    copy.peers = this.peers?.clone(copy.peerListOwner()) ?? null;
    copy.isFull = this.isFull;
    copy.willFail = this.willFail;
    copy.disks = this.disks;
    copy.hasLostData = this.hasLostData;
    copy.startedAs = this.startedAs;
    copy.known = this.known;
    copy.executor = this.executor?.clone(copy.host()) ?? null;
    return copy;
  }

  /** Applies a disk fault. Returns false if it is not applicable. */
  harmDisk(fault: DiskFault): boolean {
    if (fault.type === 'ioError' && !this.isUp && this.state !== 'paused') return false;
    if (!harmDisk(this.disk, fault)) return false;
    if (fault.type === 'ioError') {
      this.willFail = true;
    } else if (fault.type !== 'rot') {
      this.isFull = fault.type === 'full';
    }
    return true;
  }

  /** Invalidates the cached fingerprints after a change to the node's clock, disk or state. */
  changed(): void {
    this.known = null;
  }

  /**
   * Returns a string that covers all state that can affect the node's behavior. It is cached until the node changes.
   */
  fingerprint(nowUs: number, rename?: Rename): string {
    if (this.known === null || this.known.nowUs !== nowUs) this.known = { nowUs, texts: new Map() };
    const { texts } = this.known;
    let text = texts.get(rename);
    if (text === undefined) {
      text = this.describe(nowUs, rename);
      texts.set(rename, text);
    }
    return text;
  }

  private describe(nowUs: number, rename?: Rename): string {
    const { protocol } = this.system;
    // Avoid `load`, because a real disk detects corruption only when it is opened. Records after a corrupted one are
    // never read.
    const { firstPosition, durablePosition } = this.disk.status();
    const records = this.disk.inspect();
    const corruptAt = records.findIndex(({ position }, i) => position !== firstPosition + i);
    const sound = corruptAt === -1 ? records : records.slice(0, corruptAt);
    const isCorrupt = firstPosition + sound.length <= durablePosition;
    const stored = `${protocol.fingerprintRecords(sound, rename)}${isCorrupt ? ' rotten' : ''}`;
    const snapshots = this.disk.snapshots.list().map(({ name, checksum }) => ` ${name}=${checksum}`);
    const disk = `${stored}${snapshots.join('')}${this.isFull ? ' full' : ''}${this.willFail ? ' failing' : ''}${this.disks === 1 ? '' : ` ${this.disks}`}`;

    // A running core includes its boot count in its fingerprint if it matters, so add it only for stopped nodes. A
    // failed core is not called, because it may throw again.
    const keepsMachine = this.system.isMachineDurable === true && this.appliedIndex > 0;
    const machine = keepsMachine ? `|${this.machine.fingerprint()}` : '';
    if (this.state === 'down') return `d|${disk}|${this.disk.boot}${machine}`;
    if (this.state === 'failed') return `f|${disk}|${this.disk.boot} ${this.disk.inFlight}${machine}`;

    const core = this.executor === null ? '' : this.executor.fingerprint(this.nowMs(nowUs), rename);
    const inFlightText = this.flush === null ? '' : `f${this.flush.appended === null ? '!' : this.disk.inFlight}`;
    const work = this.work === null ? '' : `w${this.work.type}${this.work.index}`;
    const jobs = this.jobs.map(jobText).join();
    const peers = this.peers?.fingerprint(this.nowMs(nowUs), rename) ?? '';
    return `${this.state[0]}${core}${peers}|${disk}|${inFlightText}${work}${jobs}|${this.startedAs}${this.machine.fingerprint()}`;
  }

  /** An exception stops the node, as it would stop a process. */
  private failed(error: unknown): void {
    this.state = 'failed';
    this.diskFailed = (error as { code?: unknown }).code === 'log-failed';
    this.failure = isError(error) ? (error.stack ?? error.message) : String(error);
    this.executor?.failed(String(error));
  }

  private host(): Host<V> {
    const { around, protocol } = this;
    return {
      send: (to, message, lane) => {
        const bytes = protocol.encodeMessage(message);
        if (typeof to === 'string') {
          around.sent(this, to, bytes, lane);
        } else {
          for (const each of to) around.sent(this, each, bytes, lane);
        }
      },
      flush: (flush) => {
        this.flush = { flush, appended: this.append(flush) };
        around.flushing(this);
      },
      apply: (work) => {
        this.work = work;
        around.applying(this);
      },
      answer: (ref, answer) => around.answered(this, ref, answer),
      readSnapshot: ({ name, offset, maxBytes }) => this.enqueueJob({ type: 'read', name, offset, maxBytes }),
      writeSnapshot: (chunk) => this.enqueueJob({ type: 'write', chunk }),
      removeSnapshot: (name) => {
        if (this.disk.snapshots.list().some((each) => each.name === name)) this.disk.snapshots.remove(name);
      },
      setPeers: (peers) => this.peers?.set(peers),
      emit: () => undefined,
      stepped: (input, outputs, now) => {
        around.stepped(this, input, outputs, now);
        this.peers?.exchange?.stepped(now);
      },
    };
  }

  private peerListOwner(): PeerListOwner {
    return {
      id: this.id,
      view: () => this.executor!.core.membershipView?.(),
      send: (to, frame) => this.around.sent(this, to, frame, 'control'),
    };
  }

  private append({ records, essential, compactTo }: Flush): Appended | null {
    try {
      const appended =
        compactTo === null ? this.disk.append(records, { essential }) : this.disk.compact(compactTo, records);
      this.disk.flush();
      return appended;
    } catch (error) {
      if ((error as { code?: string }).code === 'log-full') return null;
      throw error;
    }
  }

  private enqueueJob(job: SnapshotJob): void {
    this.jobs = [...this.jobs, job];
    this.around.owing(this);
  }
}

/** Keeps only the top stack frame, because the rest of the stack differs in a replay. */
function unreadable(error: unknown): Error {
  const place = isError(error) ? (/\n\s+(at .*)/.exec(error.stack ?? '')?.[1] ?? '') : '';
  const wrapped = new Error(`decodeMessage must throw a DecodeError for invalid bytes, but threw ${error} ${place}`);
  wrapped.stack = wrapped.message;
  return wrapped;
}

const machineOf = <V extends ProtocolTypes>(system: System<V>, id: NodeId): Machine =>
  system.machine === undefined ? noMachine() : system.machine(id);

function readWhole(disk: MemoryDisk, name: string): Uint8Array {
  return disk.snapshots.read(name, 0, Number.MAX_SAFE_INTEGER);
}
