/**
 * Coupons, which DataSketches stores until a sketch switches to registers. A coupon is a 32-bit integer with a 26-bit
 * address and a 6-bit value (1..63).
 *
 * The first coupons are kept in a list of eight, and then move to a hash table with 32 slots. The table doubles when it
 * is three quarters full. Once it has one slot for every eight registers, it is converted to registers instead of
 * growing further.
 *
 * The serialized form depends on the order of the table, so probing must match DataSketches. It starts at the slot
 * given by the coupon's low bits, and uses an odd stride derived from the remaining address bits.
 *
 * Source: Apache DataSketches, `hll` package (CouponList, CouponHashSet, AbstractCoupons.find).
 */

const ADDRESS_BITS = 26;
export const ADDRESS_MASK: number = 2 ** ADDRESS_BITS - 1;
export const LIST_CAPACITY = 8;
const MIN_LOG_SLOTS = 5;

/** Packs an address and a value into a coupon. */
export const couponOf = (address: number, value: number): number => ((value << ADDRESS_BITS) | address) >>> 0;
export const rankIn = (coupon: number): number => coupon >>> ADDRESS_BITS;

export class Coupons {
  /** 0 is an empty slot: every coupon has a value of at least 1. */
  slots: Uint32Array = new Uint32Array(LIST_CAPACITY);
  isTable = false;
  count = 0;

  /** Adds a coupon. Returns false if it was already present. */
  add(coupon: number): boolean {
    const slot = this.isTable ? slotOf(this.slots, coupon) : this.#listSlot(coupon);
    if (this.slots[slot] !== 0) return false;
    this.slots[slot] = coupon;
    this.count++;
    return true;
  }

  #listSlot(coupon: number): number {
    let slot = 0;
    while (slot < this.count && this.slots[slot] !== coupon) slot++;
    return slot;
  }

  /** Grows the storage for the next coupon if needed. Returns false if the sketch must switch to registers. */
  ensureCapacity(precision: number): boolean {
    if (!this.isTable) {
      if (this.count < LIST_CAPACITY) return true;
      if (precision < 8) return false;
      this.isTable = true;
      this.#resize(2 ** MIN_LOG_SLOTS);
      return true;
    }

    if (4 * this.count <= 3 * this.slots.length) return true;
    if (this.slots.length >= 2 ** (precision - 3)) return false;

    this.#resize(2 * this.slots.length);
    return true;
  }

  #resize(length: number): void {
    const old = this.slots;
    this.slots = new Uint32Array(length);
    for (const coupon of old) if (coupon !== 0) this.slots[slotOf(this.slots, coupon)] = coupon;
  }

  clone(): Coupons {
    const copy = new Coupons();
    copy.slots = this.slots.slice();
    copy.isTable = this.isTable;
    copy.count = this.count;
    return copy;
  }
}

function slotOf(slots: Uint32Array, coupon: number): number {
  const mask = slots.length - 1;
  const stride = ((coupon & ADDRESS_MASK) >>> (31 - Math.clz32(slots.length))) | 1;
  let slot = coupon & mask;
  while (slots[slot] !== 0 && slots[slot] !== coupon) slot = (slot + stride) & mask;
  return slot;
}
