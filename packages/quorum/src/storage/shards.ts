/** Keys are split into shards by hash, so that a scan can pause and later resume from a shard number. */

/** Number of shards. Key listings use shard numbers on the wire, so this and `shardOf` are part of the format. */
export const SHARDS = 1_024;

/** Returns a signed 32-bit hash of a key. Its high bits are the best mixed. */
export function hashOf(key: string): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = Math.imul((hash >>> 15) ^ hash ^ key.charCodeAt(i), 0x9e3779b1);
  return hash;
}

/** Returns the shard of a key. */
export const shardOf = (key: string): number => hashOf(key) >>> 22;
