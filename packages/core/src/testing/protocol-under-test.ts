import type { Random } from '@dsys/codec/random';
import type { NodeId } from '@dsys/transport';
import type { Input, Ref } from '../protocol/input.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';

/** A protocol, and what the conformance tests need in order to run it. */
export interface ProtocolUnderTest<V extends ProtocolTypes> {
  /** The protocol to test. */
  readonly protocol: Protocol<V>;
  /**
   * Returns the options of node `id` in a cluster of these nodes. Timeouts of some tens of milliseconds suit the
   * simulation.
   */
  options(nodes: readonly NodeId[], id: NodeId): V['options'];
  /**
   * Number of nodes, from 1 to 7.
   *
   * @defaultValue 3
   */
  readonly nodeCount?: number;
  /**
   * Generates a command to propose.
   *
   * @defaultValue up to 8 random bytes
   */
  command?(random: Random): Uint8Array;
  /**
   * Generates another request, such as a read, to which the core responds under `ref`.
   *
   * @defaultValue none
   */
  input?(random: Random, ref: Ref): Input<V> | null;
  /**
   * Whether proposals resolve with `applied`. If true, at least one must do so in the fault-free phase.
   *
   * @defaultValue `true`
   */
  readonly appliesProposals?: boolean;
  /**
   * Whether messages or records contain clock times, so that a run depends on its start time.
   *
   * @defaultValue `false`
   */
  readonly carriesTime?: boolean;
}
