import { Listeners } from '@dsys/codec';
import type { NodeId, TransportWarning } from '@dsys/transport';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import type { NodeFailed } from '../lifecycle/failure.ts';
import type { FrameFault } from '../network/frames.ts';
import { bindContext } from '../requests/async-context.ts';
import { callSafely } from './hooks.ts';

/** The events of a driver, by name. */
export interface DriverEvents<V extends ProtocolTypes> {
  /** A protocol event. Events from recovery are emitted at the start of the first turn. */
  readonly event: V['event'];
  /** A frame was dropped, because the inbox was `full`, or because it was `unverified` or `malformed`. */
  readonly rejected: { readonly from: NodeId; readonly reason: FrameFault; readonly detail: string };
  /**
   * The transport found a problem that needs operator attention, or the cause of a known problem changed. `health()`
   * lists the active warnings.
   */
  readonly warning: TransportWarning;
  /**
   * The disk refused a write, or accepted one again. A full disk also reports `ok` after each write to its reserve, so
   * alert on `health()` instead.
   */
  readonly disk: { readonly state: 'full' | 'ok' };
  /** The node stopped because of a failure. If there is no listener, the error is thrown as an uncaught exception. */
  readonly failed: NodeFailed;
  /** `close` was called. */
  readonly closing: { readonly abandon: boolean };
}

/** The listeners of each event. */
export class EventListeners<V extends ProtocolTypes> {
  private readonly listeners = new Listeners<DriverEvents<V>>([
    'event',
    'rejected',
    'warning',
    'disk',
    'failed',
    'closing',
  ]);

  /** See `Driver.on`. */
  on<K extends keyof DriverEvents<V>>(name: K, listener: (event: DriverEvents<V>[K]) => void): () => void {
    return this.listeners.add(name, listener, bindContext(listener));
  }

  /** Calls the listeners of this event. Returns whether there were any. */
  emit<K extends keyof DriverEvents<V>>(name: K, event: DriverEvents<V>[K]): boolean {
    const subscriptions = this.listeners.get(name);
    for (const { call } of subscriptions) callSafely(() => call(event));
    return subscriptions.length > 0;
  }
}
