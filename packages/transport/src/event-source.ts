import type { WatchedTransport } from './events.ts';
import type { Transport } from './transport.ts';

/** Returns the object that emits a transport's events, if any: the transport itself, or the transport under a channel. */
export function eventSourceOf(transport: Transport): Pick<WatchedTransport, 'on'> | undefined {
  const { on, counters, parentEvents } = transport as Partial<WatchedTransport & { parentEvents: WatchedTransport }>;
  // A custom transport can inherit an unrelated `on` from `EventEmitter`.
  return typeof on === 'function' && typeof counters === 'function' ? (transport as WatchedTransport) : parentEvents;
}
