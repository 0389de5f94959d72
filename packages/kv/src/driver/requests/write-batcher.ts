/**
 * Combines the simple writes of one turn of the event loop into one log entry. Each still has its own revision and
 * result, but they share the cost of the session, the forwarding and the entry, which stays in memory until a snapshot.
 * They also share a deadline, so a write with another timeout starts a new batch.
 *
 * A write that waits takes only its encoding and one promise.
 */
import { ByteWriter } from '@dsys/codec';
import type { Clock } from '@dsys/core/driver';
import { encodeCommand, type Result, WRITE, type Write } from '../../store/commands.ts';
import { REQUEST } from '../../store/request-codec.ts';

const MAX_BATCH_WRITES = 256;
/** A batch is sent once it has this size, and a larger write is sent alone. */
export const MAX_BATCH_BYTES: number = 64 * 1024;

/** One result per write. It is a promise if that write is being repeated. */
export type BatchResults = readonly (Result | Promise<Result>)[];

/** Applies a batch. It must copy the bytes before it returns. */
type Send = (command: Uint8Array, writes: number, timeoutMs: number | undefined) => Promise<BatchResults>;

interface Batch {
  /** Only `writes` can create leases, but `batch` is more compact. */
  readonly type: 'batch' | 'writes';
  readonly timeoutMs: number | undefined;
  readonly results: Promise<BatchResults>;
  writes: number;
  resolve(results: Promise<BatchResults>): void;
  cancelFlush(): void;
}

export class WriteBatcher {
  private readonly clock: Clock;
  private readonly send: Send;
  private readonly writer = new ByteWriter();
  private readonly heads: Readonly<Record<Batch['type'], Uint8Array>>;
  private batch: Batch | null = null;

  constructor(clock: Clock, quotaBytes: number, send: Send) {
    this.clock = clock;
    this.send = send;
    this.heads = {
      batch: encodeCommand({ type: 'batch', quotaBytes, requests: [] }).slice(),
      writes: encodeCommand({ type: 'writes', quotaBytes, writes: [] }).slice(),
    };
  }

  add<T>(write: Write, timeoutMs: number | undefined, responseOf: (result: Result) => T): Promise<T> {
    const { writer } = this;
    if (timeoutMs !== this.batch?.timeoutMs || (write.lease !== null && this.batch?.type === 'batch')) this.flush();
    const batch = this.batch ?? this.open(write.lease === null ? 'batch' : 'writes', timeoutMs);
    if (batch.type === 'batch') {
      REQUEST.write(writer, write.request);
    } else {
      WRITE.write(writer, write);
    }

    const position = batch.writes++;
    if (batch.writes === MAX_BATCH_WRITES || writer.length >= MAX_BATCH_BYTES) this.flush();
    return batch.results.then((results) => {
      const result = results[position]!;
      return 'then' in result ? result.then(responseOf) : responseOf(result);
    });
  }

  /** Sends the waiting writes now, so that a later command does not overtake them. */
  flush(): void {
    const { batch, writer } = this;
    if (batch === null) return;
    this.batch = null;
    batch.cancelFlush();
    batch.resolve(this.send(writer.view(), batch.writes, batch.timeoutMs));
    writer.reset();
  }

  private open(type: Batch['type'], timeoutMs: number | undefined): Batch {
    const head = this.heads[type];
    const at = this.writer.claim(head.length);
    this.writer.buffer.set(head, at);
    const { promise: results, resolve } = Promise.withResolvers<BatchResults>();
    this.batch = { type, timeoutMs, results, writes: 0, resolve, cancelFlush: this.clock.nextTurn(() => this.flush()) };
    return this.batch;
  }
}
