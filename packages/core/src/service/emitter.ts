import { Listeners, oncePerListener, outOfRange } from '@dsys/codec';
import { bindContext } from '../driver/requests/async-context.ts';

/** Delivers a member's events in microtasks, so that a listener that throws cannot interrupt `apply`. */
export class Emitter<Events> {
  private readonly listeners: Listeners<Events>;

  constructor(names: readonly (keyof Events)[]) {
    this.listeners = new Listeners(names);
  }

  on<K extends keyof Events>(name: K, listener: (event: Events[K]) => void): () => void {
    return this.listeners.add(name, listener, bindContext(listener), outOfRange);
  }

  /** `create` is called only if there is a listener. */
  emit<K extends keyof Events>(name: K, create: () => Events[K]): void {
    const subscriptions = this.listeners.get(name);
    if (subscriptions.length === 0) return;
    const event = create();
    for (const { call } of oncePerListener(subscriptions)) queueMicrotask(() => call(event));
  }
}
