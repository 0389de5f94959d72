import { outOfRange, wrongType } from '@dsys/codec';
import { redacted } from './secrets.ts';
import type { NodeId } from './transport.ts';

/** Maximum length of a node ID, in UTF-8 bytes. */
export const MAX_ID_BYTES = 255;

/**
 * Validates a node ID. `option` is the name used in the error message.
 *
 * @throws RangeError if the ID is empty, longer than 255 bytes, or contains a lone surrogate.
 */
export function checkNodeId(option: string, id: NodeId): void {
  if (typeof id !== 'string') throw wrongType(option, 'a string', id);
  if (!isNodeId(id)) throw outOfRange(option, `1 to ${MAX_ID_BYTES} bytes of UTF-8`, id);
}

/** Throws unless `peers` is a Map. Passing a plain object is a common mistake. */
export function checkPeers(peers: ReadonlyMap<NodeId, string>): void {
  if (typeof peers?.keys !== 'function') throw wrongType('peers', 'a Map from node IDs to addresses', redacted(peers));
}

function isNodeId(id: string): boolean {
  if (id.length === 0 || id.length > MAX_ID_BYTES) return false;
  let bytes = 0;
  for (const character of id) {
    const point = character.codePointAt(0)!;
    if (point >= 0xd800 && point <= 0xdfff) return false; // This is a lone surrogate, because a valid pair yields a code point above 0xffff.
    bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x1_0000 ? 3 : 4;
  }
  return bytes <= MAX_ID_BYTES;
}
