/** Release 2: an order has a currency. This changes the type of the state and the arguments of `place`. */
import { defineService } from '@dsys/raft/service';
import { release1 } from './release-1.ts';

export interface Order {
  readonly cents: number;
  readonly currency: string;
}

export interface Shop {
  readonly orders: Map<string, Order>;
}

function place({ orders }: Shop, id: string, cents: number, currency: string): void {
  orders.set(id, { cents, currency });
}

export const release2 = defineService({
  stateVersion: 2,
  previous: release1,
  migrate: (old) => ({ orders: new Map(Array.from(old, ([id, cents]) => [id, { cents, currency: 'EUR' }])) }),
  state: { orders: new Map<string, Order>() },
  commands: {
    place: {
      signature: 2,
      run: place,
      olderSignatures: { 1: (shop, id: string, cents: number) => place(shop, id, cents, 'EUR') },
    },
  },
  queries: {
    count: ({ orders }) => orders.size,
    order: ({ orders }, id: string) => orders.get(id),
  },
});
