/** The hooks through which a property observes a trial, and the interface between a trial and its nodes. */
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { CoreOf } from '../protocol/core.ts';
import type { Input } from '../protocol/input.ts';
import type { Output } from '../protocol/output.ts';
import type { Recovered, Recovery } from '../protocol/protocol.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { ProtocolUnderTest } from './protocol-under-test.ts';

/** The hooks of a property. `step` and `recover` intercept those calls, so they must also perform them. */
export interface Watch<V extends ProtocolTypes> {
  step?(core: CoreOf<V>, input: Input<V>, now: number): Output<V>[];
  /** `recover` can also be called with another boot number and time. */
  recover?(
    recover: (at?: { readonly boot: number; readonly now: number }) => Recovered<V>,
    recovery: Recovery,
    records: readonly StoredRecord[],
  ): Recovered<V>;
  sent?(message: V['message']): void;
  /**
   * Called when a compaction is durable. `before` includes the records that it appended, and `after` holds those that
   * remain.
   */
  compacted?(before: readonly StoredRecord[], after: readonly StoredRecord[]): void;
}

/** Thrown when a property is violated. It ends the trial. */
export class PropertyViolation extends Error {
  readonly property: string;

  constructor(property: string, what: string) {
    super(what);
    this.property = property;
  }
}

/** The trial, as its nodes see it. */
export interface TrialContext<V extends ProtocolTypes> {
  readonly subject: ProtocolUnderTest<V>;
  readonly watch: Watch<V>;
  readonly ids: readonly NodeId[];
  readonly now: number;
  at(ms: number, act: () => void): void;
  diskMs(): number;
  carry(from: NodeId, to: NodeId, message: V['message']): void;
  /** Reports that a state machine applied this entry. */
  decided(index: number, bytes: Uint8Array): void;
  answered(outcome: string): void;
  note(line: string): void;
}
