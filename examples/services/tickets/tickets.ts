/** A ticket service: holds that expire, purchases with an idempotency key, and an outbox of confirmations. */
import { defineService } from '@dsys/raft/service';

export interface Order {
  /** It is unique even across restores, so a receiver can deduplicate by it. */
  readonly id: number;
  readonly seat: string;
  readonly buyer: string;
}

interface Hold {
  readonly buyer: string;
  readonly until: number;
}

const MAX_HOLD_MS = 600_000;
/** The most holds or confirmations that one call handles, so that other calls never wait long. */
const BATCH = 100;

/** Counts the deadlines at or before a time by binary search, so that a call reads few of them. */
function countUpTo(deadlines: readonly { until: number }[], time: number): number {
  let low = 0;
  let high = deadlines.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (deadlines[middle]!.until <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}

export const tickets = defineService({
  state: {
    holds: new Map<string, Hold>(),
    /** The end of every hold, earliest first. An entry stays if its seat is sold. */
    deadlines: [] as { seat: string; until: number }[],
    /** Order IDs by seat. */
    sold: new Map<string, number>(),
    /** Orders by idempotency key. */
    orders: new Map<string, Order>(),
    /** The orders whose confirmation has not been delivered, by ID. */
    outbox: new Map<number, Order>(),
  },
  commands: {
    /** A repeated call returns the same hold, and does not extend it. */
    hold({ holds, deadlines, sold }, seat: string, buyer: string, forMs: number = MAX_HOLD_MS) {
      if (!(Number.isInteger(forMs) && forMs > 0 && forMs <= MAX_HOLD_MS)) {
        throw new RangeError(`forMs must be an integer from 1 to ${MAX_HOLD_MS}`);
      }
      if (sold.has(seat)) return { ok: false, reason: 'sold' } as const;

      const current = holds.get(seat);
      if (current !== undefined && current.until > this.now) {
        if (current.buyer !== buyer) return { ok: false, reason: 'held' } as const;
        return { ok: true, until: current.until } as const;
      }

      const until = this.now + forMs;
      holds.set(seat, { buyer, until });
      deadlines.splice(countUpTo(deadlines, until), 0, { seat, until });
      return { ok: true, until } as const;
    },

    buy({ holds, sold, orders, outbox }, key: string, seat: string, buyer: string) {
      const earlier = orders.get(key);
      if (earlier !== undefined) {
        if (earlier.seat !== seat || earlier.buyer !== buyer) return { ok: false, reason: 'key-reused' } as const;
        return { ok: true, order: earlier } as const;
      }

      // The alarm can be late or paused, so the deadline counts, and not the presence of the hold.
      const hold = holds.get(seat);
      if (hold?.buyer !== buyer || hold.until <= this.now) return { ok: false, reason: 'not-held' } as const;

      const order = { id: this.index, seat, buyer };
      holds.delete(seat);
      sold.set(seat, order.id);
      orders.set(key, order);
      outbox.set(order.id, order);
      return { ok: true, order } as const;
    },

    expire({ holds, deadlines }) {
      const due = deadlines.splice(0, Math.min(countUpTo(deadlines, this.now), BATCH));
      for (const { seat, until } of due) {
        if (holds.get(seat)?.until === until) holds.delete(seat);
      }
    },

    /** A confirmation that has failed moves to the end of the outbox, so that it blocks no others. */
    settle({ outbox }, attempts: readonly { id: number; isDelivered: boolean }[]) {
      for (const { id, isDelivered } of attempts) {
        const order = outbox.get(id);
        outbox.delete(id);
        if (order !== undefined && !isDelivered) outbox.set(id, order);
      }
    },
  },
  queries: {
    unavailable: ({ holds, sold }) => ({ held: [...holds.keys()], sold: [...sold.keys()] }),
    unsent({ outbox }) {
      const orders: Order[] = [];
      for (const order of outbox.values()) {
        if (orders.push(order) === BATCH) break;
      }
      return orders;
    },
  },
  alarm: { command: 'expire', at: ({ deadlines }) => deadlines[0]?.until },
});
