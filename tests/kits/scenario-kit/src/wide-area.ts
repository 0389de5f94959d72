/**
 * Machines at chosen distances, in virtual time. Links deliver in order and have a bandwidth, disks have a flush time,
 * and processing takes no time. A measured duration therefore depends only on the protocol, and not on the test machine.
 */
import { nextUint32, type Random, seededRandom, unit } from '@dsys/core';
import type { Clock } from '@dsys/core/driver';
import type { ServiceEnv } from '@dsys/sim';
import { MemoryDisk, type MemoryStorage, openMemory } from '@dsys/wal';
import { mbits } from './narrow-links.ts';

type Transport = ServiceEnv['transport'];

/** The resources of one process, in the form that `replicateIn` and `openKvIn` take. */
export interface WideAreaMachine {
  readonly id: string;
  readonly transport: Transport;
  readonly storage: MemoryStorage;
  readonly clock: Clock;
  readonly random: Random;
}

interface Event {
  readonly atMs: number;
  task: (() => void) | null;
}

const FLUSH_MS = 2;
/** The default of the real transports. */
const MAX_FRAME_BYTES = 8 << 20;
const MAX_RUN_MS = 600_000;

export class WideArea {
  /** The virtual time at which a script counts as hung. */
  maxRunMs: number = MAX_RUN_MS;
  now = 0;
  /** The round trip between two machines, in ms. */
  roundTripMs: (from: string, to: string) => number;
  /** The bandwidth of each direction of each link. */
  bytesPerMs = mbits(1_000);
  /** Sees every frame that is sent, and returns whether it is lost. */
  isLost: (from: string, to: string, frame: Uint8Array) => boolean = () => false;
  sentFrames = 0;
  readonly random: Random;
  readonly clock: Clock = {
    now: () => this.now,
    wallNow: () => 1.8e12 + Math.floor(this.now),
    wakeAfter: (ms, task) => this.after(Math.max(1, ms), task),
    nextTurn: (task) => this.after(0, task),
  };
  /** The next event is last. */
  private readonly events: Event[] = [];
  private readonly receivers = new Map<string, (from: string, frame: Uint8Array) => void>();
  private readonly disks = new Map<string, MemoryDisk>();
  private readonly machines = new Map<string, WideAreaMachine>();

  constructor(roundTripMs: number, seed = 1) {
    this.roundTripMs = () => roundTripMs;
    this.random = seededRandom(seed);
  }

  /** Advances the time until the script ends. The machines then stand still, so they need no closing. */
  async run<T>(script: () => Promise<T>): Promise<T> {
    let isDone = false;
    const result = script().finally(() => (isDone = true));
    result.catch(() => undefined);

    for (;;) {
      await new Promise((resolve) => process.nextTick(resolve)); // Runs all pending promise callbacks.
      if (isDone) return result;
      const event = this.events.pop();
      if (event === undefined || event.atMs > this.maxRunMs) throw new Error(`The script hangs at ${this.now} ms.`);
      this.now = event.atMs;
      event.task?.();
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Resolves with the duration of a call, in ms. */
  async timed(call: () => Promise<unknown>): Promise<number> {
    const since = this.now;
    await call();
    return this.now - since;
  }

  /** Makes calls at random times (a Poisson process), and resolves with their mean duration in ms. */
  async meanMs(call: (i: number) => Promise<unknown>, perSecond: number, count: number): Promise<number> {
    const calls: Promise<number>[] = [];
    for (let i = 0; i < count; i++) {
      await this.sleep((-Math.log(1 - unit(this.random)) * 1_000) / perSecond);
      calls.push(this.timed(() => call(i)));
      calls[i]!.catch(() => undefined);
    }
    return (await Promise.all(calls)).reduce((sum, ms) => sum + ms) / count;
  }

  /** Returns the resources for a process on this machine. Its disk keeps what an earlier process wrote. */
  machine(id: string, maxFrameBytes = MAX_FRAME_BYTES): WideAreaMachine {
    if (!this.disks.has(id)) this.disks.set(id, new MemoryDisk());
    const storage = openMemory(this.disks.get(id), { flushTakes: () => this.sleep(FLUSH_MS) });
    const random = seededRandom(nextUint32(this.random));
    const machine = { id, transport: this.transport(id, maxFrameBytes), storage, clock: this.clock, random };
    this.machines.set(id, machine);
    return machine;
  }

  /** Cuts the machine's process off from the network and its disk. */
  crash(id: string): void {
    const { transport, storage } = this.machines.get(id)!;
    void transport.close();
    storage.crash();
  }

  /** Crashes the machine's process, and gives the machine an empty disk. */
  wipe(id: string): void {
    this.crash(id);
    this.disks.delete(id);
  }

  private transport(self: string, maxFrameBytes: number): Transport {
    const links = new Map<string, { freeAt: number; arrivesAt: number }>();
    let isClosed = false;
    return {
      self,
      maxFrameBytes,
      send: (to, frame) => {
        if (isClosed) return 'closed';
        if (frame.length > maxFrameBytes) return 'too-large';
        this.sentFrames++;
        if (this.isLost(self, to, frame)) return 'queued';

        const link = links.get(to) ?? { freeAt: 0, arrivesAt: 0 };
        links.set(to, link);
        link.freeAt = Math.max(link.freeAt, this.now) + frame.length / this.bytesPerMs;
        link.arrivesAt = Math.max(link.arrivesAt, link.freeAt + this.roundTripMs(self, to) / 2);
        this.at(link.arrivesAt, () => this.receivers.get(to)?.(self, frame));
        return 'queued';
      },
      receive: (onFrame) => {
        let isReceiving = true;
        this.receivers.set(self, (from, frame) => {
          if (isReceiving && !isClosed && frame.length <= maxFrameBytes) onFrame(from, frame);
        });
        return () => void (isReceiving = false);
      },
      writable: async () => undefined,
      close: async () => void (isClosed = true),
    };
  }

  private after(ms: number, task: () => void): () => void {
    return this.at(this.now + ms, task);
  }

  private at(atMs: number, task: () => void): () => void {
    const event: Event = { atMs, task };
    const { events } = this;
    let low = 0;
    for (let high = events.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (events[middle]!.atMs > atMs) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    events.splice(low, 0, event);
    return () => void (event.task = null);
  }
}
