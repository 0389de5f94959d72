/**
 * Space-Saving over the hashes of a batch, in AssemblyScript. `src/top-k/packed-batch.ts` explains the eviction queue,
 * and reads and writes the first five arrays. Those after the lanes have one element per slot, except the last two.
 *
 *     lanes      2,048 u64: the hashes to count
 *     counts     f64
 *     extras     f64: the count that a key inherited
 *     hashes     u64
 *     newKeys    u32: the index plus 1 of the key that took the slot in this batch, or 0
 *     queue      u32: slots in eviction order
 *     spare      u32: the other half of the radix sort
 *     starts     u32 per value of a digit
 *     table      u32: a linear-probing hash table of slot numbers plus 1
 */

const COUNTS: usize = 16384;
let extras: usize = 0;
let hashes: usize = 0;
let newKeys: usize = 0;
let queue: usize = 0;
let spare: usize = 0;
let starts: usize = 0;
let table: usize = 0;

let capacity: u32 = 0;
let size: u32 = 0;
let tableMask: u32 = 0;
let digitBits: u32 = 0;

/** The queue has the slots whose count was `least` when it was filled. Those before `next` have been taken. */
let least: f64 = 0;
let next: u32 = 0;
let queued: u32 = 0;
let refillsLeft: u32 = 0;

/** Lays out and clears the memory for this many slots. Returns false if the memory cannot grow. */
export function reset(slots: u32): bool {
  const slotBits = 32 - clz(slots);
  capacity = slots;
  // Two digits have at least 16 values per slot. A small table is kept sparse, because collisions slow down evictions.
  digitBits = (slotBits + 5) >> 1;
  tableMask = (1 << max(slotBits + 1, min(slotBits + 5, 15))) - 1;

  extras = COUNTS + 8 * slots;
  hashes = extras + 8 * slots;
  newKeys = hashes + 8 * slots;
  queue = newKeys + 4 * slots;
  spare = queue + 4 * slots;
  starts = spare + 4 * slots;
  table = starts + (4 << digitBits);

  const end = table + 4 * (tableMask + 1);
  const missingPages = ((end >> 16) as i32) + 1 - memory.size();
  if (missingPages > 0 && memory.grow(missingPages) < 0) return false;
  memory.fill(COUNTS, 0, end - COUNTS);
  return true;
}

/** Starts a batch, after the first `used` slots have been written. */
export function begin(used: u32, maxRefills: u32): void {
  size = used;
  refillsLeft = maxRefills;
  least = 0;
  next = queued = 0;
  for (let slot: u32 = 0; slot < used; slot++) set(table, find(hashOf(slot)), slot + 1);
}

export function usedSlots(): u32 {
  return size;
}

/** Counts the hashes of the keys from index `first` on. Returns fewer than `count` if the refills have run out. */
export function add(first: u32, count: u32): u32 {
  for (let i: u32 = 0; i < count; i++) {
    const hash = load<u64>(8 * i);
    const entry = get(table, inline.always(find(hash)));
    if (entry !== 0) {
      store<f64>(8 * (entry - 1), countOf(entry - 1) + 1, COUNTS);
      continue;
    }

    let slot = size;
    if (size < capacity) {
      size++;
    } else {
      do {
        if (next === queued && !refill()) return i;
        slot = get(queue, next++);
      } while (countOf(slot) !== least);
      unlink(slot);
    }

    set(table, inline.always(find(hash)), slot + 1);
    store<u64>(hashes + 8 * slot, hash);
    store<f64>(8 * slot, least + 1, COUNTS);
    store<f64>(extras + 8 * slot, least);
    set(newKeys, slot, first + i + 1);
  }
  return count;
}

/** Returns the position of a hash in the table, or the empty position where it belongs. */
function find(hash: u64): u32 {
  let at = (hash as u32) & tableMask;
  while (get(table, at) !== 0 && hashOf(get(table, at) - 1) !== hash) at = (at + 1) & tableMask;
  return at;
}

/** Backward-shift deletion: a later entry moves into the hole, unless its ideal position lies after the hole. */
function unlink(slot: u32): void {
  let hole = inline.always(find(hashOf(slot)));
  for (let at = (hole + 1) & tableMask; get(table, at) !== 0; at = (at + 1) & tableMask) {
    const home = hashOf(get(table, at) - 1) as u32;
    if (((at - home) & tableMask) < ((at - hole) & tableMask)) continue;
    set(table, hole, get(table, at));
    hole = at;
  }
  set(table, hole, 0);
}

/** Queues the slots with the lowest count, in ascending order of their hashes. */
function refill(): bool {
  if (refillsLeft === 0) return false;
  refillsLeft--;

  let lowest = countOf(0);
  for (let slot: u32 = 1; slot < size; slot++) if (countOf(slot) < lowest) lowest = countOf(slot);
  let count: u32 = 0;
  for (let slot: u32 = 0; slot < size; slot++) {
    set(queue, count, slot);
    count += u32(countOf(slot) === lowest);
  }
  least = lowest;
  queued = count;
  next = 0;

  // A radix sort by the two top digits has no unpredictable branch, and leaves little for the insertion sort.
  sortByDigit(queue, spare, 64 - 2 * digitBits);
  sortByDigit(spare, queue, 64 - digitBits);
  for (let i: u32 = 1; i < count; i++) {
    const slot = get(queue, i);
    let at = i;
    for (; at > 0 && hashOf(slot) < hashOf(get(queue, at - 1)); at--) set(queue, at, get(queue, at - 1));
    set(queue, at, slot);
  }
  return true;
}

/** A stable counting sort of the queued slots, by the digit of their hashes at bit `shift`. */
function sortByDigit(from: usize, to: usize, shift: u64): void {
  const mask: u32 = (1 << digitBits) - 1;
  memory.fill(starts, 0, 4 << digitBits);
  for (let i: u32 = 0; i < queued; i++) {
    const digit = u32(hashOf(get(from, i)) >> shift) & mask;
    set(starts, digit, get(starts, digit) + 1);
  }

  for (let digit: u32 = 0, sum: u32 = 0; digit <= mask; digit++) {
    const count = get(starts, digit);
    set(starts, digit, sum);
    sum += count;
  }

  for (let i: u32 = 0; i < queued; i++) {
    const slot = get(from, i);
    const digit = u32(hashOf(slot) >> shift) & mask;
    const at = get(starts, digit);
    set(starts, digit, at + 1);
    set(to, at, slot);
  }
}

function countOf(slot: u32): f64 {
  return load<f64>(8 * slot, COUNTS);
}

function hashOf(slot: u32): u64 {
  return load<u64>(hashes + 8 * slot);
}

function get(array: usize, index: u32): u32 {
  return load<u32>(array + 4 * index);
}

function set(array: usize, index: u32, value: u32): void {
  store<u32>(array + 4 * index, value);
}
