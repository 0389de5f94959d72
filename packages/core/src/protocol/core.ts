import type { NodeId } from '@dsys/transport';
import type { Input } from './input.ts';
import type { Output, Peer } from './output.ts';
import type { ProtocolTypes } from './protocol-types.ts';

/**
 * The deterministic state machine of one protocol node.
 *
 *     receive, propose, timeout, persisted, applied … ──► step(input, now) ──► send, persist, apply, answer …
 *
 * A core is plain data. It uses no `await`, clock, `Math.random`, socket or disk, and returns its side effects as
 * outputs. The same state and input produce the same outputs and next state in every runtime.
 *
 * **Persist before sending.** A message that depends on a term, ballot, vote or log entry being durable must be sent in
 * the `persisted` step or later, not in the step that requests the write. Other messages, such as a rejection or the
 * appends of a leader whose own vote is durable, may be sent immediately.
 */
export interface Core<In, Out> {
  /**
   * Processes one input and returns the outputs to perform, in order. It is never called reentrantly. A core that
   * throws is never stepped again, because its state is unknown.
   *
   * @param now - Monotonic time in milliseconds, as a safe integer. It may jump forward.
   */
  step(input: In, now: number): Out[];

  /**
   * Returns the time at which the core needs a `timeout` input, or `null` if it needs none. `timeout` is never early.
   */
  deadline(): number | null;

  /**
   * Returns the number and size of the committed entries that the core withholds until the state machine catches up, or
   * `null` if there are none. The driver counts them as lag: with too many, the node returns `busy` and is not ready.
   */
  applyBacklog?(): { readonly entries: number; readonly bytes: number } | null;

  /**
   * Defined by a core that accepts a `SlowLinkHint` as an input. The driver calls it once.
   *
   * @internal
   */
  slowLinkHooks?(): SlowLinkHooks;

  /**
   * Defined by a core that follows a leader which its configuration does not list, and whose peers do not lie. Its node
   * then takes part in the peer exchange. The view always shows the core's current state.
   *
   * @internal
   */
  membershipView?(): MembershipView | undefined;

  /** Returns an independent copy. Entries and messages are immutable, so copies can share them. */
  clone(): this;

  /**
   * Returns a canonical string of all state that can affect the core's behavior. Two cores with equal fingerprints must
   * behave identically from then on.
   *
   * Make times relative to `now`, and persist IDs relative to the last one issued. Order per-peer fields by the renamed
   * IDs. Include writes that are not yet durable, because a crash can lose them.
   */
  fingerprint(now: number, rename?: Rename): string;
}

/**
 * The information about a core that the driver needs in order to detect slow links.
 *
 * @internal
 */
export interface SlowLinkHooks {
  /** The shortest silence after which the core suspects a peer, in ms. */
  readonly timeoutMs: number;
  /** Returns whether the core is waiting for this peer. Two followers, for example, exchange no messages. */
  expectsFrames(peer: NodeId): boolean;
}

/**
 * The information about a core that the peer exchange needs.
 *
 * @internal
 */
export interface MembershipView {
  leader(): NodeId | null;
  /** Returns the last entry that this node knows to be committed. */
  committed(): LogPosition;
  /** Returns the members of the configurations that follow a committed entry, oldest configuration first. */
  membersAfter(committed: LogPosition): readonly LoggedMember[];
}

/**
 * Identifies a log entry. `term` is 0 in a protocol that uses only committed configurations.
 *
 * @internal
 */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/**
 * A member, with the log index of a configuration that lists it.
 *
 * @internal
 */
export interface LoggedMember extends Peer {
  readonly index: number;
}

/** A permutation of node IDs. A model checker uses it for symmetry reduction. */
export type Rename = (id: NodeId) => NodeId;

/** The {@link Core} of a protocol with the types `V`. */
export type CoreOf<V extends ProtocolTypes> = Core<Input<V>, Output<V>>;
