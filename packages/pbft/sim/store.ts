/** The state machine of simulated clusters: a few registers, wrapped in the reply cache. */
import type { SynchronousMachine } from '@dsys/core/sessions';
import type { Machine } from '@dsys/sim';
import { clientMachine } from './client-machine.ts';

/** Keys `0..KEYS − 1`. */
export const KEYS = 16;

/** Values are `1..255`, and 0 means empty. Reads are ordered like writes. */
type Command =
  | { readonly f: 'read'; readonly key: number }
  | { readonly f: 'write'; readonly key: number; readonly value: number }
  | { readonly f: 'cas'; readonly key: number; readonly from: number; readonly to: number };

const CODE = { read: 0, write: 1, cas: 2 } as const;

/** A command with its identity: the number of the simulated client, and the client's count of operations. */
export type Identified = Command & { readonly client: number; readonly timestamp: number };

/** Encodes an operation: `code │ key │ value or from │ to │ client, 2 bytes │ count, 2 bytes`. */
export function operationOf(op: Identified): Uint8Array {
  const { f, key, client, timestamp } = op;
  const values = f === 'read' ? [0, 0] : f === 'write' ? [op.value, 0] : [op.from, op.to];
  return Uint8Array.of(CODE[f], key, ...values, client >> 8, client, timestamp >> 8, timestamp);
}

/** An operation without effect or identity. */
export const FILLER: Uint8Array = new Uint8Array(0);

/** The second byte of the result of an operation whose identity was executed before. */
export const EXECUTED_TWICE = 1;

/** An empty store. */
export const store = (): Machine => clientMachine(registers(new Uint8Array(KEYS), new Set()));

/** The state is the registers and the identities of all executed operations. */
function registers(initialValues: Uint8Array, initialIds: Set<number>): SynchronousMachine {
  let values = initialValues;
  let ids = initialIds;
  return {
    apply: (entries) =>
      entries.map(({ bytes }) => {
        if (bytes.length === FILLER.length) return FILLER;
        const id = idAt(bytes, 4);
        const isRepeat = ids.has(id);
        ids.add(id);
        return Uint8Array.of(applyOne(values, bytes), isRepeat ? EXECUTED_TWICE : 0);
      }),
    snapshot() {
      const bytes = new Uint8Array(KEYS + 4 * ids.size);
      bytes.set(values);
      const view = new DataView(bytes.buffer, KEYS);
      for (const [i, id] of [...ids].entries()) view.setInt32(4 * i, id);
      return bytes;
    },
    restore(bytes) {
      values = bytes.slice(0, KEYS);
      ids = new Set();
      for (let at = KEYS; at < bytes.length; at += 4) ids.add(idAt(bytes, at));
    },
    clone: () => registers(values.slice(), new Set(ids)),
    fingerprint: () => `${values.join()} ${[...ids].join()}`,
  };
}

const idAt = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;

/** A read returns the value, a write returns 0, and a compare-and-set returns whether it succeeded. */
function applyOne(values: Uint8Array, [code, key = 0, first = 0, second = 0]: Uint8Array): number {
  if (code === CODE.read) return values[key]!;
  if (code === CODE.cas) {
    const isEqual = values[key] === first;
    if (isEqual) values[key] = second;
    return isEqual ? 1 : 0;
  }
  values[key] = first;
  return 0;
}
