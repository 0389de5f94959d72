/**
 * A persistent map for monitor state: `with` returns a new map. Keys of the same generation share a bucket, and only
 * changed buckets are copied:
 *
 *     12.0  12.1  12.3  │  13.0  13.2  │  14.1
 */
export class ByKey<T> {
  private readonly parts: ReadonlyMap<string, ReadonlyMap<string, T>>;

  constructor(parts: ReadonlyMap<string, ReadonlyMap<string, T>> = new Map()) {
    this.parts = parts;
  }

  get(key: string): T | undefined {
    return this.parts.get(partOf(key))?.get(key);
  }

  with(changes: ReadonlyMap<string, T>): ByKey<T> {
    if (changes.size === 0) return this;
    const parts = new Map(this.parts);
    const copied = new Map<string, Map<string, T>>();
    for (const [key, value] of changes) {
      const name = partOf(key);
      let part = copied.get(name);
      if (part === undefined) {
        part = new Map(parts.get(name));
        copied.set(name, part);
        parts.set(name, part);
      }
      part.set(key, value);
    }
    return new ByKey(parts);
  }

  *[Symbol.iterator](): Generator<readonly [string, T]> {
    for (const part of this.parts.values()) yield* part;
  }
}

const partOf = (key: string): string => key.slice(0, Math.max(0, key.indexOf('.')));
