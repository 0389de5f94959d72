/** Encoding of snapshot metadata, used in the snapshot record and in every chunk. */
import { type ByteReader, type Read, readString, readVarint, type Write, writeString, writeVarint } from '@dsys/codec';
import type { LogSnapshot } from '../entry.js';
import { MAX_NAME_BYTES } from './limits.js';
import { readEras, writeEras } from './members.js';

/** Multi-Paxos slots have no term, so all snapshots use this constant. */
export const TERM = 1;

/** `name │ index │ timeMs │ bytes │ checksum │ eras` */
export const writeSnapshot: Write<LogSnapshot> = (writer, { name, index, timeMs, bytes, checksum, eras }) => {
  writeString(writer, name, MAX_NAME_BYTES);
  writeVarint(writer, index);
  writeVarint(writer, timeMs);
  writeVarint(writer, bytes);
  writeString(writer, checksum, MAX_NAME_BYTES);
  writeEras(writer, eras);
};

export const readSnapshot: Read<LogSnapshot> = (reader: ByteReader) => {
  const name = readString(reader, 'name', MAX_NAME_BYTES);
  // The same rule as in `@dsys/wal`: the name must be a portable file name.
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name)) throw reader.invalid('name', 'a valid snapshot name', name);
  const index = readVarint(reader, 'index');
  if (index === 0) throw reader.invalid('index', '1..2^53-1', 0);
  const timeMs = readVarint(reader, 'timeMs');
  const bytes = readVarint(reader, 'bytes');
  const checksum = readString(reader, 'checksum', MAX_NAME_BYTES);
  const eras = readEras(reader);
  if (eras.length === 0 || eras[0]!.from > index + 1 || eras.some((era) => era.index > index))
    throw reader.invalid(
      'eras',
      `the configuration of slot ${index + 1}, and later ones chosen in slots up to ${index}`,
      'others',
    );
  return { name, index, term: TERM, timeMs, bytes, checksum, eras };
};
