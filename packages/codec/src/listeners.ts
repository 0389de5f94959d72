import { wrongType } from './bad-option.ts';

type Listener<Event> = (event: Event) => void;

interface Subscription<Event> {
  readonly listener: Listener<Event>;
  /** The listener, or its wrapper. */
  readonly call: Listener<Event>;
}

/**
 * The subscriptions behind the `on` methods of all packages. The owner calls the listeners, and so decides when they
 * run and what happens if one throws.
 *
 * @internal
 */
export class Listeners<Events> {
  private readonly listeners = new Map<keyof Events, Set<Subscription<never>>>();

  constructor(names: readonly (keyof Events)[]) {
    for (const name of names) this.listeners.set(name, new Set());
  }

  /**
   * Validates the arguments of `on`, and subscribes.
   *
   * @param call - A wrapper to call in place of the listener.
   * @param unknownEvent - Creates the error for an unknown `name`.
   * @returns A function that ends this subscription, and no other subscription of the same listener.
   */
  add<K extends keyof Events>(
    name: K,
    listener: Listener<Events[K]>,
    call: Listener<Events[K]> = listener,
    unknownEvent: (option: string, expected: string, value: unknown) => Error = wrongType,
  ): () => void {
    const subscriptions = this.listeners.get(name);
    if (subscriptions === undefined) {
      throw unknownEvent('name', `one of ${[...this.listeners.keys()].join(', ')}`, name);
    }
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);

    const subscription = { listener, call };
    subscriptions.add(subscription);
    return () => {
      subscriptions.delete(subscription);
    };
  }

  /** Returns a copy of the event's subscriptions, oldest first, so listeners can unsubscribe during a delivery. */
  get<K extends keyof Events>(name: K): Subscription<Events[K]>[] {
    return [...this.listeners.get(name)!] as Subscription<Events[K]>[];
  }
}

/**
 * Keeps the latest subscription of each listener, for an owner that calls a function once per event.
 *
 * @internal
 */
export function oncePerListener<Event>(subscriptions: readonly Subscription<Event>[]): Iterable<Subscription<Event>> {
  return subscriptions.length < 2
    ? subscriptions
    : new Map(subscriptions.map((each) => [each.listener, each])).values();
}
