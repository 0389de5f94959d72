import { integerWithin, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import type { Protocol, Recovered, Recovery } from '@dsys/core';
import { keyOf } from '../json.ts';
import type { Rounds, Value } from '../synchronous/rounds.ts';
import { validated } from '../synchronous/validated-protocol.ts';
import { checkNodes, valuesOf } from '../validation.ts';
import { checkMembers } from './members.ts';
import { decodeFrame, encodeFrame } from './rounds-codec.ts';
import { RoundsCore } from './rounds-core.ts';
import type { Keys, RoundFrame, RoundsOptions, RoundsTypes } from './rounds-types.ts';

const OPTION_NAMES: OptionNames<ToProtocolOptions> = { keys: true };
const NODE_OPTION_NAMES: OptionNames<RoundsOptions> = { agreement: true, nodes: true, input: true, roundMs: true };

/** Options of {@link toProtocol}. */
export interface ToProtocolOptions {
  /** Signs and verifies messages. Required if the protocol defines `signatures`. */
  readonly keys?: Keys;
}

/**
 * Wraps a synchronous protocol as a `Protocol` for the driver and the simulator. Each core takes part in one agreement.
 * The result is correct only if `roundMs` exceeds twice the maximum message delay.
 *
 * @throws TypeError if the protocol is malformed, or needs `keys` and has none.
 * @example
 * ```ts
 * import { phaseKing, toProtocol } from '@dsys/generals';
 *
 * const protocol = toProtocol(phaseKing({ traitors: 1 }));
 * ```
 */
export function toProtocol<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: ToProtocolOptions = {},
): Protocol<RoundsTypes<Message, V>> {
  valuesOf(protocol, 64);
  const { keys } = resolveOptions('toProtocol', options, OPTION_NAMES);
  const hasKeyFunctions = typeof keys?.sign === 'function' && typeof keys.verify === 'function';
  if (!hasKeyFunctions && (keys !== undefined || protocol.signatures !== undefined)) {
    throw wrongType('keys', 'an object with sign and verify', keys);
  }

  const checked = validated(protocol);
  return {
    name: 'rounds',
    recover: (given, { id, boot }: Recovery): Recovered<RoundsTypes<Message, V>> => {
      const me = checkOptions(protocol, given, id);
      return {
        core: new RoundsCore({ protocol: checked, keys: keys ?? null, options: given, me, isRestarted: boot > 1 }),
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

/** Validates the options and returns the node's number. */
function checkOptions<State, Message, V extends Value>(
  protocol: Rounds<State, Message, V>,
  options: RoundsOptions<V>,
  id: string,
): number {
  const { agreement, nodes, input, roundMs } = resolveOptions('rounds', options, NODE_OPTION_NAMES);
  checkMembers(agreement, nodes, id);
  checkNodes(nodes.length);
  const values = valuesOf(protocol, nodes.length);
  if (!values.includes(input)) throw wrongType('input', `one of ${values.join(', ')}`, input);
  integerWithin('roundMs', roundMs, 1, 3_600_000);
  return nodes.indexOf(id);
}
