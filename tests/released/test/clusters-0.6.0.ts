/** The applications and configurations of the clusters in `vectors/0.6.0/data`. */
import { defineService } from '@dsys/raft/service';
import { valueOfEveryType } from './clusters-0.1.0.ts';

interface Shop {
  total: number;
  coupon?: number;
  readonly orders: unknown[];
}

/** Its parts lie on both sides of the sizes at which a checksum switches to a digest, or to a chain of blocks. */
const PLAN = {
  texts: Array.from({ length: 100 }, (_, i) => ['x'.repeat(700 + i)]),
  bytes: Array.from({ length: 12 }, (_, i) => new Uint8Array(8_184 + i)),
  numbers: Array.from({ length: 20_000 }, (_, i) => i % 300),
};

export function newOrder(): unknown {
  const cycle: unknown[] = [];
  cycle.push({ cycle });
  return { plan: PLAN, cycles: [cycle, cycle], values: valueOfEveryType() };
}

/** Returns the definition. With a fee, it is one whose command was edited without a new version. */
export const shopWith = (fee = 0) =>
  defineService({
    state: { total: 0, coupon: 5, orders: [] } as Shop,
    commands: {
      pay: (shop, cents: number) => (shop.total += cents + fee),
      order: (shop) => shop.orders.push(newOrder()),
      redeem: (shop) => delete shop.coupon,
    },
    queries: { total: (shop) => shop.total },
  });

/** A release that adds a field without a migration. */
export const INVOICING_SHOP = defineService({
  state: { ...shopWith().state, invoices: 0 },
  commands: { ...shopWith().commands, invoice: (shop) => (shop.invoices = (shop.invoices ?? 0) + 1) },
});

/** Its keys contain this name in percent-encoding. */
export const GROUP_NAME = 'chat rooms/eu';
export const ROOMS = Array.from({ length: 12 }, (_, i) => `room/${i}`);

export const instance = (id: string) => ({ id, address: `${id}:80`, items: ROOMS, ttlSeconds: 900 });
