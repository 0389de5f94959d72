/** The state of `large-state.ts`. */
export type Orders = Map<string, ReturnType<typeof orderOf>>;

export const orderOf = (n: number, now: number) => ({
  id: n,
  customer: `customer-${n}`,
  status: 'open',
  createdAt: now,
  cents: 7 * n,
});

export function addOrders(orders: Orders, count: number, now: number): void {
  for (let i = 0, n = orders.size; i < count; i++, n++) orders.set(`order-${n}`, orderOf(n, now));
}
