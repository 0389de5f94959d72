import type { WatchedTransport } from '../events.ts';
import type { Flushable } from '../flush.ts';
import type { NodeId } from '../transport.ts';
import type { Credentials } from './tls.ts';

/** The state of one peer; see `TcpTransport.peers`. */
export interface PeerStatus {
  /** The peer's ID. */
  readonly id: NodeId;
  /** The peer's configured address. */
  readonly address: string;
  /** Whether both lanes are connected. */
  readonly isUp: boolean;
  /** The negotiated protocol version, or `null` while the control lane is down. */
  readonly protocol: number | null;
  /** The highest incarnation seen from the peer, or `null` before its first connection. */
  readonly incarnation: number | null;
  /** The highest boot count seen in that incarnation, or `null` before the first connection. */
  readonly boot: number | null;
  /** Bytes queued or being written on the control lane. */
  readonly controlBytes: number;
  /** Bytes queued or being written on the bulk lane. */
  readonly bulkBytes: number;
}

/**
 * A TCP transport, created by {@link openTcp}. A peer is `up` when both lanes are connected. It is `down` when either
 * lane disconnects, although the other lane keeps working. `down` and `rejected` events carry one of {@link REASONS}.
 */
export interface TcpTransport extends WatchedTransport, Flushable {
  /** The listen address with the actual port, or `null` if the node only dials. */
  readonly address: string | null;

  /**
   * Replaces the peers: dials the new ones and disconnects the removed ones. A changed address applies to the next
   * dial. If an ID or address is invalid, it throws and changes nothing.
   */
  setPeers(peers: ReadonlyMap<NodeId, string>): void;

  /**
   * Rotates the certificate and the trusted CAs. It closes the connections that the new `ca` and `crl` would refuse, and
   * no others. Peers whose CA was dropped are disconnected one at a time, within 2 seconds.
   *
   * If the credentials are invalid or do not name this node, it throws and changes nothing.
   */
  setCredentials(credentials: Credentials): void;

  /** The current state of each peer. */
  peers(): PeerStatus[];

  /** Disconnects from all peers gracefully. Resolves when every socket has closed, within 250 ms. */
  close(): Promise<void>;
}
