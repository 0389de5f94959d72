/** Streams the replies to a batch. Replies that become ready in the same turn of the event loop share one write. */
import type { Clock } from '../driver/time/clock.ts';
import { encodeFrames, type Frame, MAX_BATCH_BYTES } from './batch-format.ts';

/** The body of an HTTP response. */
export interface ResponseBody {
  write(bytes: Uint8Array): unknown;
  end(bytes: Uint8Array): unknown;
}

/** Returns a function that takes each of the `count` replies once. The last reply ends the response. */
export function batchResponse(body: ResponseBody, count: number, clock: Clock): (frame: Frame) => void {
  let unanswered = count;
  let frames: Frame[] = [];
  let bytes = 0;
  let cancelFlush: (() => void) | null = null;

  const flush = (): void => {
    cancelFlush?.();
    const encoded = encodeFrames(frames);
    [frames, bytes, cancelFlush] = [[], 0, null];
    if (unanswered === 0) {
      body.end(encoded);
    } else {
      body.write(encoded);
    }
  };

  return (frame) => {
    frames.push(frame);
    bytes += frame.reply.length;
    if (--unanswered === 0 || bytes >= MAX_BATCH_BYTES) {
      flush();
    } else {
      cancelFlush ??= clock.nextTurn(flush);
    }
  };
}
