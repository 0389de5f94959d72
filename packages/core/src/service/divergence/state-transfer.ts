/**
 * Transfers the state of a *donor* to a diverged member, over the peer transport. The member requests one chunk at a time, and
 * repeats a request that gets no reply. The donor encodes its state in memory, so that its own log is not compacted.
 */
import * as f from '@dsys/codec/schema';
import { type NodeId, type RequestReply, requestReply, type Transport } from '@dsys/transport';
import type { Clock } from '../../driver/time/clock.ts';
import { deadlineIn, withSignal } from '../deadline.ts';
import type { BackgroundTasks } from '../member/background-tasks.ts';
import type { Quarantine } from './quarantine.ts';
import type { ReplaceableMachine, TransferredState } from './replaceable-machine.ts';

interface ChunkRequest {
  readonly type: 'chunkRequest';
  /** Identifies the transfer among those of the sender, also across its restarts. */
  readonly transfer: number;
  /** The chunk's position, from 0. */
  readonly position: number;
}

interface Chunk {
  readonly type: 'chunk';
  /** The log index of the state. */
  readonly index: number;
  /** Empty after the last chunk. */
  readonly bytes: Uint8Array;
}

const VERSION = 1;
const MAX_CHUNK_BYTES = 256 * 1_024;
const CHUNK_OVERHEAD_BYTES = 32;
const REQUESTS = f.kinds<ChunkRequest>('request', {
  chunkRequest: { kind: 40, fields: { transfer: f.varint, position: f.varint } },
});
const REPLIES = f.kinds<Chunk>('reply', {
  chunk: { kind: 41, fields: { index: f.varint, bytes: f.bytes(MAX_CHUNK_BYTES) } },
});

/** The timeouts of the requests for one chunk. A donor scans its whole state before it encodes the first value. */
const TIMEOUTS_MS = [500, 1_000, 2_000, 4_000, 8_000];
/** Time without a request after which a donor frees a transfer. */
const IDLE_MS = 20_000;

/** The parts of a member that a transfer uses. */
export interface TransferContext {
  readonly clock: Clock;
  readonly quarantine: Pick<Quarantine, 'isExcluded'>;
  readonly replaceable: Pick<ReplaceableMachine, 'capture'>;
  readonly tasks: Pick<BackgroundTasks, 'wake'>;
}

interface Outgoing {
  readonly transfer: number;
  readonly chunks: AsyncGenerator<Chunk>;
  position: number;
  /** The chunk at `position`. */
  current: Promise<IteratorResult<Chunk>>;
  requestedAtMs: number;
}

export class StateTransfer {
  private readonly context: TransferContext;
  private readonly endpoint: RequestReply;
  private readonly outgoing = new Map<NodeId, Outgoing>();
  private lastTransfer: number;

  /** @param nonce - A random 48-bit integer that differs on every start. */
  constructor(context: TransferContext, channel: Transport, nonce: number) {
    this.context = context;
    this.lastTransfer = nonce;
    this.endpoint = requestReply(channel, {
      boot: nonce,
      lane: 'bulk',
      onRequest: (body, { from }) => this.answer(from, f.decodeVersioned(REQUESTS, VERSION, body)),
    });
  }

  /** Whether this member holds a transfer that `expire` has yet to free. */
  get isSending(): boolean {
    return this.outgoing.size > 0;
  }

  /** Resolves with the donor's complete state. It rejects if the donor refuses or does not reply, or on abort. */
  async fetch(donor: NodeId, stopped: AbortSignal): Promise<TransferredState> {
    const transfer = ++this.lastTransfer;
    const chunks: Uint8Array[] = [];
    for (;;) {
      const { index, bytes } = await this.request(
        donor,
        { type: 'chunkRequest', transfer, position: chunks.length },
        stopped,
      );
      if (bytes.length === 0) return { index, chunks: drain(chunks) };
      chunks.push(bytes);
    }
  }

  /** Frees the transfers that their recipients have finished or abandoned. */
  expire(): void {
    for (const [id, { requestedAtMs }] of this.outgoing) {
      if (this.context.clock.now() - requestedAtMs >= IDLE_MS) this.drop(id);
    }
  }

  private async request(donor: NodeId, request: ChunkRequest, stopped: AbortSignal): Promise<Chunk> {
    const { clock } = this.context;
    const body = f.encodeVersioned(REQUESTS, VERSION, request);
    const send = (signal: AbortSignal): Promise<Uint8Array | null> =>
      this.endpoint.request(donor, body, { signal }).catch((error) => (signal.aborted ? null : Promise.reject(error)));
    for (const timeoutMs of TIMEOUTS_MS) {
      const reply = await withSignal(clock, deadlineIn(clock, timeoutMs), send, stopped);
      if (reply !== null) return f.decodeVersioned(REPLIES, VERSION, reply);
    }
    throw new Error(`${donor} does not reply`);
  }

  private async answer(from: NodeId, { transfer, position }: ChunkRequest): Promise<Uint8Array> {
    const { clock, quarantine } = this.context;
    if (quarantine.isExcluded) {
      this.drop(from);
      throw new Error('its state has diverged too');
    }

    if (position === 0 && this.outgoing.get(from)?.transfer !== transfer) {
      this.drop(from);
      const chunks = this.ownChunks();
      this.outgoing.set(from, { transfer, chunks, position, current: chunks.next(), requestedAtMs: 0 });
      this.context.tasks.wake();
    }

    const outgoing = this.outgoing.get(from);
    if (outgoing?.transfer !== transfer) throw new Error('the transfer has ended');

    outgoing.requestedAtMs = clock.now();
    if (position === outgoing.position + 1) {
      outgoing.position = position;
      outgoing.current = outgoing.chunks.next();
    }

    const chunk = position === outgoing.position ? await outgoing.current : null;
    if (chunk === null || chunk.done) throw new Error(`chunk ${position} is not the next one`);
    return f.encodeVersioned(REPLIES, VERSION, chunk.value);
  }

  private async *ownChunks(): AsyncGenerator<Chunk> {
    const maxBytes = Math.min(MAX_CHUNK_BYTES, this.endpoint.maxBodyBytes - CHUNK_OVERHEAD_BYTES);
    const { index, first, rest } = await this.context.replaceable.capture();
    try {
      for (let part: IteratorResult<Uint8Array> = { value: first }; !part.done; part = await rest.next()) {
        for (let at = 0; at < part.value.length; at += maxBytes) {
          yield { type: 'chunk', index, bytes: part.value.subarray(at, at + maxBytes) };
        }
      }
      yield { type: 'chunk', index, bytes: new Uint8Array(0) };
    } finally {
      await rest.return?.();
    }
  }

  private drop(id: NodeId): void {
    void this.outgoing.get(id)?.chunks.return(undefined);
    this.outgoing.delete(id);
  }
}

/** Yields the chunks, and frees each one. */
async function* drain(chunks: Uint8Array[]): AsyncGenerator<Uint8Array> {
  while (chunks.length > 0) yield chunks.shift()!;
}
