import type { NodeId } from '@dsys/transport';
import type { Input } from './input.js';
import type { Output } from './output.js';
import type { ProtocolTypes } from './protocol-types.js';

/**
 * A protocol as a value and a function:
 *
 *      receive, propose, timeout, persisted, applied … ──► step(input, now) ──► send, persist, apply, answer …
 *
 * A core is plain data. It has no `await`, no clock, no `Math.random`, no socket and no disk; it returns its wishes as
 * outputs. From the same state the same input gives the same outputs and the same next state, in every runtime.
 *
 * The rule that all others serve: **a core never says what it has not been told is durable.** A message that claims a
 * term, a ballot, a vote or a place in the log leaves in the step `persisted` and in none before it: not in the step
 * that asks for the write. A message without such a claim (a leader's appends once its own vote is durable, a refusal)
 * may leave at once.
 */
export interface Core<In, Out> {
  /**
   * Takes one input and returns the outputs to perform, in order. `now` is a safe integer, milliseconds of a clock that
   * never goes back, and may jump forward. Never called from within itself. A core that threw is dead: its state is
   * unknown.
   */
  step(input: In, now: number): Out[];

  /**
   * When the core wants `timeout`, which is stepped once `now` has reached this, never before. `null`: it wants none.
   */
  deadline(): number | null;

  /**
   * Decided entries that the core gives out only once the state machine has applied more, and their bytes. The driver counts them as lag:
   * its node is busy, and not ready, when there are too many. `null`, or no such method: there are none.
   */
  applyBacklog?(): { readonly entries: number; readonly bytes: number } | null;

  /** @deprecated Use `applyBacklog`. If a core has both methods, only this one is called. */
  heldBack?(): { readonly entries: number; readonly bytes: number } | null;

  /** The same state, to be changed apart. Cheap: entries and messages are immutable and shared. */
  clone(): this;

  /**
   * All state that can affect the core's behaviour, as text: two cores with equal fingerprints behave alike for ever.
   * Times are relative to `now`, persist ids to the last one issued. Fields that are kept by peer stand in the order of
   * the renamed ids. Writes that are not yet known to be durable are part of it: a crash may lose them.
   */
  fingerprint(now: number, rename?: Rename): string;
}

/** Other names for nodes, for a checker that takes states for equal which differ in names only. */
export type Rename = (id: NodeId) => NodeId;

/** The core of a protocol with these words. */
export type CoreOf<V extends ProtocolTypes> = Core<Input<V>, Output<V>>;
