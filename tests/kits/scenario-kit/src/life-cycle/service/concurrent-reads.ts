/**
 * Runs commands in the middle of snapshots and state checks. Members pause their readers at different points, so a write that
 * a reader sees makes their states or their checksums differ.
 */
import { between, chance, pick } from '@dsys/core';
import type { ServiceEnv } from '@dsys/sim';
import { withWallOffset } from '../process.ts';
import type { Member, Workload } from '../types.ts';

/** A registered class. */
export class Tally {
  count: number;

  constructor(count: number) {
    this.count = count;
  }

  static fromBytes(bytes: Uint8Array): Tally {
    return new Tally(bytes[0]!);
  }

  toBytes(): Uint8Array {
    return Uint8Array.of(this.count);
  }
}

/** A value of each kind that a command changes in place. Only a definition that registers `Tally` has one. */
export interface Samples {
  readonly record: { count: number };
  readonly list: number[];
  readonly map: Map<number, number>;
  readonly set: Set<number>;
  readonly date: Date;
  readonly bytes: Uint8Array;
  readonly tally?: Tally;
}

export const initialSamples = (): Samples => ({
  record: { count: 0 },
  list: [-1, 0],
  map: new Map([[0, 0]]),
  set: new Set([0]),
  date: new Date(0),
  bytes: new Uint8Array(1),
});

/** A command that changes every sample. Each new value depends on the old one, so a wrong snapshot stays wrong. */
export function stir({ samples }: { readonly samples: Samples }): void {
  const { record, list, map, set, date, bytes, tally } = samples;
  record.count++;
  list.push(list.shift()! + 2);
  map.set(0, map.get(0)! + 1);
  for (const item of [...set]) if (set.delete(item)) set.add(item + 1);
  date.setTime(date.getTime() + 1);
  bytes[0]!++;
  if (tally !== undefined) tally.count = (tally.count + 1) % 256;
}

/** The pauses of a process add up to at most this time per second, so that calls which wait for a reader stay in time. */
const MAX_PAUSED_MS = 300;

/** The end of each process's latest pause, by its signal. */
const pausedUntilMs = new WeakMap<object, number>();

/** Returns an environment whose clock pauses the member's readers at random. */
export function withPausingReaders(env: ServiceEnv): ServiceEnv {
  const { clock, random, signal } = env;
  const maxPauseMs = pick(random, [0, 10, 60, 150]);
  let second = 0;
  let pausedMs = 0;

  function pauseMs(): number {
    const nowMs = clock.now();
    if (Math.floor(nowMs / 1_000) !== second) [second, pausedMs] = [Math.floor(nowMs / 1_000), 0];
    const ms = chance(random, 0.3) ? Math.min(between(random, 0, maxPauseMs), MAX_PAUSED_MS - pausedMs) : 0;
    pausedMs += ms;
    pausedUntilMs.set(signal, nowMs + ms);
    return ms;
  }

  const readerPacing = { stepsPerPiece: between(random, 1, 6), pauseMs };
  return { ...env, clock: Object.assign(withWallOffset(clock, 0), { readerPacing }) };
}

interface Stirred {
  readonly call: { stir(): Promise<void> };
  on(name: 'applied', listener: () => void): unknown;
}

const INTERLEAVED = 'a command runs in the middle of a snapshot or state check';

/** It only causes the writes. The invariants on the members' agreement judge them. */
export const stirring = <M extends Member & Stirred, C>(): Workload<M, C> => ({
  invariant: 'commands run beside readers',
  cases: [INTERLEAVED],
  share: 0.5,
  create: ({ covered }) => ({
    onMember(db, process) {
      const { clock, signal } = process.env;
      db.on('applied', () => clock.now() < (pausedUntilMs.get(signal) ?? 0) && covered(INTERLEAVED));
      process.repeat(() => db.call.stir(), 600);
    },
  }),
});
