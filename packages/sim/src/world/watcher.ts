import type { Input, Output, ProtocolTypes } from '@dsys/core';
import type { Frame } from './network.ts';
import type { PendingOperation } from './operations.ts';
import type { SimNode } from './sim-node.ts';

/** Callbacks that notify a scheduler of events, so that it does not have to enumerate the enabled actions. */
export interface Watcher<V extends ProtocolTypes> {
  /** Called when a frame is sent. */
  sent(frame: Frame): void;
  /** Called when a flush starts. The scheduler decides when it completes. */
  flushing(node: SimNode<V>): void;
  /** Called when the node's state machine has pending work. */
  applying(node: SimNode<V>): void;
  /** Called when a snapshot task starts. */
  owing(node: SimNode<V>): void;
  /** Called after each step of the node. Its deadline may have changed. */
  stepped(node: SimNode<V>, input: Input<V> | null, outputs: readonly Output<V>[]): void;
  /** Called when an operation completes. */
  answered(asked: PendingOperation, type: 'ok' | 'fail' | 'info', value: unknown): void;
}
