import { BrandedError, isError } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { errorsWithRemedy } from '../../executor/failure-marks.ts';
import type { Input } from '../../protocol/input.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import { linesOf, SafetyViolation } from '../../protocol/safety-violation.ts';
import { codeOf } from '../storage/load.ts';

/** The component of a node that failed. */
export type FailedPart = 'core' | 'state-machine' | 'storage' | 'transport';

/** An input and the time at which it was stepped. */
export interface TimedInput<V extends ProtocolTypes> {
  /** The time of the step, in milliseconds. */
  readonly now: number;
  /** The input. */
  readonly input: Input<V>;
}

/** The details of a {@link NodeFailed} error. */
export interface Failure {
  /** The node's ID. */
  readonly node: NodeId;
  /** The component that failed. */
  readonly part: FailedPart;
  /** The component's error. */
  readonly cause: unknown;
  /** The last inputs that were stepped, oldest first. */
  readonly inputs: readonly TimedInput<ProtocolTypes>[];
}

const REMEDIES: Record<FailedPart, string> = {
  core: 'This is a bug in the protocol or the process: report it with error.inputs, then restart the node',
  'state-machine':
    'Fix the state machine, then restart the node: its last operation may be incomplete, and a restart applies the same entries again',
  storage: 'Restart the node, which recovers the state that is on disk',
  transport: 'Restart the node with a new transport',
};

/** A restart would read the same damaged file, so the usual remedy for a storage failure does not apply. */
export const DAMAGED_SNAPSHOT_REMEDY: string =
  "If a quorum of the members is intact, replace this node's disk: move its data directory aside, and start a " +
  'service\'s member on an empty one (on PBFT, with a new key). Otherwise, see the guide "Backups and recovery"';

const PART_NAMES: Record<FailedPart, string> = {
  core: 'its core threw',
  'state-machine': 'its state machine failed',
  storage: 'its storage failed permanently',
  transport: 'its transport failed',
};

function detailOf(part: FailedPart, cause: unknown): string {
  if (cause instanceof SafetyViolation) {
    const { evidence, remedy } = linesOf(cause);
    return remedy.length === 0 ? evidence : `${evidence} The remedy is in the log, and in error.cause.`;
  }

  const causeText = isError(cause) ? cause.message : String(cause);
  if (errorsWithRemedy.has(cause as object)) return causeText;
  const remedy = codeOf(cause) === 'snapshot-damaged' ? DAMAGED_SNAPSHOT_REMEDY : REMEDIES[part];
  return `${causeText.replace(/\.$/, '')}. ${remedy}`;
}

/**
 * The node stopped because one of its components failed. All pending requests resolved with `unknown`, and the node
 * acknowledges nothing further. `cause` is the component's error.
 *
 * @example
 * ```ts
 * import { NodeFailed } from '@dsys/core/driver';
 *
 * declare const error: unknown;
 * if (error instanceof NodeFailed) console.error(`${error.node} stopped: its ${error.part} failed`, error.cause);
 * ```
 */
export class NodeFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core NodeFailed';
  override readonly name: string = 'NodeFailed';
  /**
   * The node's core, state machine, storage or transport failed. Fix the problem in `cause`, and restart the node on
   * the same storage.
   */
  readonly code = 'node-failed';
  /** The node's ID. */
  readonly node: NodeId;
  /** The component that failed. */
  readonly part: FailedPart;
  /**
   * The last inputs that were stepped, oldest first, as plain data. If the core threw, it did so on the last one. They
   * contain application data, so the property is not enumerable, and is left out when the error is printed.
   */
  readonly inputs: readonly TimedInput<ProtocolTypes>[];

  constructor({ node, part, cause, inputs }: Failure) {
    super(`node ${node} has stopped, ${PART_NAMES[part]}: ${detailOf(part, cause)}`, { cause });
    this.node = node;
    this.part = part;
    this.inputs = inputs;
    Object.defineProperty(this, 'inputs', { enumerable: false });
  }
}

/** A method was called on a closed node. */
export class NodeClosed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core NodeClosed';
  override readonly name: string = 'NodeClosed';
  /** The call came after `close()`. Use another node, or restart this one from its storage. */
  readonly code = 'node-closed';

  constructor(node: NodeId) {
    super(`node ${node} is closed`);
  }
}

type Applied = Extract<Input<ProtocolTypes>, { readonly type: 'applied' }>;

/**
 * A ring buffer of a node's last inputs. Only the newest `applied` input keeps its results, because retaining many
 * batches of results would promote them out of the garbage collector's young generation.
 */
export class LastInputs<V extends ProtocolTypes> {
  private readonly inputs: (Input<V> | undefined)[];
  private readonly times: number[];
  private count = 0;
  /** The slot of the newest `applied`. */
  private appliedAt = 0;

  constructor(size: number) {
    this.inputs = new Array<Input<V> | undefined>(size).fill(undefined);
    this.times = new Array<number>(size).fill(0);
  }

  note(input: Input<V>, now: number): void {
    const at = this.count++ % this.inputs.length;
    if (input.type === 'applied') {
      const before = this.inputs[this.appliedAt];
      if (before?.type === 'applied') {
        this.inputs[this.appliedAt] = { type: 'applied', index: (before as Applied).index };
      }
      this.appliedAt = at;
    }
    this.inputs[at] = input;
    this.times[at] = now;
  }

  /** Oldest first. */
  list(): TimedInput<V>[] {
    const size = this.inputs.length;
    const list: TimedInput<V>[] = [];
    for (let i = Math.max(0, this.count - size); i < this.count; i++) {
      list.push({ now: this.times[i % size]!, input: this.inputs[i % size]! });
    }
    return list;
  }
}
