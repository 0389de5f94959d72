import { Sessions } from '../duplicate-id.js';
import type { Reach } from '../reach.js';
import type { Lane, NodeId } from '../transport.js';
import type { Address } from './address.js';
import type { Link } from './link.js';
import { type Claim, type ClaimOnConnection, compareLives, type Life } from './tie-break.js';

/** A remote node: its address, its two lanes, and the highest incarnation and boot count seen from it. */
export class Peer {
  readonly id: NodeId;
  address: Address;
  readonly reach: Reach;
  readonly control: Link;
  readonly bulk: Link;
  latest: Life | null = null;
  /** The sessions seen with the latest incarnation and boot count. */
  private readonly sessions = new Sessions();

  constructor(id: NodeId, address: Address, reach: Reach, link: (lane: Lane) => Link) {
    this.id = id;
    this.address = address;
    this.reach = reach;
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

  /** Returns the address of a connected process that has this peer's ID and is newer than `claim`, or `null`. */
  laterThan(claim: Claim): string | null {
    const later = this.links.find(({ standing }) => standing !== null && this.isBefore(claim, standing.claim));
    return later?.standing?.address ?? null;
  }

  /** Decides whether a new connection may take over a lane. See `tie-break.ts`. */
  judge(lane: Lane, candidate: ClaimOnConnection): 'take' | 'stale' | 'duplicate' | 'claimed-twice' {
    const ruling = this.link(lane).judge(candidate, this.latest);
    return ruling === 'take' && this.laterThan(candidate.claim) !== null ? 'claimed-twice' : ruling;
  }

  /** Records a process as the peer's newest, and closes the connections of older processes. */
  meet(claim: Claim): void {
    const { incarnation, boot, session } = claim;
    if (this.latest === null || compareLives(claim, this.latest) > 0) this.sessions.clear();
    this.latest = { incarnation, boot };
    this.sessions.letIn(session);
    for (const link of this.links)
      if (link.standing !== null && this.isBefore(link.standing.claim, claim)) link.supersede();
  }

  private isBefore(a: Claim, b: Claim): boolean {
    const lives = compareLives(a, b);
    return lives !== 0 ? lives < 0 : this.sessions.isBefore(a.session, b.session);
  }
}
