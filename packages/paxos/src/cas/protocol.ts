import { resolveOptions } from '@dsys/codec';
import { inPieces, type Protocol } from '@dsys/core';
import { CAS_SPELLING, type CasSpelling } from './codec/versioned-codec.js';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.js';
import { CAS_GROUP_NAMES, type CasGroup, checkGroup } from './group.js';
import { recovering } from './recover.js';
import type { CasTypes } from './types.js';

/**
 * Registers that these nodes keep by CASPaxos, for whoever drives it: `@dsys/core`'s driver, a world of `@dsys/sim`, a hand.
 * Its commands are made by `encodeRequest`. Throws `RangeError` or `TypeError` naming a bad option.
 */
export const casPaxos = (of: CasGroup): Protocol<CasTypes> =>
  casPaxosOf(resolveOptions('casPaxos', of, CAS_GROUP_NAMES), CAS_SPELLING);

/** The same by software that reads and writes these bytes. */
export function casPaxosOf(of: CasGroup, spelling: CasSpelling): Protocol<CasTypes> {
  const group = checkGroup(of);
  return {
    name: 'cas-paxos',
    recover: inPieces((options, recovery, records) => recovering({ group, spelling }, options, recovery, records)),
    encodeMessage: (message) => spelling.encodeMessage(group, message),
    decodeMessage: (bytes) => spelling.decodeMessage(group, bytes),
    encodeRecords: (records) => spelling.encodeRecords(records),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, spelling),
  };
}
