import { wrongType } from '@dsys/codec';
import type { LinkActivityListener, NodeId } from './transport.ts';

/** The subscribers of `Transport.onLinkActivity`. */
export class LinkActivity {
  private readonly subscriptions = new Set<{ readonly listener: LinkActivityListener }>();

  subscribe(listener: LinkActivityListener): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    const subscription = { listener };
    this.subscriptions.add(subscription);
    return () => void this.subscriptions.delete(subscription);
  }

  report(peer: NodeId, bytes: number, unfinishedMs: number): void {
    if (this.subscriptions.size === 0) return;

    for (const { listener } of this.subscriptions) {
      try {
        listener(peer, bytes, unfinishedMs);
      } catch (error) {
        // A listener's error must not interrupt the delivery of frames.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
