/** Encoding of a configuration, as used in configuration entries and snapshot records. */
import { ByteReader, ByteWriter, readU8, writeU8 } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { type Configuration, configurationFault, type Member } from '../membership/configuration.ts';
import { MAX_ADDRESS_BYTES, MAX_ID_BYTES, MAX_MEMBERS, VERSION } from './limits.ts';

export const ID: f.Plain<string> = f.checked(f.string(MAX_ID_BYTES), (id) => id !== '', 'a node ID');

const MEMBER = f.struct<Member>({ id: ID, incarnation: f.positive, address: f.string(MAX_ADDRESS_BYTES) });
const MEMBERS = f.list(MEMBER, { maxCount: MAX_MEMBERS, minItemBytes: 4 });

const LISTS = f.struct<Configuration>(
  { voters: MEMBERS, outgoing: f.nullable(MEMBERS), learners: MEMBERS },
  (configuration, reader) => {
    const fault = configurationFault(configuration);
    if (fault !== null) throw reader.invalid(fault.field, fault.expected, fault.found);
  },
);

/** A configuration has a version byte of its own, because an entry outlives the frame or record that carried it. */
export const CONFIGURATION: f.Plain<Configuration> = f.nested(
  (writer, configuration) => {
    writeU8(writer, VERSION);
    LISTS.write(writer, configuration);
  },
  (reader) => {
    const version = readU8(reader, 'version');
    if (version !== VERSION) throw reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
    return LISTS.read(reader, '');
  },
);

/**
 * Encodes the payload of a `configuration` entry.
 *
 * @throws EncodeError if the configuration exceeds the limits of the format.
 * @example
 * ```ts
 * import { decodeConfiguration, encodeConfiguration } from '@dsys/raft';
 *
 * const voters = [{ id: 'n1', incarnation: 1, address: '10.0.0.1:7001' }];
 * const bytes = encodeConfiguration({ voters, outgoing: null, learners: [] });
 * console.log(decodeConfiguration(bytes).voters.length); // → 1
 * ```
 */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const writer = new ByteWriter();
  CONFIGURATION.write(writer, configuration);
  return writer.view().slice();
}

/**
 * Decodes the payload of a `configuration` entry.
 *
 * @throws DecodeError if the bytes are malformed or the configuration is invalid.
 */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const reader = new ByteReader(bytes);
  const configuration = CONFIGURATION.read(reader, '');
  reader.end();
  return configuration;
}
