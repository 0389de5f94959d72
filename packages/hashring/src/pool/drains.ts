/**
 * Tracks removed endpoints until their clients have closed. Their calls have `drainTimeoutMs` to end, but only while
 * the node is not listed: a node that returns unchanged keeps its streams, and they get a new deadline if it leaves again.
 */
import { idOf, type RingNode } from '../node.ts';
import type { Endpoint } from './endpoint.ts';
import { isSameAddress } from './node-list.ts';
import type { Settings } from './options.ts';

/** The address fields of the listed nodes, by ID. */
export type Addresses = ReadonlyMap<string, unknown[]>;

interface Drain {
  readonly address: unknown[];
  readonly closed: Promise<void>;
  cancelDeadline?: (() => void) | undefined;
}

export class Drains<N extends RingNode, C> {
  private readonly drains = new Map<Endpoint<N, C>, Drain>();
  private readonly settings: Settings<N, C>;
  private addresses: Addresses = new Map();

  constructor(settings: Settings<N, C>) {
    this.settings = settings;
  }

  get endpoints(): Iterable<Endpoint<N, C>> {
    return this.drains.keys();
  }

  /** Drains the endpoints that a new list has removed, and starts or cancels the deadlines according to that list. */
  update(removed: Iterable<Endpoint<N, C>>, addresses: Addresses): void {
    for (const endpoint of removed) this.add(endpoint);
    this.addresses = addresses;
    const { clock, drainTimeoutMs } = this.settings;
    for (const [endpoint, drain] of this.drains) {
      if (isSameAddress(addresses.get(idOf(endpoint.node)), drain.address)) {
        drain.cancelDeadline?.();
        drain.cancelDeadline = undefined;
      } else {
        drain.cancelDeadline ??= clock.wakeAfter(drainTimeoutMs, () => endpoint.abandonCalls());
      }
    }
  }

  /** Resolves when the clients of all removed endpoints have closed. */
  async closed(): Promise<void> {
    await Promise.all([...this.drains.values()].map(({ closed }) => closed));
  }

  private add(endpoint: Endpoint<N, C>): void {
    const closed = endpoint.drain().then(() => {
      this.drains.get(endpoint)!.cancelDeadline?.();
      this.drains.delete(endpoint);
    });
    this.drains.set(endpoint, { address: this.addresses.get(idOf(endpoint.node))!, closed });
  }
}
