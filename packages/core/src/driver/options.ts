import { outOfRange, requireOptions, wrongType } from '@dsys/codec';
import type { NodeId, Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { warnOfUnknownOptions } from '../options-or-index.js';
import type { Protocol } from '../protocol.js';
import type { ProtocolTypes } from '../protocol-types.js';
import type { StateMachine } from '../state-machine.js';
import { checkSignal } from './admission.js';
import type { FrameAuthenticator } from './authenticator.js';
import type { Clock } from './clock.js';
import type { DriverLimits } from './limits.js';
import type { Meter } from './metrics.js';
import type { Log, Trace } from './observe.js';
import { NODE_OPTION_NAMES } from './option-names.js';

/** The parts of a node, and its options. Transport and storage belong to the driver from `start` on: it closes them. */
export interface DriverOptions<V extends ProtocolTypes> {
  readonly protocol: Protocol<V>;
  /** The protocol's own options. */
  readonly options: V['options'];
  /** The id under which the transport knows this node. */
  readonly id: NodeId;
  readonly transport: Transport;
  /** A core that persists needs one; its node ends otherwise. Default: none, and every start is the first. */
  readonly storage?: Storage;
  /** A core that applies entries needs one; its node ends otherwise. Default: none. */
  readonly stateMachine?: StateMachine;
  /** Signs and verifies frames, for a protocol that needs it. Default: none. */
  readonly guard?: FrameAuthenticator;
  /** Default: the runtime's. */
  readonly clock?: Clock;
  readonly log?: Log;
  /** OpenTelemetry's meter, or one like it. */
  readonly metrics?: Meter;
  readonly trace?: Trace<V>;
  readonly limits?: DriverLimits;
  /** Gives up the start. A node that has started is ended by `close`. */
  readonly signal?: AbortSignal;
}

/** Refuses options that can't work. Throws `TypeError` or `RangeError` naming the option. */
export function checkOptions<V extends ProtocolTypes>(given: DriverOptions<V>): void {
  const { id, transport, storage, stateMachine, protocol, guard, clock, metrics, log, trace } = requireOptions(given);
  warnOfUnknownOptions('Driver.start', given, {
    ...NODE_OPTION_NAMES,
    protocol: true,
    options: true,
    stateMachine: true,
    guard: true,
  });
  const needs: readonly (readonly [string, unknown, readonly string[]])[] = [
    ['protocol', protocol, ['recover', 'encodeMessage', 'decodeMessage', 'encodeRecords']],
    ['transport', transport, ['send', 'receive', 'close']],
    ...(storage === undefined
      ? []
      : ([
          ['storage', storage, ['load', 'append', 'compact', 'status', 'close']],
          ['storage.snapshots', storage?.snapshots, ['create', 'read', 'list', 'remove']],
        ] as const)),
    ...(stateMachine === undefined ? [] : [['stateMachine', stateMachine, ['apply', 'snapshot', 'restore']] as const]),
    ...(guard === undefined ? [] : [['guard', guard, ['open', 'seal']] as const]),
    ...(clock === undefined ? [] : [['clock', clock, ['now', 'wakeAfter', 'nextTurn']] as const]),
    ...(metrics === undefined
      ? []
      : [['metrics', metrics, ['createHistogram', 'createObservableCounter', 'createObservableGauge']] as const]),
  ];
  for (const [option, value, methods] of needs)
    for (const method of methods)
      if (typeof (value as Record<string, unknown> | null | undefined)?.[method] !== 'function')
        throw wrongType(option, `an object with ${methods.join(', ')}`, value);
  for (const [option, hook] of Object.entries({ log, trace }))
    if (hook !== undefined && typeof hook !== 'function') throw wrongType(option, 'a function', hook);
  checkSignal(given.signal);
  if (transport.self !== id) throw outOfRange('id', `"${transport.self}", as the transport is called`, id);
}
