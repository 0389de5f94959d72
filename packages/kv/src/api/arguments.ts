/** Checks of arguments and options that many methods share. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import type { ReadOptions } from '../backend.ts';

const WITH_TTL = { suggestions: { ttl: 'ttlSeconds' } };
const WITH_LEASE = { suggestions: { ttl: 'lease', ttlSeconds: 'lease' } };

/** Rejects unknown option names. */
export function checkNames<T extends object>(caller: string, options: T, names: NoInfer<OptionNames<T>>): T {
  const policy = 'ttlSeconds' in names ? WITH_TTL : 'lease' in names ? WITH_LEASE : undefined;
  return resolveOptions(caller, options, names, policy);
}

/** Checks the names of all options, and returns the validated ones that the backend takes. */
export function callOptionsOf<T extends ReadOptions>(
  caller: string,
  options: T | undefined,
  names: NoInfer<OptionNames<T>>,
): ReadOptions | undefined {
  if (options === undefined) return undefined;
  const { timeoutMs, signal, stale } = checkNames(caller, options, names);
  if (timeoutMs !== undefined) shared.timeoutOf(timeoutMs);
  shared.checkSignal(signal);
  return { timeoutMs, signal, stale: flagOf('stale', stale) };
}

export function flagOf(name: string, value: boolean | undefined): boolean | undefined {
  if (value !== undefined && typeof value !== 'boolean') throw wrongType(name, 'a boolean', value);
  return value;
}

export function integerOf(name: string, value: number, min: number): number {
  if (typeof value !== 'number') throw wrongType(name, 'a number', value);
  if (!Number.isSafeInteger(value) || value < min) throw outOfRange(name, `an integer of at least ${min}`, value);
  return value;
}

export const positiveOf = (name: string, value: number | undefined): number | undefined =>
  value === undefined ? undefined : integerOf(name, value, 1);

export function leaseIdOf(lease: { readonly id: bigint } | bigint): bigint {
  const id = typeof lease === 'bigint' ? lease : lease?.id;
  if (typeof id !== 'bigint') throw wrongType('lease', 'the awaited result of kv.lease(), or a bigint ID', lease);
  if (BigInt.asIntN(64, id) !== id) throw outOfRange('lease', 'a signed 64-bit ID', id);
  return id;
}

export function checkFunction(name: string, value: unknown): void {
  if (typeof value !== 'function') throw wrongType(name, 'a function', value);
}
