/** Client handles for the CRDTs: counters, sets and maps. */
import { isUint8Array, type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { MAX_KEY_BYTES } from '../codec/limits.ts';
import { checkText } from '../configuration/check-text.ts';
import { checkOptions } from '../configuration/option-names.ts';
import {
  amountEntry,
  countIn,
  elementsIn,
  encodePut,
  encodeRemove,
  fieldEntry,
  fieldName,
  fieldsIn,
} from '../records/crdt.ts';
import type { QuorumAnswer } from '../types.ts';
import type { GetOptions, GetResult, PutOptions, PutResult } from './requests.ts';

/** Options of a CRDT update. See {@link PutOptions}. */
export type ChangeOptions = Pick<PutOptions, 'w' | 'sloppyQuorum' | 'signal'>;
/** Options of a CRDT read. See {@link GetOptions}. */
export type ReadOptions = GetOptions;
/** Result of a CRDT read. On success it includes the fields of `What`. */
export type ReadResult<What> = ({ readonly outcome: 'found' } & What) | Exclude<GetResult, { outcome: 'found' }>;

/** A CRDT counter that any node can update. Retrying an `add` whose outcome was `unknown` can count it twice. */
export interface QuorumCounter {
  /** Adds an integer between -2^40 and 2^40. The default amount is 1. */
  add(amount?: number, options?: ChangeOptions): Promise<PutResult>;
  /** Returns the sum of all updates known to the replicas that responded. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly count: number }>>;
}

/** An add-wins CRDT set of up to 256 elements. An element survives a concurrent removal. */
export interface QuorumSet {
  /** Adds an element. Elements are compared by their bytes. */
  add(element: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Removes an element. An addition that the contacted replicas have not seen is unaffected. */
  remove(element: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Returns all elements, without duplicates. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly elements: readonly Uint8Array[] }>>;
}

/**
 * An add-wins CRDT map of up to 256 fields. Concurrent writes to one field are resolved by last-write-wins. A field
 * survives a concurrent removal.
 */
export interface QuorumMap {
  /** Sets a field. The timestamp comes from the clock of the calling node or client. */
  set(name: string, value: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Removes a field. A write that the contacted replicas have not seen is unaffected. */
  remove(name: string, options?: ChangeOptions): Promise<PutResult>;
  /** Returns all fields, keyed by name. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly fields: ReadonlyMap<string, Uint8Array> }>>;
}

/** The core's result for a read. */
export type Found = Extract<QuorumAnswer, { outcome: 'found' }> | Exclude<GetResult, { outcome: 'found' }>;

/** Low-level access to one CRDT key. The node and the remote client both implement it. */
export interface Parts {
  read(options?: GetOptions): Promise<Found>;
  change(change: Uint8Array, options?: PutOptions): Promise<PutResult>;
  wallNow(): number;
}

/** Bounds one increment, so that the sum over all replicas remains a safe integer. */
const MAX_INCREMENT = 2 ** 40;

/** Creates a counter handle. */
export const counterOf = (parts: Parts): QuorumCounter => ({
  async add(amount = 1, options) {
    if (typeof amount !== 'number') throw wrongType('amount', 'a number', amount);
    if (!Number.isInteger(amount) || Math.abs(amount) > MAX_INCREMENT) {
      throw outOfRange('amount', 'an integer between -2^40 and 2^40', amount);
    }
    return parts.change(encodePut(amountEntry(amount)), checkChangeOptions(options));
  },
  read: (options) => readAs(parts, options, (entries) => ({ count: countIn(entries) })),
});

/** Creates a set handle. */
export const setOf = (parts: Parts): QuorumSet => ({
  add: async (element, options) => parts.change(encodePut(checkBytes('element', element)), checkChangeOptions(options)),
  remove: async (element, options) =>
    parts.change(encodeRemove(checkBytes('element', element)), checkChangeOptions(options)),
  read: (options) =>
    readAs(parts, options, (entries) => ({ elements: elementsIn(entries).map((each) => new Uint8Array(each)) })),
});

/** Creates a map handle. */
export const mapOf = (parts: Parts): QuorumMap => ({
  async set(name, value, options) {
    checkText('name', name, MAX_KEY_BYTES);
    const entry = fieldEntry({ name, timeMs: Math.max(0, parts.wallNow()), value: checkBytes('value', value) });
    return parts.change(encodePut(entry), checkChangeOptions(options));
  },
  async remove(name, options) {
    checkText('name', name, MAX_KEY_BYTES);
    return parts.change(encodeRemove(fieldName(name)), checkChangeOptions(options));
  },
  read: (options) =>
    readAs(parts, options, (entries) => ({
      fields: new Map(Array.from(fieldsIn(entries), ([name, value]) => [name, new Uint8Array(value)])),
    })),
});

async function readAs<What>(
  parts: Parts,
  options: ReadOptions | undefined,
  found: (entries: readonly Uint8Array[]) => What,
): Promise<ReadResult<What>> {
  const answer = await parts.read(options);
  return answer.outcome === 'found' ? { outcome: 'found', ...found(answer.values) } : answer;
}

const CHANGE_OPTION_NAMES: OptionNames<ChangeOptions> = { w: true, sloppyQuorum: true, signal: true };

/** Rejects the other options of a write, because a CRDT update has no context or timestamp. */
const checkChangeOptions = (options: ChangeOptions = {}): ChangeOptions =>
  checkOptions('CRDT update', options, CHANGE_OPTION_NAMES);

function checkBytes(option: string, bytes: Uint8Array): Uint8Array {
  if (!isUint8Array(bytes)) throw wrongType(option, 'a Uint8Array', bytes);
  return bytes;
}
