/** Routes each page view to the collector that owns its page on a hash ring. */
import { Ring } from '@dsys/hashring';
import { type RequestReply, requestReply, type Transport } from '@dsys/transport';
import { COLLECTORS, type CollectorRequest, type PageView } from './collector.ts';

export class Router {
  private readonly ring = Ring.of(COLLECTORS);
  private readonly rpc: RequestReply;
  private readonly signal: AbortSignal;

  /** @param signal - Aborts all requests. */
  constructor(transport: Transport, signal: AbortSignal) {
    this.rpc = requestReply(transport, { boot: Date.now() });
    this.signal = signal;
  }

  /** Returns the number of views that each collector has received. */
  async route(views: readonly PageView[]): Promise<Map<string, number>> {
    const groups = new Map(COLLECTORS.map((id): [string, PageView[]] => [id, []]));
    for (const view of views) groups.get(this.ring.owner(view.page))!.push(view);
    await Promise.all(Array.from(groups, ([id, own]) => this.send(id, { type: 'record', views: own })));
    return new Map(Array.from(groups, ([id, own]) => [id, own.length]));
  }

  /** Resolves when the service has merged a collector's sketches. */
  flush(collector: string): Promise<void> {
    return this.send(collector, { type: 'flush' });
  }

  private async send(to: string, request: CollectorRequest): Promise<void> {
    await this.rpc.request(to, new TextEncoder().encode(JSON.stringify(request)), { signal: this.signal });
  }
}
