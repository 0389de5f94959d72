import { resolveOptions } from '@dsys/codec';
import { incrementalRecovery, type Protocol } from '@dsys/core';
import { CAS_CODEC, type CasCodec } from './codec/versioned-codec.ts';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.ts';
import { CAS_GROUP_NAMES, type CasGroup, checkGroup } from './group.ts';
import { recovering } from './recover.ts';
import type { CasTypes } from './types.ts';

/**
 * Returns CASPaxos as a protocol without I/O, for `@dsys/sim`, `@dsys/check` or a custom driver. Create its commands
 * with {@link encodeRequest}. To run it in a service, use `CasRegister` from `@dsys/paxos/driver`.
 *
 * @throws `RangeError` or `TypeError` if an option is invalid.
 * @example
 * ```ts
 * import { casPaxos, encodeRequest } from '@dsys/paxos';
 *
 * const protocol = casPaxos({ cluster: 'flags', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * const command = encodeRequest({ key: 'dark-mode', change: 'set', argument: Uint8Array.of(1) });
 * ```
 */
export const casPaxos = (of: CasGroup): Protocol<CasTypes> =>
  casPaxosOf(resolveOptions('casPaxos', of, CAS_GROUP_NAMES), CAS_CODEC);

/** Like `casPaxos`, with the codec of another release. */
export function casPaxosOf(of: CasGroup, codec: CasCodec): Protocol<CasTypes> {
  const group = checkGroup(of);
  return {
    name: 'cas-paxos',
    recover: incrementalRecovery((options, recovery, records) =>
      recovering({ group, codec }, options, recovery, records),
    ),
    encodeMessage: (message) => codec.encodeMessage(group, message),
    decodeMessage: (bytes) => codec.decodeMessage(group, bytes),
    encodeRecords: (records) => codec.encodeRecords(records),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, codec),
  };
}
