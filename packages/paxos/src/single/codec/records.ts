/** Storage format of single-decree Paxos: `version │ kind │ fields`. */
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import { BALLOT } from '../../codec/ballot.ts';
import { VERSION } from '../../codec/limits.ts';
import type { PaxosRecord } from '../record.ts';
import { VALUE } from './messages.ts';

const RECORDS = f.kinds<PaxosRecord>('record', {
  identity: { kind: 1, fields: { identity: IDENTITY, mark: f.u32 } },
  promise: { kind: 2, fields: { ballot: BALLOT } },
  vote: { kind: 3, fields: { ballot: BALLOT, value: VALUE } },
  chosen: { kind: 4, fields: { value: VALUE } },
  forgot: { kind: 5, fields: {} },
});

/** Encodes the records of one write, in order. */
export const encodeRecords = (records: readonly PaxosRecord[]): Uint8Array[] =>
  records.map((record) => f.encodeVersioned(RECORDS, VERSION, record));

/** Decodes a record. Throws `DecodeError` if it is malformed. The caller must not modify `bytes` afterwards. */
export const decodeRecord = (bytes: Uint8Array): PaxosRecord => f.decodeVersioned(RECORDS, VERSION, bytes);
