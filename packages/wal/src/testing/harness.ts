import { BrandedError, spacedHex } from '@dsys/codec';
import type { Storage } from '../storage.ts';

/**
 * One disk with one log, for one conformance test. Omit the optional methods that your storage cannot support; the
 * tests that need them are skipped.
 */
export interface StorageHarness {
  /** Opens the log. It is never called twice without a `crash` or `close` in between. */
  open(): Promise<Storage>;
  /** Simulates a power failure of the open storage. Any prefix of the unacknowledged records may survive. */
  crash?(): Promise<void>;
  /** Corrupts a durable record. Called after the log has been closed cleanly. */
  damage?(position: number): Promise<void>;
  /** Makes the next flush fail with an I/O error. */
  failNextFlush?(): Promise<void>;
  /** Returns the number of flush attempts since `failNextFlush`, so that the suite can detect a retry. */
  flushesTried?(): number;
  /** Fills the disk, or frees it again. */
  setFull?(full: boolean): Promise<void>;
  /** Makes the disk hang after this many more flushes (0 by default). Later flushes never complete. */
  hang?(afterFlushes?: number): Promise<void>;
  /** Corrupts a finished snapshot. Called while the log is open. */
  damageSnapshot?(name: string): Promise<void>;
  /** Cleans up. Called after each test, even if it failed. */
  dispose?(): Promise<void>;
}

/** The optional methods of a harness. */
export type HarnessAbility = 'crash' | 'damage' | 'failNextFlush' | 'setFull' | 'hang' | 'damageSnapshot';

/** Thrown when a storage violates the `Storage` contract. */
export class ConformanceError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/wal ConformanceError';
  override readonly name = 'ConformanceError';
  /**
   * The implementation failed a conformance test. Fix the behaviour that the message describes, and run that test
   * again.
   */
  readonly code = 'not-conformant';
}

/** Fails the test with the given guarantee unless `condition` is true. */
export function holds(condition: boolean, guarantee: string): asserts condition {
  if (!condition) throw new ConformanceError(`the storage violates the guarantee: ${guarantee}`);
}

/** Returns deterministic test bytes derived from `number`. */
export function record(number: number, byteCount = 16): Uint8Array {
  return Uint8Array.from({ length: byteCount }, (_, i) => (number * 31 + i * 7) & 0xff);
}

/** Like `record`, but returns a `Buffer` if the runtime has that class, because its `slice` method does not copy. */
export function reusableRecord(number: number, byteCount: number): Uint8Array {
  const runtime = globalThis as { Buffer?: { from(bytes: Uint8Array): Uint8Array } };
  const bytes = record(number, byteCount);
  return runtime.Buffer?.from(bytes) ?? bytes;
}

/** Returns whether `bytes` equals the start of `whole`. */
export function isPrefix(bytes: ArrayLike<number>, whole: Uint8Array): boolean {
  for (let i = 0; i < bytes.length; i++) if (bytes[i] !== whole[i]) return false;
  return true;
}

export const isEqual = (bytes: ArrayLike<number>, expected: Uint8Array): boolean =>
  bytes.length === expected.length && isPrefix(bytes, expected);

/** Returns all records that `load` yields, as `position: bytes` in hexadecimal. */
export async function loaded(storage: Storage): Promise<string[]> {
  const found: string[] = [];
  for await (const { position, bytes } of storage.load()) found.push(shown(position, bytes));
  return found;
}

/** How `loaded` shows a record. */
export function shown(position: number, bytes: Uint8Array): string {
  return `${position}: ${spacedHex(bytes)}`;
}

/** Returns the `code` of the error that a promise rejects with, or its name; `null` when the promise resolves. */
export async function rejection(guarantee: Promise<unknown>): Promise<string | null> {
  try {
    await guarantee;
    return null;
  } catch (error) {
    const { code, name } = error as { code?: unknown; name?: unknown };
    return String(code ?? name);
  }
}
