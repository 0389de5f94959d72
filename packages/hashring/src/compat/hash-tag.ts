import { isUint8Array } from '@dsys/codec';
import type { Key } from '../ring/dialect.ts';

/**
 * Returns a key's hash tag: the text between two delimiters. Keys with the same tag are assigned to the same node.
 *
 *     {user:42}:name    {user:42}:mail     both hash "user:42"
 *     a{}b              an empty tag is ignored: the whole key
 *     a{b               no closing delimiter: the whole key
 *     a{{b}}            from the first opening delimiter to the next closing one: "{b"
 *
 * Redis Cluster and twemproxy follow the same rule; twemproxy has configurable delimiters, which may be equal (`$$`).
 */
export function taggedPart(key: Key, open: string, close: string): Key {
  if (typeof key === 'string') {
    const start = key.indexOf(open) + 1;
    const end = start === 0 ? -1 : key.indexOf(close, start);
    return end > start ? key.slice(start, end) : key;
  }

  if (isUint8Array(key)) {
    const start = key.indexOf(open.charCodeAt(0)) + 1;
    const end = start === 0 ? -1 : key.indexOf(close.charCodeAt(0), start);
    return end > start ? key.subarray(start, end) : key;
  }
  return key;
}
