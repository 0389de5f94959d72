/**
 * Returns `count` distinct 64-bit trial keys. The upper half identifies the set and the lower half counts up from
 * `from`. The sketch hashes the keys, so no random generator is needed, and each set is a separate stream.
 */
export function countedKeys(set: number, from: number, count: number): BigUint64Array<ArrayBuffer> {
  const column = new BigUint64Array(count);
  const halves = new Uint32Array(column.buffer);
  for (let i = 0; i < count; i++) {
    halves[2 * i] = from + i;
    halves[2 * i + 1] = set;
  }
  return column;
}
