/** The parts of a mock next release that all protocols share. `@dsys/codec/upgrade-testing` defines its format. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '../protocol/protocol.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { Codec } from './codec.ts';

type Versioned = { readonly version?: number };

/** Returns a codec that also reads and writes the mock version. The records of one write must have the same version. */
export function mockNextCodec<Group, Message extends Versioned, Record extends Versioned, Stored>(
  codec: Codec<Group, Message, Record, Stored>,
): Codec<Group, Message, Record, Stored> {
  return {
    highest: NEXT_VERSION,
    encodeMessage: (group, message) => toVersion(message.version, codec.encodeMessage(group, message)),
    decodeMessage: (group, bytes) => withVersion(bytes, codec.decodeMessage(group, toVersion1(bytes))),
    encodeRecords: (records) => codec.encodeRecords(records).map((bytes) => toVersion(records[0]!.version, bytes)),
    decodeRecord: (bytes) => withVersion(bytes, codec.decodeRecord(toVersion1(bytes))),
  };
}

function withVersion<T>(bytes: Uint8Array, decoded: T): T {
  if (bytes[0] !== NEXT_VERSION) return decoded;
  if (Array.isArray(decoded)) return decoded.map((each) => withVersion(bytes, each)) as T;
  return { ...decoded, version: NEXT_VERSION };
}

/**
 * Returns the protocol with a decoder that turns frames of the mock version into `noop`, a message without effect. A
 * production node drops frames that it cannot decode, but the simulator treats them as failures.
 */
export const ignoringNextVersion = <V extends ProtocolTypes>(
  protocol: Protocol<V>,
  noop: V['message'],
): Protocol<V> => ({
  ...protocol,
  decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? noop : protocol.decodeMessage(bytes)),
});
