/** Encoding of a configuration. */
import { ByteReader, ByteWriter, isDecodeError } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import { REGULAR_BALLOT as BALLOT } from '../../codec/ballot.ts';
import type { CasMember, CasMembers } from '../members.ts';

const MAX_ADDRESS_BYTES = 255;

const VOTERS = f.checked(
  f.list(
    f.struct<CasMember>({
      id: f.string(MAX_ID_BYTES),
      incarnation: f.varint,
      since: f.varint,
      address: f.string(MAX_ADDRESS_BYTES),
    }),
    { maxCount: 100, minItemBytes: 5 },
  ),
  (voters) => voters.every(({ id }, i) => id > (voters[i - 1]?.id ?? '')),
  'nodes sorted by ID',
);

export const MEMBERS: f.Plain<CasMembers> = f.struct<CasMembers>({
  era: f.varint,
  voters: f.checked(
    VOTERS,
    (voters: readonly CasMember[], { era }: CasMembers) => (era === 0) === (voters.length === 0),
    'empty in epoch 0 and non-empty in later epochs',
  ),
  next: f.nullable({ write: VOTERS.write, read: (reader) => VOTERS.read(reader, 'voters') }),
  floor: f.nullable(BALLOT),
});

/** Encodes a configuration as the value of the membership register. */
export function encodeMembers(members: CasMembers): Uint8Array {
  const writer = new ByteWriter();
  MEMBERS.write(writer, members);
  return writer.finish();
}

/** Returns `null` if the bytes are malformed. */
export function decodeMembers(bytes: Uint8Array): CasMembers | null {
  try {
    const reader = new ByteReader(bytes);
    const members = MEMBERS.read(reader, '');
    reader.end();
    return members;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
