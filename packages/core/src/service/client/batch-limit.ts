/**
 * The size of the batches that a client may send. The client asks a member for it, and again at intervals while it makes
 * calls, so that it starts to batch after an upgrade. An outdated value is safe, because members validate every batch.
 */

import { ask, QUERY_TIMEOUT_MS, type Sender } from '../cluster/peer-queries.ts';
import type { ClientRoutes } from './client-routes.ts';

/** Age of a member's answer after which the next call asks again. */
const REFRESH_MS = 10_000;

export class BatchLimit {
  private readonly sender: Sender;
  private readonly routes: Pick<ClientRoutes, 'current'>;
  private maxBytes = 0;
  private refreshAt = 0;

  constructor(sender: Sender, routes: Pick<ClientRoutes, 'current'>) {
    this.sender = sender;
    this.routes = routes;
  }

  /** Returns the latest known limit in bytes, which is 0 if the cluster accepts no batches. */
  current(): number {
    if (this.sender.clock.now() >= this.refreshAt) void this.refresh();
    return this.maxBytes;
  }

  /** Asks the client's current member. It never rejects. */
  async refresh(): Promise<void> {
    this.refreshAt = this.sender.clock.now() + REFRESH_MS;
    const answer = await ask(this.sender, this.routes.current, { type: 'limits' }, QUERY_TIMEOUT_MS);
    if (answer.type === 'limits') this.maxBytes = answer.maxBatchBytes;
  }
}
