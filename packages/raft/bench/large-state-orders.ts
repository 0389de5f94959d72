/** The state of `large-state.ts`. */
export type Orders = Map<string, object>;

export function addOrders(orders: Orders, count: number, now: number): void {
  for (let i = 0, n = orders.size; i < count; i++, n++) {
    orders.set(`order-${n}`, { id: n, customer: `customer-${n}`, status: 'open', createdAt: now, cents: 7 * n });
  }
}
