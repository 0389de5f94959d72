import { DecodeError } from '@dsys/codec';
import type { Position } from '@dsys/wal';

/**
 * The log contains records that this protocol did not write. The code and fields are those of the underlying
 * `DecodeError`, and `name` is `'OtherLog'`.
 */
export class WrongProtocolLog extends DecodeError {
  override readonly name: string = 'OtherLog';

  /** @param writer - The expected writer of the log, such as `'a Raft node'`. */
  constructor(error: DecodeError, position: Position, writer: string) {
    const { message } = error;
    super(error.code, error);
    this.message = `This log was not written by ${writer}: record ${position} belongs to another program or protocol (${message}). Use a separate directory for this node.`;
  }
}
