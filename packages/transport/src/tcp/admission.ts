/**
 * Admission control for incoming connections. It limits connections in total, per address, and while their handshake is
 * pending. At the limit of pending handshakes, the address with the most of them loses one, so a flood from one address
 * evicts only that address's connections.
 */
import { handshakeToEvict } from '../eviction.ts';
import { addressGroup } from './address.ts';

export interface AdmissionLimits {
  /** Maximum number of open incoming sockets. */
  readonly maxConnections: number;
  readonly maxConnectionsPerAddress: number;
  /** Maximum number of those sockets that are awaiting a hello, or are rejected but not yet closed. */
  readonly maxWaiting: number;
}

/** An admitted connection. */
export interface Admitted {
  readonly group: string;
  /** Ends the connection. */
  readonly evict: () => void;
}

export class AdmissionControl {
  private readonly limits: AdmissionLimits;
  private readonly byGroup = new Map<string, number>();
  /** Connections with a pending handshake, oldest first. */
  private readonly pending = new Set<Admitted>();
  private total = 0;

  constructor(limits: AdmissionLimits) {
    this.limits = limits;
  }

  get connections(): number {
    return this.total;
  }

  get waiting(): number {
    return this.pending.size;
  }

  /** Admits a connection, or returns the reason for rejecting it. May evict another pending connection. */
  enter(address: string, evict: () => void): Admitted | 'too-many' | 'too-many-from-address' {
    const group = addressGroup(address);
    const ofGroup = this.byGroup.get(group) ?? 0;
    if (ofGroup >= this.limits.maxConnectionsPerAddress) return 'too-many-from-address';
    if (this.total >= this.limits.maxConnections) return 'too-many';

    if (this.pending.size >= this.limits.maxWaiting) {
      const evicted = this.evictionCandidate();
      this.pending.delete(evicted);
      evicted.evict();
    }

    const admitted = { group, evict };
    this.total++;
    this.byGroup.set(group, ofGroup + 1);
    this.pending.add(admitted);
    return admitted;
  }

  /** Records that the connection has completed its handshake. */
  markEstablished(admitted: Admitted): void {
    this.pending.delete(admitted);
  }

  /** Records that the connection's socket has closed. */
  leave(admitted: Admitted): void {
    this.pending.delete(admitted);
    this.total--;
    const ofGroup = this.byGroup.get(admitted.group)! - 1;
    if (ofGroup === 0) {
      this.byGroup.delete(admitted.group);
    } else {
      this.byGroup.set(admitted.group, ofGroup);
    }
  }

  /** Returns a pending connection of an address with the most pending connections. */
  private evictionCandidate(): Admitted {
    const counts = new Map<string, number>();
    for (const { group } of this.pending) counts.set(group, (counts.get(group) ?? 0) + 1);
    const maxCount = Math.max(...counts.values());
    return handshakeToEvict([...this.pending].filter(({ group }) => counts.get(group) === maxCount));
  }
}
