/** Encoding of a vote and its ballot history. Votes are the hot path, so they are encoded by hand. */
import {
  type ByteReader,
  type ByteWriter,
  readList,
  readNullable,
  readVarint,
  writeList,
  writeNullable,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { compareBallots } from '../../ballot.ts';
import { REGULAR_BALLOT as BALLOT, writeBallot } from '../../codec/ballot.ts';
import { MAX_VALUE_BYTES } from '../../codec/limits.ts';
import { type CasVote, MAX_RUNS, NO_RUNS, type Run } from '../vote.ts';

const VALUE = f.nullable(f.ownedBytes(MAX_VALUE_BYTES));

export const VOTE: f.Plain<CasVote> = f.nested(writeVote, readVote);

function writeVote(writer: ByteWriter, vote: CasVote): void {
  writeRun(writer, vote);
  VALUE.write(writer, vote.value);
  writeList(writer, vote.earlier, writeRun);
  writeNullable(writer, vote.forgotten, writeBallot);
}

function writeRun(writer: ByteWriter, { ballot, since }: Run): void {
  writeBallot(writer, ballot);
  writeVarint(writer, since);
}

function readRun(reader: ByteReader): Run {
  const ballot = BALLOT.read(reader, 'ballot');
  const since = readVarint(reader, 'since', ballot.round);
  if (since === 0) throw reader.invalid('since', `1..${ballot.round}`, 0);
  return { ballot, since };
}

const RUNS = { maxCount: MAX_RUNS, minItemBytes: 6 };

/** Avoids allocating a list in the common case of a key that only one node changes. */
function readRuns(reader: ByteReader): readonly Run[] {
  if (reader.bytes[reader.offset] !== 0) return readList(reader, 'earlier', RUNS, readRun);
  reader.offset++;
  return NO_RUNS;
}

function readVote(reader: ByteReader): CasVote {
  const { ballot, since } = readRun(reader);
  const value = VALUE.read(reader, 'value');
  const earlier = readRuns(reader);
  let later = ballot;
  for (const run of earlier) {
    if (compareBallots(run.ballot, later) >= 0) {
      throw reader.invalid('earlier', 'runs in descending ballot order', run.ballot.round);
    }
    later = run.ballot;
  }
  return { ballot, since, value, earlier, forgotten: readNullable(reader, 'forgotten', BALLOT.read) };
}
