/** Keys and values are any bytes, which other people wrote. No control character in them reaches a terminal. */
import type { Entry } from '@dsys/kv';
import type { Context } from '../../shared/context.ts';
import { keyJson, showKey } from '../../shared/key.ts';

export const showBytes = (bytes: Uint8Array): string => showKey(bytes, Number.POSITIVE_INFINITY);

/** Writes a document of a `kind`. */
export const writeDocument = (context: Context, kind: string, fields: object): Promise<void> =>
  context.writeJson({ kind: `dsys-kv-${kind}`, version: 1, ...fields });

/** 64-bit IDs are hexadecimal, as in etcdctl. */
export const hexOf = (id: bigint): string => BigInt.asUintN(64, id).toString(16);

export function entryJson({ keyBytes, value, createRevision, modRevision, version, lease }: Entry): object {
  const { key: text, keyHex: valueHex } = keyJson(value);
  return {
    ...keyJson(keyBytes),
    value: text,
    valueHex,
    createRevision,
    modRevision,
    keyVersion: version,
    lease: lease === 0n ? null : hexOf(lease),
  };
}
