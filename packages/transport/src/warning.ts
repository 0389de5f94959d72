import type { NodeId } from './transport.ts';

/**
 * A persistent problem that the transport cannot fix and that needs an operator. Later releases may add kinds, but
 * existing ones keep their meaning.
 */
export type TransportWarning = UnreachablePeer | DuplicateNodeId | ExpiringCertificate | FrameTooLarge;

/** A peer has been unreachable for at least the connect timeout. The warning clears when the peer connects. */
export interface UnreachablePeer {
  readonly kind: 'unreachable';
  /** The unreachable peer. */
  readonly peer: NodeId;
  /** The dialed address with its credentials masked, or an empty string if the transport has no addresses. */
  readonly address: string;
  /** Reason for the latest failed attempt, from the transport's list of reasons. */
  readonly reason: string;
  /** Human-readable description. */
  readonly detail: string;
}

/**
 * Two processes use the same node ID, for example because a machine was cloned or a node was started twice. The newer
 * process stays connected, and the older one is rejected while that lasts. The warning clears 30 seconds after the last
 * rejection. Over NATS, the newer process waits instead, and has this warning until the older one has stopped. With
 * message ports, the latest port wins without a warning.
 */
export interface DuplicateNodeId {
  readonly kind: 'claimed-twice';
  /** The duplicated ID, which may be this node's. */
  readonly peer: NodeId;
  /**
   * Addresses of the connected process and the rejected process, in that order. An unknown address is an empty string.
   */
  readonly addresses: readonly [string, string];
  /** Human-readable description. */
  readonly detail: string;
}

/**
 * A node's TLS certificate expires soon or has expired. The warning clears when the node presents a renewed
 * certificate.
 */
export interface ExpiringCertificate {
  readonly kind: 'certificate';
  /** The certificate's node, which may be this node. */
  readonly peer: NodeId;
  /** Expiry time in milliseconds since the Unix epoch. */
  readonly expiresAt: number;
  /** Human-readable description. */
  readonly detail: string;
}

/**
 * A node's protocol has a message for a peer that exceeds the frame limit. Nodes report this warning, because a transport
 * only returns `too-large`. It clears 30 seconds after the last attempt.
 */
export interface FrameTooLarge {
  readonly kind: 'frame-too-large';
  /** The peer that cannot receive the message. */
  readonly peer: NodeId;
  /** Human-readable description. */
  readonly detail: string;
}

/** Maximum number of reported reasons remembered per warning. It bounds memory if a peer's address keeps changing. */
const MAX_REASONS = 64;

/** The active warnings: at most one per kind and node. */
export class ActiveWarnings {
  private readonly active = new Map<string, { latest: TransportWarning; readonly reported: Set<string> }>();

  /**
   * Records a warning. Returns whether to emit it: it is new, or has a reason or address that has not been reported
   * yet.
   */
  begin(warning: TransportWarning): boolean {
    const key = keyOf(warning.kind, warning.peer);
    const reason = reasonOf(warning);
    const known = this.active.get(key);
    if (known === undefined) {
      this.active.set(key, { latest: warning, reported: new Set([reason]) });
      return true;
    }

    known.latest = warning;
    if (known.reported.has(reason)) return false;

    if (known.reported.size >= MAX_REASONS) known.reported.clear();
    known.reported.add(reason);
    return true;
  }

  end(kind: TransportWarning['kind'], peer: NodeId): void {
    this.active.delete(keyOf(kind, peer));
  }

  /** Returns the active warnings, oldest first. */
  list(): TransportWarning[] {
    return [...this.active.values()].map(({ latest }) => latest);
  }
}

/** Returns the deduplication key. An active warning is emitted again for each new key. */
function reasonOf(warning: TransportWarning): string {
  switch (warning.kind) {
    case 'unreachable':
      return `${warning.reason} ${warning.address}`;
    case 'certificate':
      return String(warning.expiresAt);
    case 'claimed-twice':
    case 'frame-too-large':
      return '';
  }
}

const keyOf = (kind: string, peer: NodeId): string => `${kind} ${peer}`;
