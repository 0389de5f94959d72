import type { NodeId, Transport, TransportWarning, WatchedTransport } from '@dsys/transport';
import type { Clock } from './clock.js';
import type { Peers } from './peers.js';

/** The parts that a watch connects. */
export interface WarningWatcherOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly peers: Peers;
  readonly onWarning: (warning: TransportWarning) => void;
}

/**
 * How often the other address of an unreachable peer gets its turn. The transport tries an address for some seconds
 * before it calls the peer unreachable.
 */
const OTHER_ADDRESS_MS = 30_000;

/** Hears the troubles of the transport, and tries the other address of a peer that has two. */
export class WarningWatcher {
  private readonly options: WarningWatcherOptions;
  private stopListening: () => void = () => undefined;
  private disarm: (() => void) | null = null;
  /** Peers whose other address has its turn now. */
  private readonly trying = new Set<NodeId>();

  constructor(options: WarningWatcherOptions) {
    this.options = options;
  }

  /** Hears troubles from now on, and those that last already. A transport that reports none is left alone. */
  begin(): void {
    const { transport } = this.options;
    if (transport.troubles === undefined && transport.warnings === undefined) return;
    // A custom transport emits the event that matches the name of its method. Built-in transports support both names.
    const event = transport.troubles === undefined ? 'warning' : 'trouble';
    const { on } = transport as Partial<WatchedTransport>;
    this.stopListening =
      on?.call(transport, event, (warning) => this.handle(warning as TransportWarning)) ?? this.stopListening;
    for (const warning of this.list()) this.handle(warning);
  }

  /** The troubles that last. */
  list(): readonly TransportWarning[] {
    const { transport } = this.options;
    return transport.troubles?.() ?? transport.warnings?.() ?? [];
  }

  /** Nothing is heard, and no timer is left. */
  stop(): void {
    this.stopListening();
    this.disarm?.();
    this.disarm = null;
  }

  private handle(warning: TransportWarning): void {
    this.options.onWarning(warning);
    if (warning.kind === 'unreachable' && !this.trying.has(warning.peer)) this.tryOthers([warning.peer]);
  }

  private tryOthers(unreachable: readonly NodeId[]): void {
    const { clock, peers } = this.options;
    for (const id of peers.tryOthers(unreachable)) this.trying.add(id);
    if (this.trying.size === 0) return;
    this.disarm ??= clock.wakeAfter(OTHER_ADDRESS_MS, () => {
      this.disarm = null;
      this.trying.clear();
      this.tryOthers(this.list().flatMap(({ kind, peer }) => (kind === 'unreachable' ? [peer] : [])));
    });
  }
}
