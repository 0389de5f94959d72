/** A collector adds page views to its own sketches, and merges them into the service on request. */
import { NotApplied, type ServiceCalls } from '@dsys/core/service';
import { requestReply, type Transport } from '@dsys/transport';
import { type analytics, emptySketches, mergeInto } from './analytics.ts';

export interface PageView {
  readonly page: string;
  readonly visitor: string;
}

export type CollectorRequest = { readonly type: 'record'; readonly views: PageView[] } | { readonly type: 'flush' };

/** The clients of all three protocols have this type. */
export interface AnalyticsClient
  extends Pick<ServiceCalls<typeof analytics.commands, typeof analytics.queries>, 'call' | 'query'> {
  close(): Promise<void>;
}

export const COLLECTORS = ['c1', 'c2', 'c3'];

/** PBFT does not trust its clients, so it needs a rule for who may call what. */
export const accept = (caller: string, name: string): boolean => name === 'report' || COLLECTORS.includes(caller);

/** Serves the router's requests. Views are only in this process's memory until a flush has completed. */
export function startCollector(transport: Transport, db: AnalyticsClient): void {
  let sketches = emptySketches();

  function record({ page, visitor }: PageView): void {
    sketches.visitors.add(visitor);
    sketches.views.add(page);
    sketches.seen.add(visitor);
  }

  async function flush(): Promise<void> {
    const batch = sketches;
    sketches = emptySketches();
    try {
      // The client retries through a failover, and the service applies the call exactly once.
      await db.call.merge(batch);
    } catch (error) {
      // After `OutcomeUnknown`, a second call could count these views twice.
      if (error instanceof NotApplied) mergeInto(sketches, batch);
      throw error;
    }
  }

  requestReply(transport, {
    boot: 0, // It sends no requests.
    async onRequest(body) {
      const request: CollectorRequest = JSON.parse(new TextDecoder().decode(body));
      if (request.type === 'record') request.views.forEach(record);
      else await flush();
      return new Uint8Array(0);
    },
  });
}
