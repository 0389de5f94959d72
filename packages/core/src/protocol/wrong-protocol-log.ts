import { DecodeError } from '@dsys/codec';
import type { Position } from '@dsys/wal';

/**
 * The log contains records that this protocol did not write. The code and fields are those of the underlying
 * `DecodeError`, and `name` is `'OtherLog'`.
 */
export class WrongProtocolLog extends DecodeError {
  protected static override readonly errorBrand: string = '@dsys/core WrongProtocolLog';
  override readonly name: string = 'OtherLog';

  /**
   * @param writer - The expected writer of the log, such as `'a Raft node'`.
   * @param actualWriter - The writer that the log's records identify, if it is known.
   */
  constructor(error: DecodeError, position: Position, writer: string, actualWriter?: string) {
    super(error.code, error);
    const detail =
      actualWriter === undefined
        ? `: record ${position} belongs to another program or protocol (${error.message})`
        : `, but by ${actualWriter}`;
    this.message = `This log was not written by ${writer}${detail}. Use a separate directory for this node.`;
  }
}
