/**
 * Space-Saving for a batch of packed keys that is much larger than the list. The result is that of adding the keys one
 * by one, but two costs are paid per batch instead of per key:
 *
 * - The heap is rebuilt at the end. Meanwhile, victims come from a queue of the slots that had the lowest count, in
 *   eviction order. Counts only grow, and a new key starts above the lowest count, so no other slot can become the
 *   lowest before the queue is empty. A queued slot whose count has grown is skipped.
 * - A key is copied at the end, if it is still tracked. Most new keys are evicted before then.
 *
 * The counting runs in WebAssembly (`kernel/assembly/space-saving.ts`), on a copy of the slots.
 */
import { hashBatches, hashKernel, type PackedKeys, wasmExports } from '@dsys/hash/batch';
import type { Candidates } from './candidates.ts';
import { KERNEL } from './kernel.bytes.ts';
import { MAX_KEY_BYTES } from './stored-key.ts';

/** Minimum ratio of keys to capacity. Below it, rebuilding the heap costs more than maintaining it. */
const MIN_KEYS_PER_SLOT = 4;
/**
 * Filling the queue visits every slot. That happens about once per `capacity` keys, unless a few slots lag far behind
 * all others. The heap is faster then, so the batch stops after this many visits per key.
 */
const MAX_VISITS_PER_KEY = 8;

/** The number of hashes at the start of the kernel's memory. */
const LANES = 2048;
/** WebAssembly memory never shrinks, so a larger list gets its own instance for each batch. */
const MAX_SHARED_CAPACITY = 16_384;

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer };
  reset(capacity: number): 0 | 1;
  begin(usedSlots: number, maxRefills: number): void;
  add(firstKey: number, count: number): number;
  usedSlots(): number;
}

let shared: Kernel | null | undefined;

function kernelFor(capacity: number): Kernel | null {
  if (hashKernel() !== 'wasm') return null;
  if (capacity > MAX_SHARED_CAPACITY) return wasmExports<Kernel>(KERNEL);
  if (shared === undefined) shared = wasmExports<Kernel>(KERNEL);
  return shared;
}

/** Counts the first keys of a batch, at most `maxKeys`, and returns their number. The caller must add the others. */
export function addPackedPrefix(candidates: Candidates, keys: PackedKeys, maxKeys: number): number {
  const { capacity } = candidates;
  const { offsets } = keys;
  // `hashBatches` rejects invalid offsets, here or in the caller.
  if (!(offsets?.length > MIN_KEYS_PER_SLOT * capacity)) return 0;
  const kernel = kernelFor(capacity);
  if (!kernel?.reset(capacity)) return 0;

  const { buffer } = kernel.memory;
  const lanes = new Uint32Array(buffer, 0, 2 * LANES);
  const slots = {
    counts: new Float64Array(buffer, 8 * LANES, capacity),
    extras: new Float64Array(buffer, 8 * (LANES + capacity), capacity),
    hashes: new Int32Array(buffer, 8 * (LANES + 2 * capacity), 2 * capacity),
    newKeys: new Uint32Array(buffer, 8 * (LANES + 3 * capacity), capacity),
  };
  candidates.copyTo(slots);
  kernel.begin(candidates.size, Math.floor((MAX_VISITS_PER_KEY * offsets.length) / capacity));

  let added = 0;
  let hasStopped = false;
  hashBatches(keys, (hashes, count) => {
    if (hasStopped) return;
    const wanted = storableKeys(offsets, added, Math.min(count, LANES, maxKeys - added));
    lanes.set(hashes.subarray(0, 2 * wanted));
    const counted = kernel.add(added, wanted);
    added += counted;
    hasStopped = counted < count;
  });

  candidates.copyFrom(slots, kernel.usedSlots());
  copyNewKeys(candidates, keys, slots.newKeys);
  return added;
}

/** Returns how many of the `count` keys from `first` on come before one that is too long. */
function storableKeys(offsets: Uint32Array, first: number, count: number): number {
  for (let i = 0; i < count; i++) if (offsets[first + i + 1]! - offsets[first + i]! > MAX_KEY_BYTES) return i;
  return count;
}

/** `newKeys` has the index plus 1 of each slot's new key, or 0 if the slot has kept its key. */
function copyNewKeys({ keys }: Candidates, { bytes, offsets }: PackedKeys, newKeys: Uint32Array): void {
  for (let slot = 0; slot < newKeys.length; slot++) {
    const end = newKeys[slot]!;
    if (end > 0) keys[slot] = new Uint8Array(bytes.subarray(offsets[end - 1], offsets[end]));
  }
}
