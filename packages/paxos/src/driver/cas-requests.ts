/** The results of a `CasRegister`'s requests, and the validation of their arguments. */
import { BrandedError, ByteWriter, isUint8Array, outOfRange, writeString, wrongType } from '@dsys/codec';
import type { Busy } from '@dsys/core/driver';
import { MAX_KEY_BYTES } from '../cas/codec/limits.ts';
import type { CasChangeAnswer } from '../cas/types.ts';

/** Result of a membership change. After `unknown`, it is safe to repeat the call with the same target. */
export type CasChangeResult = CasChangeAnswer | { readonly outcome: 'unknown' } | Busy;

/**
 * Result of a register request. Unless the outcome is `applied` or `unknown`, the request did not change the register
 * and never will.
 */
export type CasResult =
  /** The request succeeded. `value` is the resulting value, or `null` if the register is empty. */
  | { readonly outcome: 'applied'; readonly value: Uint8Array | null }
  /** The condition did not hold. `value` is the current value. */
  | { readonly outcome: 'refused'; readonly value: Uint8Array | null }
  /**
   * The change may have been applied, or may still be: the node stopped, `signal` aborted, or too few acceptors
   * responded in phase 2.
   */
  | { readonly outcome: 'unknown' }
  /** No majority responded within `requestTimeoutMs`, or this node is not a member. */
  | { readonly outcome: 'unavailable' }
  /** Too many requests are pending. Retry later, or await `waitForCapacity()`. */
  | Busy
  /** A new key would exceed `maxKeys` or `maxTombstones`. */
  | { readonly outcome: 'too-many-keys' };

/** One node's part of a backup, or the reason why it is unavailable. */
export type RegisterBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** The votes that were on this node's disk at the time of the call. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** A membership change is in progress. Retry after it completes. */
  | { readonly outcome: 'change-under-way' }
  /** This node is not a voter or has stopped. Use another node. */
  | { readonly outcome: 'unavailable' };

/** A change function threw or returned an invalid value. The register is unchanged. */
export class ChangeFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos ChangeFailed';
  override readonly name: string = 'ChangeFailed';
  /**
   * The change function did not produce a valid value. Fix the problem that the message names, and check that the
   * function handles an empty register.
   */
  readonly code = 'change-failed';
}

export const valueFault = (name: string, value: Uint8Array, valueBytes: number): Error =>
  isUint8Array(value)
    ? outOfRange(name, `at most ${valueBytes} bytes`, value.length)
    : wrongType(name, 'a Uint8Array', value);

export function checkKey(key: string): void {
  if (typeof key !== 'string') throw wrongType('key', 'a string', key);
  const expected = `1 to ${MAX_KEY_BYTES} bytes of UTF-8`;
  if (key === '' || key.length > MAX_KEY_BYTES) throw outOfRange('key', expected, key);
  // Fast path: a key this short always fits, and it cannot contain a lone surrogate.
  if (key.length * 3 <= MAX_KEY_BYTES && !/[\ud800-\udfff]/.test(key)) return;
  try {
    writeString(new ByteWriter(), key, MAX_KEY_BYTES);
  } catch {
    throw outOfRange('key', expected, key);
  }
}
