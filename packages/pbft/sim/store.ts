/** The state machine of simulated clusters: a few registers, wrapped in the reply cache. */
import type { SynchronousMachine } from '@dsys/core/sessions';
import type { Machine } from '@dsys/sim';
import { clientMachine } from '../src/reply-cache/client-machine.js';

/** Keys `0..KEYS − 1`. */
export const KEYS = 48;

/** Values are `1..255`, and 0 means empty. Reads are ordered like writes. */
export type Command =
  | { readonly f: 'read'; readonly key: number }
  | { readonly f: 'write'; readonly key: number; readonly value: number }
  | { readonly f: 'cas'; readonly key: number; readonly from: number; readonly to: number };

const CODE = { read: 0, write: 1, cas: 2 } as const;

/** Encodes a command as an operation. */
export function bytesOf(command: Command): Uint8Array {
  const { f, key } = command;
  if (f === 'read') return Uint8Array.of(CODE.read, key);
  if (f === 'write') return Uint8Array.of(CODE.write, key, command.value);
  return Uint8Array.of(CODE.cas, key, command.from, command.to);
}

/** An empty store. */
export const store = (): Machine => clientMachine(registers(new Uint8Array(KEYS)));

function registers(begin: Uint8Array): SynchronousMachine {
  let values = begin;
  return {
    apply: (entries) => entries.map(({ bytes }) => applyOne(values, bytes)),
    snapshot: () => values.slice(),
    restore: (bytes) => {
      values = bytes.slice();
    },
    clone: () => registers(values.slice()),
    fingerprint: () => values.join(),
  };
}

/** A read returns the value, a write returns nothing, and a compare-and-set returns whether it succeeded. */
function applyOne(values: Uint8Array, [code, key = 0, first = 0, second = 0]: Uint8Array): Uint8Array {
  if (code === CODE.read) return Uint8Array.of(values[key]!);
  if (code === CODE.cas) {
    const isEqual = values[key] === first;
    if (isEqual) values[key] = second;
    return Uint8Array.of(isEqual ? 1 : 0);
  }
  values[key] = first;
  return new Uint8Array(0);
}
