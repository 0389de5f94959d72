/**
 * The keys of the recipes. All keys of a recipe are directly under `name/`, except for the copy of a job's claim.
 *
 * A contender for a lock or an election is the key `name/` + its lease ID in hexadecimal, attached to that lease, and
 * the lowest create revision wins. This is the layout of etcd's `Mutex` and `Election`
 * (https://github.com/etcd-io/etcd/tree/main/client/v3/concurrency), which `etcdctl lock` and `etcdctl elect` use.
 *
 * etcd counts every key under the prefix as a contender, so its lock `a` also waits for `a/b`, and forever for a plain
 * key `a/x`. Only keys of the exact form count here. Both sides still see all contenders for the same name.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { type Bytes, keyOf, textOf } from '../api/bytes.ts';
import { compareBytes, prefixRange } from '../keys.ts';
import type { KeyRange, KeyValue } from '../model.ts';

/** The keys of a job. A leading dot keeps a key apart from those that applications have put under the same name. */
export const LAST_TICK = 'last-tick';
export const LAST_RUN = '.last-run';
export const SCHEDULE = '.schedule';
/** The prefix of the copies of all jobs' claims, outside any namespace. It is followed by the job's full name. */
export const CLAIM_COPIES = '.dsys/claims/';

/** The keys of a semaphore. `SLOT` is followed by the slot's number. */
export const LIMIT = '.limit';
export const SLOT = '.slot-';

export const slotOf = (child: string): number | null =>
  /^\.slot-\d+$/.test(child) ? Number(child.slice(SLOT.length)) : null;

export function checkPrefix(prefix: string): string {
  if (typeof prefix !== 'string') throw wrongType('prefix', "a string such as 'config/'", prefix);
  return prefix;
}

export function checkName(argument: string, name: string): string {
  if (typeof name !== 'string') throw wrongType(argument, 'a string', name);
  keyOf(argument, name);
  return name;
}

export function checkId(id: string): string {
  if (checkName('id', id).includes('/')) throw outOfRange('id', 'a string without "/"', id);
  return id;
}

/** A name from etcd's Lock and Election services can be any bytes. */
export function keyUnder(name: Bytes, child: string): Uint8Array {
  if (typeof name === 'string') return keyOf('name', `${name}/${child}`);
  const suffix = keyUnder('', child);
  const key = new Uint8Array(name.length + suffix.length);
  key.set(name);
  key.set(suffix, name.length);
  return key;
}

export const rangeUnder = (name: Bytes): KeyRange => prefixRange(keyUnder(name, ''));

export const contenderKey = (name: Bytes, lease: bigint): Uint8Array => keyUnder(name, lease.toString(16));

export const isContender = (name: Bytes, { key, lease }: KeyValue): boolean =>
  lease !== 0n && compareBytes(key, contenderKey(name, lease)) === 0;

/** Whether a key belongs to a lock, a job or a semaphore of any name. */
export function isRecipeKey({ key, lease }: KeyValue): boolean {
  const child = textOf(key).split('/').at(-1)!;
  if (lease === 0n) return [LAST_TICK, LAST_RUN, SCHEDULE, LIMIT].includes(child);
  return child === lease.toString(16) || slotOf(child) !== null;
}
