/** Searching this many keys one by one is faster than creating a `Map`, and than hashing an object for the first time. */
const MAX_LISTED_ENTRIES = 8;

/** A map from objects that is cheap while it is small. Most commands touch only a few objects. */
export class SmallMap {
  private last: Link | null = null;
  private size = 0;
  private map: Map<unknown, unknown> | null = null;

  get(key: unknown): unknown {
    if (this.map !== null) return this.map.get(key);
    for (let link = this.last; link !== null; link = link.previous) if (link.key === key) return link.value;
    return undefined;
  }

  /** The key must be new. */
  set(key: unknown, value: unknown): void {
    if (this.map !== null) {
      this.map.set(key, value);
      return;
    }

    this.last = { key, value, previous: this.last };
    if (++this.size <= MAX_LISTED_ENTRIES) return;

    this.map = new Map();
    for (let link: Link | null = this.last; link !== null; link = link.previous) this.map.set(link.key, link.value);
  }
}

interface Link {
  readonly key: unknown;
  readonly value: unknown;
  readonly previous: Link | null;
}
