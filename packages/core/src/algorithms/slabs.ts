/**
 * Storage for many small byte strings outside the JavaScript heap. Records are appended to slabs:
 *
 *     owner, u32 (0 once freed) │ length, u16 │ bytes
 *
 * When half of a slab has been freed, its other records move to the newest slab. Memory therefore stays
 * below twice the live bytes, whatever the sizes and the order of deletion. `@dsys/kv` and `@dsys/quorum` keep their
 * data in slabs. This is not a stable API.
 *
 * @internal
 * @module
 */

/** Slabs double in size up to `SLAB_BYTES`, so that a small store is cheap to create and to clone. */
const FIRST_SLAB_BYTES = 1024;
const SLAB_BYTES = 64 * 1024;
/** A longer record gets a dedicated buffer. */
const MAX_SHARED_BYTES = SLAB_BYTES / 8;
const HEADER_BYTES = 6;
/** Reusing a few empty slabs spares the garbage collector under a steady stream of overwrites. */
const MAX_SPARE_SLABS = 64;
const NONE = -1;

/** Called with the new place of a record, when it is allocated and whenever it moves. */
export type OnPlaced = (owner: number, slab: number, offset: number) => void;

/** An allocator that tells the owner of each record where the record is. */
export class Slabs {
  /** The slabs by number. Do not keep a view of one across a call to `allocate` or `free`. */
  readonly buffers: (Uint8Array | undefined)[] = [];
  private readonly usedBytes: number[] = [];
  private readonly liveBytes: number[] = [];
  private readonly frozen: boolean[] = [];
  private readonly freeNumbers: number[] = [];
  private readonly spares: Uint8Array[] = [];
  private readonly onPlaced: OnPlaced;
  private newest = NONE;

  constructor(onPlaced: OnPlaced) {
    this.onPlaced = onPlaced;
  }

  /** Reserves space for a positive owner. The caller fills it in. */
  allocate(owner: number, length: number): void {
    if (length > MAX_SHARED_BYTES) return this.onPlaced(owner, this.add(new Uint8Array(length), true), 0);

    const size = HEADER_BYTES + length;
    while (this.newest === NONE || this.usedBytes[this.newest]! + size > this.buffers[this.newest]!.length) {
      const sealed = this.newest;
      const slabBytes = sealed === NONE ? FIRST_SLAB_BYTES : Math.min(2 * this.buffers[sealed]!.length, SLAB_BYTES);
      this.newest = this.add(this.spares.pop() ?? new Uint8Array(slabBytes), false);
      if (sealed !== NONE) this.evacuateIfSparse(sealed);
    }

    const slab = this.newest;
    const buffer = this.buffers[slab]!;
    const at = this.usedBytes[slab]!;
    for (let i = 0; i < 4; i++) buffer[at + i] = owner >>> (8 * i);
    buffer[at + 4] = length;
    buffer[at + 5] = length >>> 8;
    this.usedBytes[slab] = at + size;
    this.liveBytes[slab]! += size;
    this.onPlaced(owner, slab, at + HEADER_BYTES);
  }

  free(slab: number, offset: number, length: number): void {
    if (length > MAX_SHARED_BYTES) return this.remove(slab);
    const buffer = this.buffers[slab]!;
    for (let i = 0; i < 4; i++) buffer[offset - HEADER_BYTES + i] = 0;
    this.liveBytes[slab]! -= HEADER_BYTES + length;
    if (slab !== this.newest) this.evacuateIfSparse(slab);
  }

  /** Returns the length with which a record was allocated. */
  lengthAt(slab: number, offset: number): number {
    const buffer = this.buffers[slab]!;
    return offset === 0 ? buffer.length : buffer[offset - 2]! | (buffer[offset - 1]! << 8);
  }

  /**
   * Whether the slab's memory is never reused, so that views of its records stay valid. The caller must then not overwrite a
   * record in place. A dedicated buffer is always frozen.
   */
  isFrozen(slab: number): boolean {
    return this.frozen[slab]!;
  }

  /** Freezes all current slabs, and returns them by number. Their records can still be freed and moved. */
  freeze(): readonly (Uint8Array | undefined)[] {
    this.frozen.fill(true);
    return [...this.buffers];
  }

  /** Returns an independent copy. */
  clone(onPlaced: OnPlaced): Slabs {
    const copy = new Slabs(onPlaced);
    for (const [slab, buffer] of this.buffers.entries()) {
      copy.buffers.push(buffer?.slice());
      copy.usedBytes.push(this.usedBytes[slab]!);
      copy.liveBytes.push(this.liveBytes[slab]!);
      copy.frozen.push(this.frozen[slab]!);
    }
    for (const slab of this.freeNumbers) copy.freeNumbers.push(slab);
    copy.newest = this.newest;
    return copy;
  }

  private evacuateIfSparse(slab: number): void {
    if (this.liveBytes[slab]! * 2 > this.usedBytes[slab]!) return;

    const buffer = this.buffers[slab]!;
    for (let at = 0; at < this.usedBytes[slab]!;) {
      const owner = (buffer[at]! | (buffer[at + 1]! << 8) | (buffer[at + 2]! << 16) | (buffer[at + 3]! << 24)) >>> 0;
      const length = buffer[at + 4]! | (buffer[at + 5]! << 8);
      at += HEADER_BYTES + length;
      if (owner === 0) continue;
      this.allocate(owner, length);
      this.buffers[this.newest]!.set(buffer.subarray(at - length, at), this.usedBytes[this.newest]! - length);
    }

    const isReusable = buffer.length === SLAB_BYTES && !this.frozen[slab];
    if (isReusable && this.spares.length < MAX_SPARE_SLABS) this.spares.push(buffer);
    this.remove(slab);
  }

  private add(buffer: Uint8Array, isFrozen: boolean): number {
    const slab = this.freeNumbers.pop() ?? this.buffers.length;
    this.buffers[slab] = buffer;
    this.usedBytes[slab] = 0;
    this.liveBytes[slab] = 0;
    this.frozen[slab] = isFrozen;
    return slab;
  }

  private remove(slab: number): void {
    this.buffers[slab] = undefined;
    this.freeNumbers.push(slab);
  }
}
