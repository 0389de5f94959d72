/**
 * A two-generation cache of values for signed payloads. A lookup compares the payload itself, which is ten times faster
 * than hashing it.
 *
 * The old generation is dropped at a stable checkpoint, or when the young one is full. A value thus lasts for at least
 * the slots between two checkpoints, which covers the votes that a view change repeats, and memory follows the load.
 */
export class Recent<V> {
  private readonly lowWatermark: () => number;
  private young = new Map<string, Kept<V>>();
  private old = new Map<string, Kept<V>>();
  private bytes = 0;
  private lastWatermark = 0;

  /** @param lowWatermark - Returns the sequence number of the stable checkpoint. */
  constructor(lowWatermark: () => number) {
    this.lowWatermark = lowWatermark;
  }

  /** Returns the value cached under `key`, if its payload equals `text`. */
  get(key: string, text: Uint8Array): V | undefined {
    const kept = this.young.get(key) ?? this.old.get(key);
    return kept !== undefined && isSame(kept.text, text) ? kept.value : undefined;
  }

  /** Caches a value. `text` is copied, because it is a view that keeps a whole encoding buffer alive. */
  set(key: string, text: Uint8Array, value: V): void {
    const watermark = this.lowWatermark();
    const isAtCheckpoint = watermark !== this.lastWatermark;
    this.lastWatermark = watermark;
    if (this.bytes >= (isAtCheckpoint ? MIN_GENERATION_BYTES : MAX_GENERATION_BYTES)) {
      this.old = this.young;
      this.young = new Map();
      this.bytes = 0;
    }

    this.young.set(key, { text: text.slice(), value });
    this.bytes += text.length + OVERHEAD_BYTES;
  }
}

interface Kept<V> {
  readonly text: Uint8Array;
  readonly value: V;
}

/** With frequent checkpoints, a request may wait for several of them before it is ordered. */
const MIN_GENERATION_BYTES = 1 << 20;
/** It holds a window of 256 slots with 256 small requests each. */
const MAX_GENERATION_BYTES = 32 << 20;
const OVERHEAD_BYTES = 300;

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Converts bytes to a string for use as a `Map` key. */
export const keyOf = (bytes: Uint8Array): string => String.fromCharCode.apply(null, bytes as unknown as number[]);
