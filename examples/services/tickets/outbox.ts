/** Delivers the confirmations in the outbox at least once. Every member runs it, and the leader does the work. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Service } from '@dsys/raft/service';
import type { Order, tickets } from './tickets.js';

type Tickets = Service<typeof tickets.state, typeof tickets.commands, typeof tickets.queries, unknown>;

/** It must resolve only once the receiver has accepted the order, and must time out. */
export type Send = (order: Order, signal: AbortSignal) => Promise<void>;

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

async function deliver(db: Tickets, send: Send, signal: AbortSignal): Promise<void> {
  const { call, subscribe } = db.with({ signal });
  while (!signal.aborted) {
    try {
      for await (const orders of subscribe.unsent()) {
        if (orders.length === 0) continue;

        const results = await Promise.allSettled(orders.map(async (order) => send(order, signal)));
        await call.settle(orders.map(({ id }, i) => ({ id, isDelivered: results[i]!.status === 'fulfilled' })));
        // The query's result may not change, so only a new subscription would yield these orders again.
        if (results.every((result) => result.status === 'rejected')) throw results[0]!.reason;
      }
    } catch (error) {
      if (!signal.aborted) console.error(`Confirmations are delayed: ${error}`);
      await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }
}
