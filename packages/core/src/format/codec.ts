import { checked, nested, type Plain, string } from '@dsys/codec/schema';
import { type Identity, readIdentity, writeIdentity } from '../protocol/identity.ts';

/**
 * The codec of one release. It reads all format versions up to `highest`, and encodes each message and record in the
 * version that the value specifies. Upgrade tests run clusters whose nodes differ only in their codec.
 *
 * `Group` is the configuration that frames identify. `Stored` is the content of one log record.
 */
export interface Codec<Group, Message, Record, Stored = Record> {
  readonly highest: number;
  encodeMessage(group: Group, message: Message): Uint8Array;
  decodeMessage(group: Group, bytes: Uint8Array): Message;
  encodeRecords(records: readonly Record[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): Stored;
}

/** The first field of every protocol's identity record. */
export const IDENTITY: Plain<Identity> = /* @__PURE__ */ nested(writeIdentity, readIdentity);

/** The name of a snapshot. It must be a portable file name, by the same rule as in `@dsys/wal`. */
export const snapshotNameField = (maxBytes: number): Plain<string> =>
  checked(string(maxBytes), (name) => /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name), 'the name of a snapshot');
