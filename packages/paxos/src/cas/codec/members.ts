/**
 * Encoding of a configuration: `era │ voters │ 0, or 1 and next voters │ 0, or 1 and floor`. A list is a count followed
 * by `id │ incarnation │ since │ address` per member.
 */
import {
  ByteReader,
  ByteWriter,
  isDecodeError,
  type Read,
  readList,
  readNullable,
  readString,
  readVarint,
  type Write,
  writeList,
  writeNullable,
  writeString,
  writeVarint,
} from '@dsys/codec';
import { MAX_ID_BYTES } from '@dsys/transport';
import { writeBallot } from '../../codec/ballot.js';
import type { CasMember, CasMembers } from '../members.js';
import { readProposersBallot } from './votes.js';

const LIMITS = { maxCount: 100, minItemBytes: 5 };
const MAX_ADDRESS_BYTES = 255;

export const writeMembers: Write<CasMembers> = (writer, { era, voters, next, floor }) => {
  writeVarint(writer, era);
  writeVoters(writer, voters);
  writeNullable(writer, next, writeVoters);
  writeNullable(writer, floor, writeBallot);
};

const writeVoters: Write<readonly CasMember[]> = (writer, voters) =>
  writeList(writer, voters, (to, { id, incarnation, since, address }) => {
    writeString(to, id, MAX_ID_BYTES);
    writeVarint(to, incarnation);
    writeVarint(to, since);
    writeString(to, address, MAX_ADDRESS_BYTES);
  });

export const readMembers: Read<CasMembers> = (reader) => {
  const era = readVarint(reader, 'era');
  const voters = readVoters(reader, 'voters');
  if ((era === 0) !== (voters.length === 0))
    throw reader.invalid('voters', 'empty in epoch 0 and non-empty in later epochs', voters.length);
  const next = readNullable(reader, 'next', (of) => readVoters(of, 'voters'));
  return { era, voters, next, floor: readNullable(reader, 'floor', readProposersBallot) };
};

function readVoters(reader: ByteReader, field: string): readonly CasMember[] {
  const voters = readList(reader, field, LIMITS, (of) => ({
    id: readString(of, 'id', MAX_ID_BYTES),
    incarnation: readVarint(of, 'incarnation'),
    since: readVarint(of, 'since'),
    address: readString(of, 'address', MAX_ADDRESS_BYTES),
  }));
  for (let i = 0; i < voters.length; i++)
    if (voters[i]!.id <= (voters[i - 1]?.id ?? '')) throw reader.invalid(field, 'nodes sorted by ID', voters[i]!.id);
  return voters;
}

/** Encodes a configuration as the value of the membership register. */
export function encodeMembers(members: CasMembers): Uint8Array {
  const writer = new ByteWriter();
  writeMembers(writer, members);
  return writer.finish();
}

/** Returns `null` if the bytes are malformed. */
export function decodeMembers(bytes: Uint8Array): CasMembers | null {
  try {
    const reader = new ByteReader(bytes);
    const members = readMembers(reader, '');
    reader.end();
    return members;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
