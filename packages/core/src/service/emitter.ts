import { outOfRange, wrongType } from '@dsys/codec';
import { bindContext } from '../driver/async-context.js';

type Listener = (event: never) => void;

/** Delivers a member's events in microtasks, so that a listener that throws cannot interrupt `apply`. */
export class Emitter<Events> {
  /** For each event, its listeners and their forms that are bound to the async context of `on`. */
  private readonly listeners: ReadonlyMap<keyof Events, Map<Listener, Listener>>;

  constructor(names: readonly (keyof Events)[]) {
    this.listeners = new Map(names.map((name) => [name, new Map()]));
  }

  on<K extends keyof Events>(name: K, listener: (event: Events[K]) => void): () => void {
    const listeners = this.listeners.get(name);
    if (listeners === undefined) throw outOfRange('name', `one of ${[...this.listeners.keys()].join(', ')}`, name);
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    listeners.set(listener, bindContext(listener));
    return () => void listeners.delete(listener);
  }

  /** `create` is called only if there is a listener. */
  emit<K extends keyof Events>(name: K, create: () => Events[K]): void {
    const listeners = this.listeners.get(name)!;
    if (listeners.size === 0) return;
    const event = create();
    for (const listener of listeners.values()) queueMicrotask(() => listener(event as never));
  }
}
