/**
 * Limits the connections of strangers. A stranger costs a socket until it has said its hello, so strangers are counted:
 * in all, by address, and while they wait. When too many wait, the address that has most of them loses the one that has
 * waited longest. A peer's hello arrives within a round trip. So a thousand silent connections can't keep a peer out,
 * and a single address that opens them without end can't even end a peer's wait.
 */
import { assert } from '@dsys/codec';
import { addressGroup } from './address.js';

export interface DoorLimits {
  /** Most accepted sockets that are open at a time. */
  readonly maxConnections: number;
  readonly maxConnectionsPerAddress: number;
  /** Most of these that may be strangers: without a hello, or refused and not closed yet. */
  readonly maxWaiting: number;
}

/** A connection that the door let in. */
export interface Guest {
  readonly group: string;
  /** Ends the connection. */
  readonly evict: () => void;
}

export class Door {
  private readonly limits: DoorLimits;
  private readonly byGroup = new Map<string, number>();
  /** Connections without a hello, in the order in which they came. */
  private readonly waitingGuests = new Set<Guest>();
  private total = 0;

  constructor(limits: DoorLimits) {
    this.limits = limits;
  }

  get connections(): number {
    return this.total;
  }

  get waiting(): number {
    return this.waitingGuests.size;
  }

  /** Lets a connection in, or returns the reason against it. It may end another connection that waits. */
  enter(address: string, evict: () => void): Guest | 'too-many' | 'too-many-from-address' {
    const group = addressGroup(address);
    const ofGroup = this.byGroup.get(group) ?? 0;
    if (ofGroup >= this.limits.maxConnectionsPerAddress) return 'too-many-from-address';
    if (this.total >= this.limits.maxConnections) return 'too-many';
    if (this.waitingGuests.size >= this.limits.maxWaiting) {
      const longest = this.longestOfMost();
      this.waitingGuests.delete(longest);
      longest.evict();
    }
    const guest = { group, evict };
    this.total++;
    this.byGroup.set(group, ofGroup + 1);
    this.waitingGuests.add(guest);
    return guest;
  }

  /** The guest has said its hello, and is a peer. */
  letIn(guest: Guest): void {
    this.waitingGuests.delete(guest);
  }

  /** The guest's socket is closed. */
  leave(guest: Guest): void {
    this.waitingGuests.delete(guest);
    this.total--;
    const ofGroup = this.byGroup.get(guest.group)! - 1;
    if (ofGroup === 0) this.byGroup.delete(guest.group);
    else this.byGroup.set(guest.group, ofGroup);
  }

  /** The guest that has waited longest, among those of the address with most waiting guests. */
  private longestOfMost(): Guest {
    const counts = new Map<string, number>();
    for (const { group } of this.waitingGuests) counts.set(group, (counts.get(group) ?? 0) + 1);
    const most = Math.max(...counts.values());
    const longest = [...this.waitingGuests].find(({ group }) => counts.get(group) === most);
    assert(longest !== undefined, 'when too many guests wait, at least one waits');
    return longest;
  }
}
