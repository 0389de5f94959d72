/** The peers of a simulated node. It runs the same peer exchange as a driver. */
import { type MembershipView, type Peer, PeerExchange, type PeerExchangeHost, type Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';

/** The node that owns a `PeerList`. */
export interface PeerListOwner {
  readonly id: NodeId;
  view(): MembershipView | undefined;
  send(to: NodeId, frame: Uint8Array): void;
}

export class PeerList {
  /** Null if the protocol takes no part in the peer exchange. */
  exchange: PeerExchange | null = null;
  private readonly owner: PeerListOwner;
  /** Null until the protocol lists its peers, in which case all nodes are peers. */
  private listed: readonly Peer[] | null = null;
  private admitted: readonly Peer[] = [];

  constructor(owner: PeerListOwner) {
    this.owner = owner;
  }

  /** Call it once the core exists, before its first outputs. */
  begin(now: number): this {
    if (this.owner.view() !== undefined) this.exchange = new PeerExchange(this.exchangeHost(), now);
    return this;
  }

  set(peers: readonly Peer[]): void {
    // A node that starts without knowing any member waits for one of them to add it.
    if (this.listed === null && peers.length === 0) return;
    const listed = peers.filter(({ id }) => id !== this.owner.id);
    if (this.exchange === null) {
      this.listed = listed;
    } else {
      this.exchange.setListed(listed);
    }
  }

  has(other: NodeId): boolean {
    return this.listed === null || other === this.owner.id || this.all().some(({ id }) => id === other);
  }

  /** Returns the exchange's deadline. A node that has listed no peers has none to ask, and needs no timer. */
  deadline(): number | null {
    return this.listed === null ? null : (this.exchange?.deadline() ?? null);
  }

  clone(owner: PeerListOwner): PeerList {
    const copy = new PeerList(owner);
    copy.listed = this.listed;
    copy.admitted = this.admitted;
    copy.exchange = this.exchange?.clone(copy.exchangeHost()) ?? null;
    return copy;
  }

  fingerprint(now: number, rename?: Rename): string {
    if (this.listed === null) return '';
    const listed = this.listed.map(({ id }) => rename?.(id) ?? id).sort();
    return `>${listed};${this.exchange?.fingerprint(now, rename) ?? ''}`;
  }

  private all(): readonly Peer[] {
    return [...(this.listed ?? []), ...this.admitted];
  }

  private exchangeHost(): PeerExchangeHost {
    const { owner } = this;
    return {
      self: owner.id,
      view: () => owner.view()!,
      peers: () => this.all(),
      send: owner.send,
      setPeers: (listed, admitted) => {
        this.listed = listed;
        this.admitted = admitted;
      },
    };
  }
}
