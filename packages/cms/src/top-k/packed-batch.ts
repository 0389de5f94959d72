/**
 * Space-Saving for a batch of packed keys that is much larger than the list. The result is that of adding the keys one
 * by one, but two costs are paid per batch instead of per key:
 *
 * - The heap is rebuilt at the end. Meanwhile, victims come from a queue of the slots that had the lowest count, in
 *   eviction order. Counts only grow, and a new key starts above the lowest count, so no other slot can become the
 *   lowest before the queue is empty. A queued slot whose count has grown is skipped.
 * - A key is copied at the end, if it is still tracked. Most new keys are evicted before then.
 */
import { hashBatches, type PackedKeys } from '@dsys/hash/batch';
import type { Candidates } from './candidates.js';
import { MAX_KEY_BYTES } from './stored-key.js';

/** Minimum ratio of keys to capacity. Below it, rebuilding the heap costs more than maintaining it. */
const MIN_KEYS_PER_SLOT = 4;
/**
 * Filling the queue visits every slot. That happens about once per `capacity` keys, unless a few slots lag far behind
 * all others. The heap is faster then, so the batch stops after this many visits per key.
 */
const MAX_VISITS_PER_KEY = 8;

/** Counts the first keys of a batch, at most `maxKeys`, and returns their number. The caller must add the others. */
export function addPackedPrefix(candidates: Candidates, keys: PackedKeys, maxKeys: number): number {
  const { bytes, offsets } = keys;
  const { capacity } = candidates;
  // `hashBatches` rejects invalid offsets, here or in the caller.
  if (!(offsets?.length > MIN_KEYS_PER_SLOT * capacity)) return 0;
  /** For each slot that got a new key, the key's index plus 1. */
  const newKeys = new Uint32Array(capacity);
  let refillsLeft = Math.floor((MAX_VISITS_PER_KEY * offsets.length) / capacity);
  let queue: Uint32Array = new Uint32Array(0);
  let next = 0;
  let floor = 0;

  /** Returns the slot to evict, or −1 if the queue may not be filled again. */
  function victim(): number {
    while (next < queue.length) {
      const slot = queue[next++]!;
      if (candidates.counts[slot] === floor) return slot;
    }
    if (refillsLeft-- === 0) return -1;
    queue = candidates.lowest();
    floor = candidates.counts[queue[0]!]!;
    next = 1;
    return queue[0]!;
  }

  /** Returns whether the key was counted. */
  function add(low: number, high: number, index: number): boolean {
    let slot = candidates.find(low, high);
    if (slot >= 0) {
      candidates.counts[slot]!++;
      return true;
    }
    if (offsets[index + 1]! - offsets[index]! > MAX_KEY_BYTES) return false;
    if (candidates.isFull) {
      slot = victim();
      if (slot < 0) return false;
      candidates.replace(slot, low, high, NOT_COPIED, floor + 1, floor);
    } else {
      slot = candidates.size;
      candidates.insert(low, high, NOT_COPIED, 1, 0);
    }
    newKeys[slot] = index + 1;
    return true;
  }

  let added = 0;
  let hasStopped = false;
  hashBatches({ bytes, offsets }, (lanes, count) => {
    if (hasStopped) return;
    const most = Math.min(count, maxKeys - added);
    let i = 0;
    while (i < most && add(lanes[2 * i]!, lanes[2 * i + 1]!, added + i)) i++;
    added += i;
    hasStopped = i < count;
  });
  for (let slot = 0; slot < capacity; slot++) {
    const end = newKeys[slot]!;
    if (end > 0) candidates.keys[slot] = new Uint8Array(bytes.subarray(offsets[end - 1], offsets[end]));
  }
  candidates.rebuildHeap();
  return added;
}

/** Stands for a key until the end of its batch. */
const NOT_COPIED = '';
