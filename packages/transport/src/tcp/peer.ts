import { Sessions } from '../duplicate-id.ts';
import type { Reachability } from '../reachability.ts';
import type { Lane, NodeId } from '../transport.ts';
import type { Address } from './address.ts';
import type { Link } from './link.ts';
import { type ConnectionIdentity, compareRuns, type PeerIdentity, type ProcessRun } from './tie-break.ts';

/** A remote node: its address, its two lanes, and the highest incarnation and boot count seen from it. */
export class Peer {
  readonly id: NodeId;
  address: Address;
  readonly reachability: Reachability;
  readonly control: Link;
  readonly bulk: Link;
  latest: ProcessRun | null = null;
  /** The sessions seen with the latest incarnation and boot count. */
  private readonly sessions = new Sessions();

  constructor(id: NodeId, address: Address, reachability: Reachability, link: (lane: Lane) => Link) {
    this.id = id;
    this.address = address;
    this.reachability = reachability;
    this.control = link('control');
    this.bulk = link('bulk');
  }

  get links(): readonly [Link, Link] {
    return [this.control, this.bulk];
  }

  link(lane: Lane): Link {
    return lane === 'bulk' ? this.bulk : this.control;
  }

  /** Whether both lanes are connected. */
  get isUp(): boolean {
    return this.control.isUp && this.bulk.isUp;
  }

  /** Returns the address of a connected process that has this peer's ID and is newer than `identity`, or `null`. */
  laterThan(identity: PeerIdentity): string | null {
    const later = this.links.find(
      ({ established }) => established !== null && this.isBefore(identity, established.identity),
    );
    return later?.established?.address ?? null;
  }

  /** Decides whether a new connection may take over a lane. See `tie-break.ts`. */
  decide(lane: Lane, candidate: ConnectionIdentity): 'take' | 'stale' | 'duplicate' | 'claimed-twice' {
    const decision = this.link(lane).decide(candidate, this.latest);
    return decision === 'take' && this.laterThan(candidate.identity) !== null ? 'claimed-twice' : decision;
  }

  /** Records a process as the peer's newest, and closes the connections of older processes. */
  recordProcess(identity: PeerIdentity): void {
    const { incarnation, boot, session } = identity;
    if (this.latest === null || compareRuns(identity, this.latest) > 0) this.sessions.clear();
    this.latest = { incarnation, boot };
    this.sessions.add(session);
    for (const link of this.links) {
      if (link.established !== null && this.isBefore(link.established.identity, identity)) link.supersede();
    }
  }

  private isBefore(a: PeerIdentity, b: PeerIdentity): boolean {
    const order = compareRuns(a, b);
    return order !== 0 ? order < 0 : this.sessions.isBefore(a.session, b.session);
  }
}
