import type { NodeId, Transport } from '@dsys/transport';
import type { Peer } from '../../protocol/output.ts';

/** Callbacks for rejected and changed peer addresses. */
export interface PeersHooks {
  /** The transport rejected an address. */
  readonly onRefused: (error: unknown) => void;
  /** The configured address differs from the one in the log. */
  readonly onConfigured: (peer: NodeId, configured: string, logged: string) => void;
  /** A peer's address changed, because the log has a newer one or the previous one was unreachable. */
  readonly onMoved: (peer: NodeId, address: string, before: string) => void;
}

/**
 * Passes the protocol's peers to the transport. A peer's address has two sources: the log, and the transport's
 * configuration at startup. Machines can get new addresses while a cluster is down, so the more recent source wins:
 *
 *     log        n2 is at A ─────────────────────────── n2 is at C
 *     start                  configured: n2 is at B
 *     dialed                 B ──────────────────────── C
 *
 * Configured peers that the log does not contain remain peers until the membership in the log changes. The peer
 * exchange can admit further ones.
 *
 * The configuration can also be stale, so the driver alternates between both addresses of an unreachable peer.
 *
 * An address in the log is replicated to every node. If the transport rejects it, the node must keep running and keep
 * its other peers. Otherwise one bad address would stop every node on every start.
 */
export class Peers {
  private readonly transport: Transport;
  private readonly hooks: PeersHooks;
  /** The addresses that the transport is using. */
  private taken: ReadonlyMap<NodeId, string> = new Map();
  /** The addresses configured at startup, unless the log has a newer one. They are empty if the transport needs none. */
  private readonly configured = new Map<NodeId, string>();
  /** The addresses in the log at startup. Null until the protocol has reported its peers. */
  private outdated: ReadonlyMap<NodeId, string> | null = null;
  /** Peers that are dialed at the log's address, because their configured address was unreachable. */
  private readonly asLogged = new Set<NodeId>();
  /** The peers that the protocol last reported. */
  private named: readonly Peer[] = [];
  private admitted: readonly Peer[] = [];

  constructor(transport: Transport, hooks: PeersHooks) {
    this.transport = transport;
    this.hooks = hooks;
  }

  /** Gives the transport's configured addresses precedence over those that are currently in the log. */
  preferConfigured(): void {
    for (const [id, address] of this.transport.peerAddresses?.() ?? []) {
      if (id !== this.transport.self) this.configured.set(id, address);
    }
  }

  /** Sets the protocol's peers, and those that the peer exchange has admitted. */
  set(peers: readonly Peer[], admitted: readonly Peer[] = []): void {
    this.named = peers;
    this.admitted = admitted;
    const before = this.taken;
    this.outdated ??= this.compare(peers);
    const wanted = new Map([
      ...admitted.map(({ id, address }) => [id, address] as const),
      ...this.addedPeers(peers),
      ...peers.map((peer) => [peer.id, this.newestOf(peer)] as const),
    ]);
    if (this.tryAll(wanted) !== null) this.addUsable(wanted);
    for (const [id, address] of this.taken) {
      const last = before.get(id);
      if (last !== undefined && last !== address) this.hooks.onMoved(id, address, last);
    }
  }

  /** Switches each of these peers to its other address, if it has two. Returns the IDs of those that were switched. */
  switchAddresses(unreachable: readonly NodeId[]): readonly NodeId[] {
    const switchable = this.named.filter(
      ({ id, address }) =>
        unreachable.includes(id) &&
        this.outdated?.get(id) === address &&
        (this.configured.get(id) || address) !== address,
    );
    for (const { id } of switchable) if (!this.asLogged.delete(id)) this.asLogged.add(id);
    if (switchable.length > 0) this.set(this.named, this.admitted);
    return switchable.map(({ id }) => id);
  }

  has(id: NodeId): boolean {
    return this.taken.has(id);
  }

  /** The peers and addresses that were passed to the transport. */
  list(): Peer[] {
    return Array.from(this.taken, ([id, address]) => ({ id, address }));
  }

  /** Returns the log's addresses at startup, and reports those that differ from the configuration. */
  private compare(peers: readonly Peer[]): ReadonlyMap<NodeId, string> {
    for (const { id, address } of peers) {
      const configured = this.configured.get(id);
      if (configured && configured !== address) this.hooks.onConfigured(id, configured, address);
    }
    return new Map(peers.map(({ id, address }) => [id, address]));
  }

  /**
   * Returns the configured peers that are not in the log, until the log's membership changes. They may have joined
   * while this node was down, and may be the only nodes left that can inform it. A service keeps such peers itself,
   * because it knows when it has caught up.
   */
  private addedPeers(peers: readonly Peer[]): readonly (readonly [NodeId, string])[] {
    if ('discoversPeers' in this.transport) return [];

    const logged = this.outdated!;
    const isUnchanged = peers.length === logged.size && peers.every(({ id }) => logged.has(id));
    return isUnchanged ? [...this.configured].filter(([id]) => !logged.has(id)) : [];
  }

  private newestOf({ id, address }: Peer): string {
    const configured = this.configured.get(id);
    if (!configured) return address;
    if (this.outdated?.get(id) === address) return this.asLogged.has(id) ? address : configured;
    this.configured.delete(id);
    return address;
  }

  /** Adds the new addresses one at a time, so that a rejected address does not drop any other peer. */
  private addUsable(wanted: ReadonlyMap<NodeId, string>): void {
    let usable = new Map([...this.taken].filter(([id]) => wanted.has(id)));
    for (const [id, address] of wanted) {
      if (usable.get(id) === address) continue;
      const more = new Map(usable).set(id, address);
      const error = this.tryAll(more);
      if (error === null) {
        usable = more;
      } else {
        this.hooks.onRefused(error);
      }
    }
    this.tryAll(usable);
  }

  /** Passes these peers to the transport. Returns the error if it rejects them, in which case nothing has changed. */
  private tryAll(peers: ReadonlyMap<NodeId, string>): unknown {
    try {
      this.transport.setPeers?.(peers);
    } catch (error) {
      return error;
    }
    this.taken = peers;
    return null;
  }
}
