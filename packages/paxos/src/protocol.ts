import { resolveOptions } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { fingerprintMessage, fingerprintRecords } from './codec/fingerprints.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import { checkInstance, INSTANCE_NAMES, type PaxosInstance } from './instance.js';
import { recover } from './recover.js';
import type { PaxosTypes } from './types.js';

/**
 * Single-decree Paxos between the nodes of one instance, for whoever drives it: `@dsys/core`'s driver, a world of
 * `@dsys/sim`, a hand. Throws `RangeError` or `TypeError` for a bad instance, and `NonIntersectingQuorums`.
 */
export function paxos(of: PaxosInstance): Protocol<PaxosTypes> {
  return paxosOf(resolveOptions('paxos', of, INSTANCE_NAMES), SPELLING);
}

/** The same with the bytes of another release: see `Spelling`. */
export function paxosOf(of: PaxosInstance, spelling: Spelling): Protocol<PaxosTypes> {
  const instance = checkInstance(of);
  return {
    name: 'paxos',
    recover: (options, recovery, records, now) => recover(instance, options, recovery, records, now, spelling),
    encodeMessage: (message) => spelling.encodeMessage(instance, message),
    decodeMessage: (bytes) => spelling.decodeMessage(instance, bytes),
    encodeRecords: spelling.encodeRecords,
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, spelling),
  };
}
