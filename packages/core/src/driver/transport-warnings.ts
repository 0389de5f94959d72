import type { NodeId, Transport, Trouble, WatchedTransport } from '@dsys/transport';
import type { Clock } from './clock.js';
import type { Peers } from './peers.js';

/** The parts that a watch connects. */
export interface TroubleWatchOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly peers: Peers;
  readonly onTrouble: (trouble: Trouble) => void;
}

/**
 * How often the other address of an unreachable peer gets its turn. The transport tries an address for some seconds
 * before it calls the peer unreachable.
 */
const OTHER_ADDRESS_MS = 30_000;

/** Hears the troubles of the transport, and tries the other address of a peer that has two. */
export class TroubleWatch {
  private readonly options: TroubleWatchOptions;
  private stopListening: () => void = () => undefined;
  private disarm: (() => void) | null = null;
  /** Peers whose other address has its turn now. */
  private readonly trying = new Set<NodeId>();

  constructor(options: TroubleWatchOptions) {
    this.options = options;
  }

  /** Hears troubles from now on, and those that last already. A transport that reports none is left alone. */
  begin(): void {
    const { transport } = this.options;
    if (transport.troubles === undefined) return;
    const { on } = transport as Partial<WatchedTransport>;
    this.stopListening =
      on?.call(transport, 'trouble', (trouble) => this.hear(trouble as Trouble)) ?? this.stopListening;
    for (const trouble of transport.troubles()) this.hear(trouble);
  }

  /** The troubles that last. */
  list(): readonly Trouble[] {
    return this.options.transport.troubles?.() ?? [];
  }

  /** Nothing is heard, and no timer is left. */
  stop(): void {
    this.stopListening();
    this.disarm?.();
    this.disarm = null;
  }

  private hear(trouble: Trouble): void {
    this.options.onTrouble(trouble);
    if (trouble.kind === 'unreachable' && !this.trying.has(trouble.peer)) this.tryOthers([trouble.peer]);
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
