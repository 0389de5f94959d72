/** The types of option tables, and the entries that several classes share. */
import type { ProtocolTypes } from '@dsys/core';
import type { DriverLimits, NodeOptions } from '@dsys/core/driver';

/**
 * Lists every option of `T`, so the compiler rejects the table when `T` gains or loses one. An entry is one of these:
 *
 * - values that a person might set;
 * - `{ exempt }`, with the reason why the option is not drawn;
 * - `{ nested }`, with the table of an option that is itself an object of options. `or` lists its other values.
 */
export type OptionTable<T> = { readonly [K in keyof Required<T>]: OptionEntry<Exclude<T[K], undefined>> };

export type OptionEntry<Value> =
  | readonly [Value, ...Value[]]
  | Exemption
  | { readonly nested: OptionTable<Extract<Value, object>>; readonly or?: readonly Value[] };

export interface Exemption {
  readonly exempt: string;
}

/** The first members of a run, of which those `outside` the `core` may stay faulty. */
export type ClusterShape = Readonly<Record<'founders' | 'core' | 'outside', readonly string[]>>;

/** The options that the members of a cluster may have. */
export interface OptionSpace<T> {
  table(cluster: ClusterShape): OptionTable<T>;
  /** Returns sets of related values, which are drawn together. */
  together(cluster: ClusterShape): readonly Partial<T>[];
  /** Returns `next`, without the changes from `first` that a running cluster does not allow. */
  afterRestart(first: Partial<T>, next: Partial<T>): Partial<T>;
}

/** Returns `next`, with the named options as they are in `first`. */
export function keep<T>(first: T, next: T, ...names: (keyof T)[]): T {
  return { ...next, ...Object.fromEntries(names.map((name) => [name, first[name]])) };
}

export const CALLBACK: Exemption = { exempt: 'It is a callback that only observes.' };
export const SUPPLIED: Exemption = { exempt: 'The scenario supplies it.' };
export const REAL_IO: Exemption = { exempt: 'It configures sockets or files, which the simulator replaces.' };

/** The option `limits` of every node class. */
export const DRIVER_LIMITS: OptionTable<DriverLimits> = {
  flushBytes: [4_096, 65_536],
  applyEntries: [1, 16],
  applyBytes: [1_024, 65_536],
  commandBytes: [16_384, 65_536],
  outstanding: [16, 1_000],
  outstandingBytes: [65_536, 1 << 20],
  lagEntries: [16, 1_000],
  lagBytes: [65_536, 1 << 20],
  inboxFrames: [64, 1_000],
  inboxBytes: [65_536, 1 << 20],
  warnFlushMs: [50, 1_000],
  slowFlushMs: [250, 5_000],
  hungFlushMs: [5_000, 120_000],
  lastInputs: [1, 1_000],
};

/** The options that every node class passes to its driver. */
export const DRIVER_OPTIONS = {
  id: SUPPLIED,
  transport: SUPPLIED,
  storage: SUPPLIED,
  clock: SUPPLIED,
  log: CALLBACK,
  metrics: CALLBACK,
  trace: CALLBACK,
  signal: { exempt: 'It only aborts the start.' },
  limits: { nested: DRIVER_LIMITS },
} satisfies OptionTable<NodeOptions<ProtocolTypes>>;
