/** The bytes of a round's frame: version u8 (1) ‖ agreement ‖ round varint ‖ messages as JSON ‖ signatures, each a string. */
import {
  ByteReader,
  ByteWriter,
  readList,
  readString,
  readU8,
  readVarint,
  writeList,
  writeString,
  writeU8,
  writeVarint,
} from '@dsys/codec';
import { keyOf, readJson } from '../json.ts';
import { AGREEMENT_BYTES } from './members.ts';
import type { RoundFrame } from './rounds-types.ts';

const VERSION = 1;

export function encodeFrame({ agreement, round, said, signatures }: RoundFrame): Uint8Array {
  const writer = new ByteWriter();
  writeU8(writer, VERSION);
  writeString(writer, agreement, AGREEMENT_BYTES);
  writeVarint(writer, round);
  writeString(writer, keyOf(said));
  writeList(writer, signatures, writeString);
  return writer.finish();
}

export function decodeFrame(bytes: Uint8Array): RoundFrame {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', String(VERSION), version, 'decode-unknown-version');
  const agreement = readString(reader, 'agreement', AGREEMENT_BYTES);
  const round = readVarint(reader, 'round');
  const said = readJson(reader, 'said', (value): value is unknown[] => Array.isArray(value));
  const limits = { maxCount: bytes.length, minItemBytes: 1 };
  const signatures = readList(reader, 'signatures', limits, (inner, field) => readString(inner, field, bytes.length));
  reader.end();
  return { agreement, round, said, signatures };
}
