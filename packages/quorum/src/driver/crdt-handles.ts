/** Counters, sets and maps as a client sees them. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkText } from '../check-text.js';
import { MAX_KEY_BYTES } from '../codec/limits.js';
import { amountEntry, countIn, elementsIn, fieldEntry, fieldName, fieldsIn, putting, removing } from '../crdt.js';
import type { QuorumAnswer } from '../types.js';
import type { GetOptions, GetResult, PutOptions, PutResult } from './requests.js';

/** How a part of a value is changed: as `PutOptions` say. */
export type ChangeOptions = Pick<PutOptions, 'w' | 'sloppyQuorum' | 'standIns' | 'signal'>;
/** How a value is read: as `GetOptions` say. */
export type ReadOptions = GetOptions;
/** The answer to a read, with what was found. */
export type ReadResult<What> = ({ readonly outcome: 'found' } & What) | Exclude<GetResult, { outcome: 'found' }>;

/** A number that any node adds to. Clients that need it exact must not repeat an addition that was `unknown`. */
export interface QuorumCounter {
  /** Adds an integer, up to 2^40 either way. Default 1. */
  add(amount?: number, options?: ChangeOptions): Promise<PutResult>;
  /** Reads the sum of all additions that are known to the replicas asked. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly count: number }>>;
}

/** Up to 256 elements. One that is added while another client removes it stays. */
export interface QuorumSet {
  /** Adds an element. It is compared by its bytes. */
  add(element: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Takes an element out, as far as the replicas asked know of it. */
  remove(element: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Reads all elements, each once. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly elements: readonly Uint8Array[] }>>;
}

/** Up to 256 fields. Where two clients write one field at once, the later time counts. A removal never wins over a write that it has not seen. */
export interface QuorumMap {
  /** Writes a field, with the time of this node or client. */
  set(name: string, value: Uint8Array, options?: ChangeOptions): Promise<PutResult>;
  /** Takes a field out, as far as the replicas asked know of it. */
  remove(name: string, options?: ChangeOptions): Promise<PutResult>;
  /** Reads all fields, by name. */
  read(options?: ReadOptions): Promise<ReadResult<{ readonly fields: ReadonlyMap<string, Uint8Array> }>>;
}

/** The core's answer to a read. */
export type Found = Extract<QuorumAnswer, { outcome: 'found' }> | Exclude<GetResult, { outcome: 'found' }>;

/** A value of a node, by its parts. */
export interface Parts {
  read(options?: GetOptions): Promise<Found>;
  change(change: Uint8Array, options?: PutOptions): Promise<PutResult>;
  wallNow(): number;
}

/** Sums of all replicas stay exact. */
const MOST_ADDED = 2 ** 40;

export const counterOf = (parts: Parts): QuorumCounter => ({
  async add(amount = 1, options) {
    if (typeof amount !== 'number') throw wrongType('amount', 'a number', amount);
    if (!Number.isInteger(amount) || Math.abs(amount) > MOST_ADDED)
      throw outOfRange('amount', 'an integer, up to 2^40 either way', amount);
    return parts.change(putting(amountEntry(amount)), only(options));
  },
  read: (options) => readAs(parts, options, (entries) => ({ count: countIn(entries) })),
});

export const setOf = (parts: Parts): QuorumSet => ({
  add: async (element, options) => parts.change(putting(checkBytes('element', element)), only(options)),
  remove: async (element, options) => parts.change(removing(checkBytes('element', element)), only(options)),
  read: (options) =>
    readAs(parts, options, (entries) => ({ elements: elementsIn(entries).map((each) => new Uint8Array(each)) })),
});

export const mapOf = (parts: Parts): QuorumMap => ({
  async set(name, value, options) {
    checkText('name', name, MAX_KEY_BYTES);
    const entry = fieldEntry({ name, timeMs: Math.max(0, parts.wallNow()), value: checkBytes('value', value) });
    return parts.change(putting(entry), only(options));
  },
  async remove(name, options) {
    checkText('name', name, MAX_KEY_BYTES);
    return parts.change(removing(fieldName(name)), only(options));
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

/** A change has neither a context nor a time of its own. */
function only(options: ChangeOptions = {}): PutOptions {
  resolveOptions('CRDT update', options, CHANGE_OPTION_NAMES);
  // Both spellings are passed on, so that a validation error reports the one that the caller wrote.
  const { w, sloppyQuorum, standIns, signal } = options;
  return {
    ...(w !== undefined && { w }),
    ...(sloppyQuorum !== undefined && { sloppyQuorum }),
    ...(standIns !== undefined && { standIns }),
    ...(signal && { signal }),
  };
}

const CHANGE_OPTION_NAMES: OptionNames<ChangeOptions> = {
  w: true,
  sloppyQuorum: true,
  standIns: 'sloppyQuorum',
  signal: true,
};

function checkBytes(option: string, bytes: Uint8Array): Uint8Array {
  if (!(bytes instanceof Uint8Array)) throw wrongType(option, 'a Uint8Array', bytes);
  return bytes;
}
