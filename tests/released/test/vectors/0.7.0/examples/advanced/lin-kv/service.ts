/**
 * The interface between the client-facing servers and the replication protocols:
 *
 *     stdin and stdout, by Maelstrom's protocol   maelstrom.ts ──┐               ┌──► raft.ts         ┐
 *                                                                ├──► Service ───┼──► multi-paxos.ts  ┴──► log.ts ──► store.ts
 *     TCP, by a protocol of its own               port.ts ───────┘               └──► caspaxos.ts ──► register.ts
 */
import type { RestartOptions } from '@dsys/raft/driver';

/** A node's dependencies and configuration. */
export interface Parts
  extends Pick<RestartOptions, 'id' | 'incarnation' | 'transport' | 'storage' | 'snapshotAfterBytes'> {
  /** The initial members, used if the disk is empty. */
  readonly members: readonly { readonly id: string; readonly address?: string }[];
  /** Whether a node with an empty disk joins an existing cluster. */
  readonly join?: boolean;
}

/** A replication protocol. */
export interface Protocol {
  readonly name: string;
  /** Protocol number for the handshake. Peers reject a mismatch. */
  readonly number: number;
  /**
   * Starts the node. A restarted node reads the membership from disk. Unlike the library, this program treats an empty
   * disk as a new node, so never start it on an empty directory in place of a lost one.
   */
  start(parts: Parts): Promise<Service>;
}

export interface Service {
  /** Performs a linearizable read on any node. */
  get(key: string, signal?: AbortSignal): Promise<Found>;
  /** Proposes a session command or a named operation. Both are deduplicated. */
  propose(command: Uint8Array, signal?: AbortSignal): Promise<Proposed>;
  /** The current leader, as far as this node knows. */
  leader(): string | null;
  /** Admin commands, by name. */
  readonly orders: Readonly<Record<string, (order: Readonly<Record<string, unknown>>) => unknown>>;
  /** Calls `listener` for operational events, and `onFailure` if the node stops because of an error. */
  watch(listener: (event: object) => void, onFailure: (failure: Error) => void): void;
  close(): Promise<void>;
}

/** A request that did not succeed, with the reason. */
export interface Refusal {
  readonly outcome: string;
  /** The leader, if known. */
  readonly hint?: string | null;
}

/** The value of a key (`null` if missing), or the reason why the read failed. */
export type Found = { readonly outcome: 'found'; readonly value: Uint8Array | null } | Refusal;

/** The result of a command, or the reason why there is none. */
export type Proposed = { readonly outcome: 'applied'; readonly answer: Uint8Array } | Refusal;
