/** Delivers the confirmations in the outbox at least once. Every member runs it, and the leader does the work. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Service } from '@dsys/raft/service';
import type { Order, tickets } from './tickets.ts';

type Tickets = Service<typeof tickets.state, typeof tickets.commands, typeof tickets.queries, unknown>;

/** It must resolve only once the receiver has accepted the order, and must time out. */
export type Send = (order: Order, signal: AbortSignal) => Promise<void>;

interface FailedBatch {
  /** The number of orders in the batch, including the delivered ones. */
  readonly orders: number;
  readonly errors: readonly unknown[];
}

/** Pause after a batch in which every order has failed. */
const RETRY_MS = 1_000;

/** Runs until the member closes. */
export function sendConfirmations(db: Tickets, send: Send): void {
  let leading = new AbortController();

  function onLeader(): void {
    leading.abort();
    leading = new AbortController();
    if (db.leader === db.id) void deliver(db, send, leading.signal);
  }

  db.on('leader', onLeader);
  db.on('closed', () => leading.abort());
  onLeader();
}

/**
 * Pauses after every batch with a failure, in proportion to the share that has failed. So a receiver that limits its rate
 * gets time, but one order that always fails barely delays the others.
 */
async function deliver(db: Tickets, send: Send, signal: AbortSignal): Promise<void> {
  async function pause(ms: number, reason: string): Promise<void> {
    if (!signal.aborted) console.error(`Confirmations are delayed: ${reason}`);
    await sleep(ms, undefined, { signal }).catch(() => undefined);
  }

  while (!signal.aborted) {
    try {
      const { orders, errors } = await sendUntilFailure(db, send, signal);
      await pause((RETRY_MS * errors.length) / orders, `${errors.length} of ${orders} have failed: ${errors[0]}`);
    } catch (error) {
      await pause(RETRY_MS, String(error));
    }
  }
}

/** Ends its subscription after a failure, because the query's result may not change, and would not arrive again. */
async function sendUntilFailure(db: Tickets, send: Send, signal: AbortSignal): Promise<FailedBatch> {
  const { call, subscribe } = db.with({ signal });
  for await (const orders of subscribe.unsent()) {
    if (orders.length === 0) continue;

    const results = await Promise.allSettled(orders.map(async (order) => send(order, signal)));
    await call.settle(orders.map(({ id }, i) => ({ id, isDelivered: results[i]!.status === 'fulfilled' })));
    const errors = results.filter((result) => result.status === 'rejected').map(({ reason }): unknown => reason);
    if (errors.length > 0) return { orders: orders.length, errors };
  }
  throw new Error('the live query has ended');
}
