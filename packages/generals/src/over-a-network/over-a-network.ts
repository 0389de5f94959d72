import { type OptionNames, requireOptions, resolveOptions, wrongType } from '@dsys/codec';
import type { Protocol, Recovered, Recovery } from '@dsys/core';
import { checkInteger, checkNodes, valuesOf } from '../checked.js';
import { guarded } from '../guarded.js';
import { checkMembers } from '../members.js';
import { keyOf } from '../plain.js';
import type { Rounds, Value } from '../rounds.js';
import { decodeFrame, encodeFrame } from './frames.js';
import { RoundsCore } from './rounds-core.js';
import type { Keys, RoundFrame, RoundsOptions, RoundsTypes } from './types.js';

const OPTION_NAMES: OptionNames<ToProtocolOptions> = { keys: true };

/** The part of a network that a harness does without. */
export interface ToProtocolOptions {
  /** Makes and checks signatures. A protocol that signs needs it. */
  readonly keys?: Keys;
}

/**
 * Makes a protocol in rounds one that `@dsys/core/driver` runs over a transport, and `@dsys/sim` in a simulated world. Each
 * core takes part in one agreement. Throws `TypeError` for what is no protocol, and for signatures without keys.
 */
export function toProtocol<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: ToProtocolOptions = {},
): Protocol<RoundsTypes<Message, V>> {
  valuesOf(protocol, 64);
  const { keys } = resolveOptions('toProtocol', options, OPTION_NAMES);
  const isAble = typeof keys?.sign === 'function' && typeof keys.verify === 'function';
  if (!isAble && (keys !== undefined || protocol.signatures !== undefined))
    throw wrongType('keys', 'an object with sign and verify', keys);
  const watched = guarded(protocol);
  return {
    name: 'rounds',
    recover: (given, { id, boot }: Recovery): Recovered<RoundsTypes<Message, V>> => {
      const me = checkOptions(protocol, given, id);
      return {
        core: new RoundsCore({ protocol: watched, keys: keys ?? null, options: given, me, isRestarted: boot > 1 }),
        outputs: [],
      };
    },
    encodeMessage: encodeFrame,
    decodeMessage: (bytes) => decodeFrame(bytes) as RoundFrame<Message>,
    encodeRecords: () => [],
    fingerprintMessage: ({ agreement, round, said }) => keyOf([agreement, round, said]),
    fingerprintRecords: () => '',
  };
}

/** The node's number. Throws `TypeError` or `RangeError` naming the option. */
function checkOptions<State, Message, V extends Value>(
  protocol: Rounds<State, Message, V>,
  options: RoundsOptions<V>,
  id: string,
): number {
  const { agreement, nodes, input, roundMs } = requireOptions(options);
  checkMembers(agreement, nodes, id);
  checkNodes(nodes.length);
  const values = valuesOf(protocol, nodes.length);
  if (!values.includes(input)) throw wrongType('input', `one of ${values.join(', ')}`, input);
  checkInteger('roundMs', roundMs, 1, 3_600_000);
  return nodes.indexOf(id);
}
