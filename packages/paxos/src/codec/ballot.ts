/**
 * Encoding of a ballot: `round │ incarnation │ boot │ id`, with numbers as varints. Decoding rejects ballots that no
 * node can create.
 */
import { type ByteReader, type Read, readString, readVarint, type Write, writeString, writeVarint } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import { type Ballot, isFast, isRecovery } from '../ballot.ts';
import { MAX_ROUND } from './limits.ts';

export const writeBallot: Write<Ballot> = (writer, { round, incarnation, boot, id }) => {
  writeVarint(writer, round);
  writeVarint(writer, incarnation);
  writeVarint(writer, boot);
  writeString(writer, id, MAX_ID_BYTES);
};

export const readBallot: Read<Ballot> = (reader: ByteReader) => {
  const round = readVarint(reader, 'round', MAX_ROUND);
  const incarnation = readVarint(reader, 'incarnation');
  const boot = readVarint(reader, 'boot');
  const ballot = { round, incarnation, boot, id: readString(reader, 'id', MAX_ID_BYTES) };
  const isSpecial = isFast(ballot) || isRecovery(ballot);
  if ((boot === 0) !== isSpecial || (incarnation === 0) !== isSpecial) {
    throw reader.invalid(
      'boot',
      'a positive boot and incarnation, or 0 for both in the fast and recovery ballots',
      boot,
    );
  }
  if ((ballot.id === '') !== isFast(ballot)) {
    throw reader.invalid('id', 'a node ID, or empty in the fast round', ballot.id);
  }
  return ballot;
};

export const BALLOT: f.Plain<Ballot> = f.nested(writeBallot, readBallot);

/** A ballot of Multi-Paxos or CASPaxos, which have no fast or recovery ballots. */
export const REGULAR_BALLOT: f.Plain<Ballot> = f.nested(writeBallot, (reader) => {
  const ballot = readBallot(reader, '');
  if (ballot.boot === 0) throw reader.invalid('boot', 'a boot number of at least 1', 0);
  return ballot;
});
