/**
 * One node of a world: core's executor with a memory disk, a state machine and a clock of its own. The executor's
 * wishes are noted here, and come true when the world says so.
 */

import { isDecodeError } from '@dsys/codec';
import {
  type Answer,
  type ApplyWork,
  Executor,
  type Flush,
  type Host,
  type Input,
  type Output,
  type Peer,
  type Protocol,
  type Recovered,
  type Ref,
  type Rename,
  type Vocabulary,
} from '@dsys/core';
import type { Lane, NodeId } from '@dsys/transport';
import { type Appended, MemoryDisk } from '@dsys/wal';
import { type DiskHarm, harmDisk } from './disk-faults.js';
import { garbled } from './garble.js';
import type { WorldGuard } from './guard.js';
import { type Machine, noMachine } from './machine.js';
import type { Owed, ScheduledNode } from './scheduled.js';
import { firstUsAt, localMs } from './skew.js';
import { doJob, jobText, type SnapshotJob } from './snapshot-jobs.js';
import type { System } from './system.js';

/** Callbacks through which a node tells its world at once what happens. */
export interface Surroundings<V extends Vocabulary> {
  /** A frame for each receiver, in order. */
  sent(node: SimNode<V>, to: NodeId, bytes: Uint8Array, lane: Lane): void;
  /** The client that waits under this ref has an answer. */
  answered(node: SimNode<V>, ref: Ref, answer: Answer<V>): void;
  /** The core was stepped, at this time of its clock; `input` is null for what `recover` gave. */
  stepped(node: SimNode<V>, input: Input<V> | null, outputs: readonly Output<V>[], now: number): void;
  /** A flush has begun. */
  flushing(node: SimNode<V>): void;
  /** The state machine has something to do. */
  applying(node: SimNode<V>): void;
  /** Something about a snapshot has begun. */
  owing(node: SimNode<V>): void;
}

/** See the top of `sim-node.ts`. */
export class SimNode<V extends Vocabulary> implements ScheduledNode {
  readonly id: NodeId;
  state: 'up' | 'down' | 'failed' | 'paused' = 'down';
  /** Why it failed; and whether its disk did, which is no fault of its own. */
  failure: string | null = null;
  diskFailed = false;
  executor: Executor<V> | null = null;
  disk: MemoryDisk;
  machine: Machine;
  /** How far that is; a crash takes it back to 0, unless it is durable by itself. */
  private appliedIndex = 0;
  /** How far its clock is off: see `skew.ts`. */
  offsetUs = 0;
  ppm = 0;
  pausedAtMs = 0;
  /** The flush in flight, and where its records went: null when there was no room. */
  flush: { readonly flush: Flush; readonly appended: Appended | null } | null = null;
  work: ApplyWork | null = null;
  jobs: readonly SnapshotJob[] = [];
  nextRef: Ref = 1;
  private isFull = false;
  private willFail = false;
  /** How many disks it has had. */
  disks = 1;
  /** The software that it was last started with; where nodes run different releases, `startedAs` tells which. */
  private protocol: Protocol<V>;
  private startedAs = '';
  /** The input that tells its core of a clock that stood still; null if it never did. */
  private afterStandstill: V['input'] | null = null;
  /** Its fingerprints, under its own names and others, until something happens to it. */
  private known: { readonly nowUs: number; readonly texts: Map<Rename | undefined, string> } | null = null;
  private readonly system: System<V>;
  private readonly guard: WorldGuard | null;
  private readonly around: Surroundings<V>;

  /** With an empty disk and machine, or those of another node. */
  constructor(id: NodeId, system: System<V>, around: Surroundings<V>, from?: SimNode<V>) {
    this.id = id;
    this.system = system;
    this.protocol = from?.protocol ?? system.protocol;
    this.guard = from === undefined ? (system.guard?.(id) ?? null) : from.guard;
    this.around = around;
    this.disk = from?.disk.clone() ?? new MemoryDisk();
    this.machine = from?.machine.clone() ?? machineOf(system, id);
  }

  /** The time by its clock, in whole milliseconds. */
  nowMs(nowUs: number): number {
    return localMs(this, nowUs);
  }

  /** The first microsecond of the world at which its clock shows so many milliseconds. */
  whenUs(ms: number): number {
    return firstUsAt(this, ms);
  }

  /** Starts it from what its disk holds, as what it is asked to be. */
  start(nowUs: number, as: string | null = null): void {
    this.state = 'up';
    this.nextRef = 1; // As a driver begins again: an answer from before is not to be taken for a new one's.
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
    const start = { boot: this.disk.boot, disk: this.disks, records, as };
    const protocol = system.software?.(id, start) ?? system.protocol;
    this.protocol = protocol;
    if (system.software !== undefined) this.startedAs = `${this.disks}.${start.boot} ${as ?? ''}`;
    const nextPosition = this.disk.status().nextPosition;
    const { appliedIndex } = this;
    if (appliedIndex === 0) this.machine = machineOf(system, id);
    const options = system.options(id, start);
    this.afterStandstill = protocol.afterStandstill?.(options) ?? null;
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
    this.executor.start(outputs, now);
  }

  /** Its clock has stood still, and a driver finds that out before it steps anything else. */
  stoodStill(nowUs: number): void {
    const { afterStandstill } = this;
    if (afterStandstill === null) return;
    this.changed();
    try {
      this.executor!.step(afterStandstill, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** The process ends: all that is not on its disk is gone, and of the flush in flight all but `survivors` records. */
  crash(survivors: number, snapshotsSurvive: boolean): void {
    this.changed();
    this.disk.crash({ survivors, snapshotsSurvive });
    if (this.system.isMachineDurable !== true) this.appliedIndex = 0;
    this.executor = null;
    this.flush = null;
    this.work = null;
    this.jobs = [];
    this.state = 'down';
    this.failure = null;
    this.diskFailed = false;
    this.willFail = false;
  }

  /** Its disk is lost. Only while it is down. */
  wipe(): void {
    this.changed();
    this.disk = new MemoryDisk();
    this.disks++;
    this.appliedIndex = 0;
    this.isFull = false;
  }

  /** The bytes that leave when this node sends these. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array {
    return this.guard === null ? bytes : this.guard.seal(to, bytes);
  }

  /** The bytes to decode of a frame; null when this node's guard refuses it. */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null {
    return this.guard === null ? frame : this.guard.open(from, frame);
  }

  /**
   * A frame arrives. Whether it was taken: one that the guard refuses has no effect, nor where nodes lie one that can't be
   * decoded. Between honest nodes bytes that can't be decoded end the receiver, as any fault of its own.
   */
  receive(from: NodeId, bytes: Uint8Array, nowUs: number): boolean {
    this.changed();
    try {
      const message = this.read(from, bytes);
      if (message === null) return false;
      this.executor!.step({ type: 'receive', from, message: message.said }, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
    return true;
  }

  private read(from: NodeId, bytes: Uint8Array): { readonly said: V['message'] } | null {
    try {
      const opened = this.open(from, bytes);
      return opened === null ? null : { said: this.protocol.decodeMessage(opened) };
    } catch (error) {
      if (this.system.tamper !== undefined && isDecodeError(error)) return null;
      throw error;
    }
  }

  /**
   * A frame arrives with its bytes spoiled. Guard and decoder must refuse it, or throw a `DecodeError`, else the node fails;
   * what can be read all the same goes no further, since a transport hands over only what is unaltered. Whether it was refused.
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

  /** One input, at this time of the world. A throw ends the node. */
  step(input: Input<V>, nowUs: number): void {
    this.changed();
    try {
      this.executor!.step(input, this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** Steps `timeout` when its clock says that it is due. Whether it did. */
  timeout(nowUs: number): boolean {
    this.changed();
    let fired = false;
    try {
      fired = this.executor!.timeout(this.nowMs(nowUs));
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
    return fired;
  }

  /** The flush in flight completes. */
  completeFlush(nowUs: number): void {
    const { appended } = this.flush!;
    this.flush = null;
    this.changed();
    const now = this.nowMs(nowUs);
    try {
      if (appended === null) this.executor!.refused(now);
      else {
        if (this.disk.isFlushing) this.disk.flushed(); // There may have been nothing to write.
        this.executor!.flushed(now, appended);
      }
      this.executor!.pump();
    } catch (error) {
      this.failed(error);
    }
  }

  /** The state machine does what it was given. */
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
        this.owe({ type: 'take', name: work.name, index: work.index, bytes: this.machine.snapshot() });
        this.executor!.appliedDone(now);
        break;
    }
  }

  /** The first thing that is under way about snapshots is done. Only while no flush is in flight. */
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

  /** Whether it runs: it is neither down nor failed nor paused. */
  get isUp(): boolean {
    return this.state === 'up';
  }

  /** As `isUp`: a core answers as soon as it runs. */
  get isReady(): boolean {
    return this.isUp;
  }

  /** The core's own; one that is never reached is none. */
  deadline(): number | null {
    const deadline = this.executor === null ? null : this.executor.deadline();
    return deadline === Number.POSITIVE_INFINITY ? null : deadline;
  }

  /** As `ScheduledNode.owes`. */
  owes(what: Owed): boolean {
    if (what === 'applied') return this.work !== null;
    return what === 'flushed' ? this.flush !== null : this.jobs.length > 0 && this.flush === null;
  }

  /** The same node in other surroundings. Cheap: what is immutable is shared. */
  clone(around: Surroundings<V>): SimNode<V> {
    // Field by field: an exploration forks nodes by the hundred thousand, and `Object.assign` takes six times as long.
    const copy = new SimNode<V>(this.id, this.system, around, this);
    copy.state = this.state;
    copy.failure = this.failure;
    copy.diskFailed = this.diskFailed;
    copy.offsetUs = this.offsetUs;
    copy.ppm = this.ppm;
    copy.pausedAtMs = this.pausedAtMs;
    copy.afterStandstill = this.afterStandstill;
    copy.flush = this.flush;
    copy.work = this.work;
    copy.jobs = this.jobs;
    copy.nextRef = this.nextRef;
    copy.appliedIndex = this.appliedIndex;
    copy.isFull = this.isFull;
    copy.willFail = this.willFail;
    copy.disks = this.disks;
    copy.startedAs = this.startedAs;
    copy.known = this.known;
    copy.executor = this.executor?.clone(copy.host()) ?? null;
    return copy;
  }

  /** Something about its disk goes wrong, or right again. False when it can't: a record rots only where there is one. */
  harmDisk(harm: DiskHarm): boolean {
    if (harm.type === 'ioError' && !this.isUp && this.state !== 'paused') return false;
    if (!harmDisk(this.disk, harm)) return false;
    if (harm.type === 'ioError') this.willFail = true;
    else if (harm.type !== 'rot') this.isFull = harm.type === 'full';
    return true;
  }

  /** Something was changed from outside: its clock, its disk, its state. */
  changed(): void {
    this.known = null;
  }

  /** All that can affect what it does, as text; kept until something happens to it. */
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
    // Not `load`, which finds damage, as a disk does only when it is opened. Records behind a rotten one are not read again.
    const { firstPosition, durablePosition } = this.disk.status();
    const records = this.disk.inspect();
    const rottenAt = records.findIndex(({ position }, i) => position !== firstPosition + i);
    const sound = rottenAt === -1 ? records : records.slice(0, rottenAt);
    const isRotten = firstPosition + sound.length <= durablePosition;
    const stored = `${protocol.fingerprintRecords(sound, rename)}${isRotten ? ' rotten' : ''}`;
    const snapshots = this.disk.snapshots.list().map(({ name, checksum }) => ` ${name}=${checksum}`);
    const disk = `${stored}${snapshots.join('')}${this.isFull ? ' full' : ''}${this.willFail ? ' failing' : ''}${this.disks === 1 ? '' : ` ${this.disks}`}`;
    // A core that cares for its boot has it in its own text; of one that is down nobody else would tell. One that threw is
    // not asked: it may throw again.
    const keepsMachine = this.system.isMachineDurable === true && this.appliedIndex > 0;
    const machine = keepsMachine ? `|${this.machine.fingerprint()}` : '';
    if (this.state === 'down') return `d|${disk}|${this.disk.boot}${machine}`;
    if (this.state === 'failed') return `f|${disk}|${this.disk.boot} ${this.disk.inFlight}${machine}`;
    const core = this.executor === null ? '' : this.executor.fingerprint(this.nowMs(nowUs), rename);
    const flying = this.flush === null ? '' : `f${this.flush.appended === null ? '!' : this.disk.inFlight}`;
    const work = this.work === null ? '' : `w${this.work.type}${this.work.index}`;
    const jobs = this.jobs.map(jobText).join();
    return `${this.state[0]}${core}|${disk}|${flying}${work}${jobs}|${this.startedAs}${this.machine.fingerprint()}`;
  }

  /** A throw ends the node as it would end a process. */
  private failed(error: unknown): void {
    this.state = 'failed';
    this.diskFailed = (error as { code?: unknown }).code === 'log-failed';
    this.failure = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.executor?.failed(String(error));
  }

  private host(): Host<V> {
    const { around, protocol } = this;
    return {
      send: (to, message, lane) => {
        const bytes = protocol.encodeMessage(message);
        if (typeof to === 'string') around.sent(this, to, bytes, lane);
        else for (const each of to) around.sent(this, each, bytes, lane);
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
      readSnapshot: ({ name, offset, maxBytes }) => this.owe({ type: 'read', name, offset, maxBytes }),
      writeSnapshot: (chunk) => this.owe({ type: 'write', chunk }),
      removeSnapshot: (name) => {
        if (this.disk.snapshots.list().some((each) => each.name === name)) this.disk.snapshots.remove(name);
      },
      setPeers: (_peers: readonly Peer[]) => undefined, // Everyone reaches everyone; cuts are the world's.
      emit: () => undefined,
      stepped: (input, outputs, now) => around.stepped(this, input, outputs, now),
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

  private owe(job: SnapshotJob): void {
    this.jobs = [...this.jobs, job];
    this.around.owing(this);
  }
}

/** With the place where it was thrown, and not the way there: a replay has another. */
function unreadable(error: unknown): Error {
  const place = error instanceof Error ? (/\n\s+(at .*)/.exec(error.stack ?? '')?.[1] ?? '') : '';
  const made = new Error(`decodeMessage must throw a DecodeError for bad bytes, and threw ${error} ${place}`);
  made.stack = made.message;
  return made;
}

const machineOf = <V extends Vocabulary>(system: System<V>, id: NodeId): Machine =>
  system.machine === undefined ? noMachine() : system.machine(id);

function readWhole(disk: MemoryDisk, name: string): Uint8Array {
  return disk.snapshots.read(name, 0, Number.MAX_SAFE_INTEGER);
}
