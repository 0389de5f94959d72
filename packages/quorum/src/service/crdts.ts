/** Typed counters, sets and maps on top of the node's byte-valued ones. */
import * as shared from '@dsys/core/service/internal';
import type { PutResult } from '../driver/requests.ts';
import { isSameValue } from '../records/record.ts';
import { Call } from './call.ts';
import { ContentIds } from './content-ids.ts';
import type { Member } from './member.ts';
import type { StoreCounter, StoreMap, StoreReadOptions, StoreSet, StoreWriteOptions } from './types.ts';

export const READ_NAMES: readonly string[] = ['r'];
export const WRITE_NAMES: readonly string[] = ['w', 'sloppyQuorum'];

/** Selects the options of the node's read. */
export const readOptions = (
  { r }: { readonly r?: number | undefined },
  signal: AbortSignal,
): { r?: number; signal: AbortSignal } => ({ signal, ...(r !== undefined && { r }) });

/** Selects the options of the node's write. */
export const writeOptions = (
  { w, sloppyQuorum }: StoreWriteOptions,
  signal: AbortSignal,
): Omit<StoreWriteOptions, 'timeoutMs'> => ({
  signal,
  ...(w !== undefined && { w }),
  ...(sloppyQuorum !== undefined && { sloppyQuorum }),
});

/** Runs the read that a write needs. It uses `w` as its `r`, so an error about `r` must name the caller's option. */
export const readBeforeWrite = <T>(
  { w, sloppyQuorum }: StoreWriteOptions,
  read: (r: number | undefined) => Promise<T>,
): Promise<T> =>
  read(sloppyQuorum ? 1 : w).catch((error: Error & { readonly option?: unknown }) => {
    if (error.option !== 'r') throw error;
    throw Object.assign(error, { option: 'w', message: error.message.replace(/^r/, 'w') });
  });

/** Returns a function that runs one update of a CRDT. `prepare` serializes its argument before the call waits. */
const updaterOf =
  (member: Member, key: string) =>
  async (
    method: string,
    options: StoreWriteOptions,
    prepare: (call: Call) => (options: StoreWriteOptions) => Promise<PutResult>,
  ): Promise<void> => {
    const call = new Call(member, method, key, options, WRITE_NAMES);
    const request = prepare(call);
    await call.runQueued('write', (signal) => request(writeOptions(options, signal)));
  };

export function counterOf(member: Member, key: string): StoreCounter {
  const counter = member.node.getCounter(key);
  const update = updaterOf(member, key);
  return {
    add: (amount, options = {}) => update('counter.add', options, () => (write) => counter.add(amount, write)),
    async get(options: StoreReadOptions = {}) {
      const call = new Call(member, 'counter.get', key, options, READ_NAMES);
      return (await call.runQueued('read', (signal) => counter.read(readOptions(options, signal)))).count;
    },
  };
}

export function setOf<T>(member: Member, key: string): StoreSet<T> {
  const set = member.node.getSet(key);
  const update = updaterOf(member, key);

  /** Returns the stored elements that have the same contents as `given`, but other bytes. */
  async function otherEncodings(call: Call, given: Uint8Array, options: StoreWriteOptions): Promise<Uint8Array[]> {
    const { elements } = await readBeforeWrite(options, (r) =>
      call.run('read', (signal) => set.read(readOptions({ r }, signal))),
    );
    const ids = new ContentIds();
    const id = storedIdOf(ids, given);
    return elements.filter((bytes) => id !== null && !isSameValue(bytes, given) && storedIdOf(ids, bytes) === id);
  }

  return {
    add: (element, options = {}) =>
      update('set.add', options, (call) => set.add.bind(set, call.encode(element, 'element'))),
    async remove(element, options = {}) {
      const call = new Call(member, 'set.remove', key, options, WRITE_NAMES);
      const given = call.encode(element, 'element');
      const copied = { ...options };
      await call.enqueue(async () => {
        // A primitive has only one encoding, so it needs no read.
        const others = typeof element === 'object' && element !== null ? await otherEncodings(call, given, copied) : [];
        for (const bytes of [given, ...others]) {
          await call.run('write', (signal) => set.remove(bytes, writeOptions(copied, signal)));
        }
      });
    },
    async get(options = {}) {
      const call = new Call(member, 'set.get', key, options, READ_NAMES);
      const { elements } = await call.runQueued('read', (signal) => set.read(readOptions(options, signal)));
      return distinct(elements.map((bytes) => call.decode<T>(bytes)));
    },
  };
}

/** Returns null for an element that was written as raw bytes through the node. */
function storedIdOf(ids: ContentIds, bytes: Uint8Array): number | null {
  try {
    return ids.idOf(shared.decodeValue(bytes));
  } catch {
    return null;
  }
}

function distinct<T>(elements: readonly T[]): T[] {
  const ids = new ContentIds();
  return [...new Map(elements.map((element) => [ids.idOf(element) ?? element, element])).values()];
}

export function mapOf<Fields>(member: Member, key: string): StoreMap<Fields> {
  const map = member.node.getMap(key);
  const update = updaterOf(member, key);
  return {
    set: (name, value, options = {}) =>
      update('map.set', options, (call) => map.set.bind(map, name, call.encode(value, 'value'))),
    remove: (name, options = {}) => update('map.remove', options, () => (write) => map.remove(name, write)),
    async get(options = {}) {
      const call = new Call(member, 'map.get', key, options, READ_NAMES);
      const { fields } = await call.runQueued('read', (signal) => map.read(readOptions(options, signal)));
      return Object.fromEntries(Array.from(fields, ([name, bytes]) => [name, call.decode(bytes)])) as Partial<Fields>;
    },
  };
}
