/**
 * Combines the simple writes of one turn of the event loop into one log entry. Each still has its own revision and
 * result, but they share the cost of the session, the forwarding and the entry, which stays in memory until a snapshot.
 * They also share a deadline, so a write with another timeout starts a new batch.
 */
import { ByteWriter } from '@dsys/codec';
import type { Clock } from '@dsys/core/driver';
import { decodeResults, encodeCommand, type Result, WRITE, type Write } from '../store/commands.js';
import { REQUEST } from '../store/request-codec.js';

const MAX_BATCH_WRITES = 256;
/** A batch is sent once it has this size, and a larger write is sent alone. */
export const MAX_BATCH_BYTES: number = 64 * 1024;

/** Applies a command, and resolves with its result. It must copy the bytes before it returns. */
type Send = (command: Uint8Array, writes: number, timeoutMs: number | undefined) => Promise<Uint8Array>;

export class WriteBatcher {
  private readonly clock: Clock;
  private readonly send: Send;
  private readonly writer = new ByteWriter();
  private readonly heads: Readonly<Record<'batch' | 'writes', Uint8Array>>;
  /** The command that is being built. Only `writes` can create leases, but it requires format level 5. */
  private type: 'batch' | 'writes' = 'batch';
  private waiting: { resolve(result: Result): void; reject(error: unknown): void }[] = [];
  private timeoutMs: number | undefined;
  private cancelFlush: (() => void) | null = null;

  constructor(clock: Clock, quotaBytes: number, send: Send) {
    this.clock = clock;
    this.send = send;
    this.heads = {
      batch: encodeCommand({ type: 'batch', quotaBytes, requests: [] }).slice(),
      writes: encodeCommand({ type: 'writes', quotaBytes, writes: [] }).slice(),
    };
  }

  add(write: Write, timeoutMs?: number): Promise<Result> {
    const { writer } = this;
    if (timeoutMs !== this.timeoutMs || (write.lease !== null && this.type === 'batch')) this.flush();
    this.timeoutMs = timeoutMs;
    if (this.waiting.length === 0) {
      this.type = write.lease === null ? 'batch' : 'writes';
      const head = this.heads[this.type];
      const at = writer.claim(head.length);
      writer.buffer.set(head, at);
      this.cancelFlush = this.clock.nextTurn(() => this.flush());
    }
    if (this.type === 'batch') REQUEST.write(writer, write.request);
    else WRITE.write(writer, write);
    return new Promise((resolve, reject) => {
      if (this.waiting.push({ resolve, reject }) === MAX_BATCH_WRITES || writer.length >= MAX_BATCH_BYTES) this.flush();
    });
  }

  /** Sends the waiting writes now, so that a later command does not overtake them. */
  flush(): void {
    const { waiting, writer } = this;
    if (waiting.length === 0) return;
    this.waiting = [];
    this.cancelFlush!();
    this.send(writer.view(), waiting.length, this.timeoutMs).then(
      (results) => {
        for (const [i, result] of decodeResults(results).entries()) waiting[i]!.resolve(result);
      },
      (error: unknown) => {
        for (const { reject } of waiting) reject(error);
      },
    );
    writer.reset();
  }
}
