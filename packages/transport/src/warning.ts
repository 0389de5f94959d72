import type { NodeId } from './transport.js';

/**
 * A fault that an operator should know of, since the transport can't repair it. `peer` is the node concerned: a peer,
 * or this node itself. `detail` is a sentence for people. New kinds may join, and no kind changes its meaning.
 */
export type TransportWarning = UnreachablePeer | DuplicateNodeId | ExpiringCertificate;

/** This node has tried to reach the peer for the length of a connect time-out, and still does. It ends when the peer is up. */
export interface UnreachablePeer {
  readonly kind: 'unreachable';
  readonly peer: NodeId;
  /** The address that this node dials; empty where the carrier has none. */
  readonly address: string;
  /** Why the latest attempt failed: one of the carrier's reasons. */
  readonly reason: string;
  readonly detail: string;
}

/**
 * Two processes say that they are `peer`: a machine was cloned, or a node was started twice. The process that came later
 * stays connected, and the earlier one is refused while it does. It ends half a minute after the last refusal.
 */
export interface DuplicateNodeId {
  readonly kind: 'claimed-twice';
  readonly peer: NodeId;
  /**
   * The addresses of the connected process and of the refused one, in this order. An address is empty when this node
   * doesn't know it.
   */
  readonly addresses: readonly [string, string];
  readonly detail: string;
}

/** The certificate that `peer` shows runs out soon, or has run out. It ends when the node shows a newer one. */
export interface ExpiringCertificate {
  readonly kind: 'certificate';
  readonly peer: NodeId;
  /** The end of its validity, in milliseconds since 1970. */
  readonly expiresAt: number;
  readonly detail: string;
}

/**
 * After this many reasons, known ones are reported again. It bounds the memory for a peer whose address changes all the
 * time.
 */
const MAX_REASONS = 64;

/** The warnings that last: at most one of each kind for each node. */
export class ActiveWarnings {
  private readonly lasting = new Map<string, { latest: TransportWarning; readonly told: Set<string> }>();

  /**
   * Records a warning. Returns whether it is news: the warning is new, or has a reason or address that it has not had
   * since it began.
   */
  begin(warning: TransportWarning): boolean {
    const key = keyOf(warning.kind, warning.peer);
    const reason = reasonOf(warning);
    const known = this.lasting.get(key);
    if (known === undefined) {
      this.lasting.set(key, { latest: warning, told: new Set([reason]) });
      return true;
    }
    known.latest = warning;
    if (known.told.has(reason)) return false;
    if (known.told.size >= MAX_REASONS) known.told.clear();
    known.told.add(reason);
    return true;
  }

  end(kind: TransportWarning['kind'], peer: NodeId): void {
    this.lasting.delete(keyOf(kind, peer));
  }

  /** The warnings in the order in which they began. */
  list(): TransportWarning[] {
    return [...this.lasting.values()].map(({ latest }) => latest);
  }
}

/** A lasting warning is reported again when this text changes. */
function reasonOf(warning: TransportWarning): string {
  switch (warning.kind) {
    case 'unreachable':
      return `${warning.reason} ${warning.address}`;
    case 'certificate':
      return String(warning.expiresAt);
    case 'claimed-twice':
      return '';
  }
}

const keyOf = (kind: string, peer: NodeId): string => `${kind} ${peer}`;
