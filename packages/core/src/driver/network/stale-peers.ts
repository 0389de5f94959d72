/** Runs the peer exchange on a driver, and reports a node that it cannot help. */
import type { NodeId, Transport } from '@dsys/transport';
import { isExchangeFrame } from '../../peer-exchange/frames.ts';
import { PeerExchange } from '../../peer-exchange/peer-exchange.ts';
import type { MembershipView } from '../../protocol/core.ts';
import type { Peer } from '../../protocol/output.ts';
import type { HealthWarning } from '../telemetry/health.ts';
import type { Clock } from '../time/clock.ts';
import type { Peers } from './peers.ts';

/** A transport whose owner finds and admits unlisted members itself, as a service does. */
export interface DiscoveringTransport extends Transport {
  readonly discoversPeers: true;
}

/** The dependencies of a `StalePeers`. */
export interface StalePeersOptions {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly view: MembershipView;
  readonly peers: Peers;
  readonly send: (to: NodeId, frame: Uint8Array) => void;
}

/** Time without a leader before the warning. The exchange needs at most half of it if a known member is reachable. */
const WARN_AFTER_MS = 10_000;

/** Returns whether a node on this transport depends on its own peer list. */
export const usesPeerList = (transport: Transport): boolean =>
  transport.setPeers !== undefined && !('discoversPeers' in transport);

/**
 * Returns the warning for a node that may know none of the current members. It cannot tell that from an outage.
 *
 * @internal
 */
export const stalePeersWarning = (symptom: string): HealthWarning => ({
  code: 'stale-peers',
  detail: `${symptom}. If the other members are serving requests, this node may have missed a membership change: restart it with the current members and their addresses as the peers of its transport`,
});

/** Gives a `PeerExchange` its timer and its transport. */
export class StalePeers {
  private readonly clock: Clock;
  private readonly exchange: PeerExchange;
  private armedAtMs: number | null = null;
  private disarm: () => void = () => undefined;
  private isStopped = false;

  constructor({ id, clock, view, peers, send }: StalePeersOptions) {
    this.clock = clock;
    this.exchange = new PeerExchange(
      {
        self: id,
        view: () => view,
        peers: () => peers.list(),
        send,
        setPeers: (listed, admitted) => peers.set(listed, admitted),
      },
      this.now(),
    );
  }

  /** See `PeerExchange.stepped`. */
  stepped(now: number): void {
    this.exchange.stepped(now);
    this.arm();
  }

  /** Like `Peers.set`, but keeps the admitted peers. */
  set(listed: readonly Peer[]): void {
    this.exchange.setListed(listed);
  }

  /** See `PeerExchange.receive`. */
  receive(from: NodeId, frame: Uint8Array): boolean {
    return isExchangeFrame(frame) && this.exchange.receive(from, frame, this.now());
  }

  warnings(): HealthWarning[] {
    const leaderlessMs = this.exchange.leaderlessMs(this.now());
    if (this.isStopped || leaderlessMs < WARN_AFTER_MS) return [];
    return [stalePeersWarning(`this node has had no leader for ${Math.floor(leaderlessMs / 1000)} s`)];
  }

  /** Cancels the timer. */
  stop(): void {
    this.isStopped = true;
    this.disarm();
  }

  private arm(): void {
    const deadline = this.exchange.deadline();
    if (deadline === this.armedAtMs || this.isStopped) return;

    this.disarm();
    this.armedAtMs = deadline;
    if (deadline === null) return;
    this.disarm = this.clock.wakeAfter(Math.max(1, deadline - this.now()), () => {
      this.armedAtMs = null;
      this.exchange.tick(this.now());
      this.arm();
    });
  }

  private now(): number {
    return Math.floor(this.clock.now());
  }
}
