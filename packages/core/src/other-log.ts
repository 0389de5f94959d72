import { DecodeError } from '@dsys/codec';
import type { Position } from '@dsys/wal';

/** A disk has records that this protocol doesn't write. Its code and fields are those of the `DecodeError`. */
export class WrongProtocolLog extends DecodeError {
  override readonly name: string = 'OtherLog';

  /** `writer` says whose log it should be: 'a Raft node'. */
  constructor(error: DecodeError, position: Position, writer: string) {
    const { message } = error;
    super(error.code, error);
    this.message = `This log was not written by ${writer}: record ${position} is of another program, or of another protocol (${message}). Give the node a folder of its own.`;
  }
}
