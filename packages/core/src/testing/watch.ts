/** How a law looks at a trial, the error that it throws, and the part of a trial that its nodes need. */
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { CoreOf } from '../core.js';
import type { Input } from '../input.js';
import type { Output } from '../output.js';
import type { Recovered, Recovery } from '../protocol.js';
import type { ProtocolTypes } from '../protocol-types.js';
import type { ProtocolUnderTest } from './protocol-under-test.js';

/**
 * The hooks of a law. `step` and `recover` stand between the world and a core: they must do that work, and may look at
 * it.
 */
export interface Watch<V extends ProtocolTypes> {
  step?(core: CoreOf<V>, input: Input<V>, now: number): Output<V>[];
  /** `recover` may be tried in another boot, at another time. */
  recover?(
    recover: (at?: { readonly boot: number; readonly now: number }) => Recovered<V>,
    recovery: Recovery,
    records: readonly StoredRecord[],
  ): Recovered<V>;
  sent?(message: V['message']): void;
  /**
   * A compaction is durable: the disk's records before it, with those that it appends, and the records that are left.
   */
  compacted?(before: readonly StoredRecord[], after: readonly StoredRecord[]): void;
}

/** Thrown from wherever a law is seen to be broken; ends the trial. */
export class Broken extends Error {
  readonly law: string;

  constructor(law: string, what: string) {
    super(what);
    this.law = law;
  }
}

/** The world as its nodes see it. */
export interface Surroundings<V extends ProtocolTypes> {
  readonly subject: ProtocolUnderTest<V>;
  readonly watch: Watch<V>;
  readonly ids: readonly NodeId[];
  readonly now: number;
  at(ms: number, act: () => void): void;
  diskMs(): number;
  carry(from: NodeId, to: NodeId, message: V['message']): void;
  /** A state machine was given this entry. */
  decided(index: number, bytes: Uint8Array): void;
  answered(outcome: string): void;
  note(line: string): void;
}
