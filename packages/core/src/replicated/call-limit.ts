/** The size limit of a call, and the error for exceeding it. */
import { NotApplied } from './errors.ts';

export interface CallLimit {
  readonly maxBytes: number;
  /** Sentences that name the setting behind the limit, and the remedy. */
  readonly explanation: string;
}

export const tooLarge = ({ maxBytes, explanation }: CallLimit): NotApplied =>
  new NotApplied('too-large', `The call exceeds the limit of ${maxBytes} bytes. ${explanation}`);

/** The highest value of the option `maxCommandBytes`. */
export const MAX_COMMAND_BYTES: number = 8 * 2 ** 20;

/** A client does not know the limit of its members, so it refuses only what none of them could accept. */
export const CLIENT_CALL_LIMIT: CallLimit = {
  maxBytes: MAX_COMMAND_BYTES,
  explanation: 'No maxCommandBytes allows more. Send less data per call.',
};

/** Returns the lowest of a member's limits: its option, and the space for a call in a log record and in a frame. */
export function memberCallLimit(maxCommandBytes: number, recordBytes: number, frameBytes: number): CallLimit {
  const maxBytes = Math.min(maxCommandBytes, recordBytes, frameBytes);
  if (maxBytes === MAX_COMMAND_BYTES) return CLIENT_CALL_LIMIT;
  if (maxBytes === frameBytes) return { maxBytes, explanation: FRAME_LIMIT };
  if (maxBytes === recordBytes) return { maxBytes, explanation: RECORD_LIMIT };
  return { maxBytes, explanation: 'Send less data per call, or raise maxCommandBytes on all members.' };
}

const FRAME_LIMIT =
  "A call must fit in one frame. Send less data per call. If you pass your own transport, you can also raise its maxFrameBytes, or the NATS broker's max_payload, and restart all members.";
const RECORD_LIMIT =
  'A call must fit in one log record. Send less data per call, or raise maxRecordBytes on all members: in place of dir, pass storage: await openLog(dir, { maxRecordBytes }) from @dsys/wal/file.';
