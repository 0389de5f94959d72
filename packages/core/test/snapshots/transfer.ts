/** A sender, a receiver and their disks: the minimal use of `@dsys/core/snapshots` by a protocol. */
import { MemorySnapshots } from '@dsys/wal';
import * as chunks from '../../src/snapshots/index.ts';

export const RETRY_MS = 100;
const OPTIONS = { chunkBytes: 64, retryMs: RETRY_MS };

type Message = chunks.Chunk | { readonly index: number; readonly term: number; readonly offset: number | null };

export class SnapshotTransfer {
  now = 0;
  /** Messages in flight. A test can alter each one, or drop it by returning null. */
  wire: Message[] = [];
  harm: (message: Message) => Message | null = (message) => message;
  readonly digest: (() => chunks.Digest) | undefined;

  readonly sender: chunks.Sender & { snapshot: chunks.SnapshotHead; disk: MemorySnapshots } & chunks.Digester;
  readonly peer: chunks.PeerProgress = { sending: null, matchIndex: 0 };
  readonly receiver: chunks.Receiver = { receiving: null };
  readonly disk: MemorySnapshots = new MemorySnapshots();
  /** The snapshot that the receiver has completed, and the number of chunks that it took. */
  received: chunks.SnapshotHead | null = null;
  written = 0;
  private names = 0;

  constructor(bytes: Uint8Array, digest?: () => chunks.Digest) {
    this.digest = digest;
    const disk = new MemorySnapshots();
    this.sender = {
      chunkReads: [],
      digesting: null,
      disk,
      snapshot: { ...store(disk, 'taken-1', bytes), index: 7, term: 2 },
    };
  }

  /** Makes the sender compute the digest of its snapshot. */
  seal(): void {
    const { sender } = this;
    this.perform((out) => chunks.startDigesting(sender, sender.snapshot, this.digest!, 64, out));
  }

  start(): void {
    const { sender, peer } = this;
    this.perform((out) => chunks.startSending(sender, peer, sender.snapshot, OPTIONS, this.now, out));
    this.settle();
  }

  /** Advances time, and runs the sender's heartbeat. */
  wait(ms: number): void {
    this.now += ms;
    const { sender, peer } = this;
    this.perform((out) => chunks.retrySending(sender, peer, sender.snapshot, OPTIONS, this.now, out));
    this.settle();
  }

  bytesOf({ name }: { readonly name: string }): Uint8Array {
    return this.disk.read(name, 0, 1 << 20);
  }

  /** The loop is bounded, because a rejected snapshot restarts immediately and could repeat forever. */
  private settle(): void {
    for (let left = 100; left > 0 && this.wire.length > 0; left--) {
      const harmed = this.harm(this.wire.shift()!);
      if (harmed !== null) this.deliver(harmed);
    }
  }

  deliver(message: Message): void {
    if ('snapshot' in message) {
      const { snapshot } = message;
      const options = { name: () => `received-${++this.names}`, ...(this.digest && { digest: this.digest }) };
      this.perform((out) => this.answer(snapshot, chunks.receiveChunk(this.receiver, message, options, out)));
    } else
      this.perform((out) => {
        if (chunks.continueSending(this.sender, this.peer, message, OPTIONS, this.now, out)) this.peer.sending = null;
      });
  }

  private answer({ index, term }: chunks.SnapshotHead, offset: number | null): void {
    if (offset !== null) this.wire.push({ index, term, offset });
  }

  private perform(step: (out: chunks.SnapshotOutputs) => void): void {
    const outputs: Parameters<chunks.SnapshotOutputs['push']>[0][] = [];
    step(outputs);
    for (const output of outputs)
      if (output.type === 'readSnapshot') {
        const { name, offset, maxBytes } = output;
        const bytes = this.sender.disk.read(name, offset, maxBytes);
        this.onRead({ name, offset, bytes, isLast: offset + bytes.length === this.sender.snapshot.bytes });
      } else if (output.type === 'writeSnapshot') this.write(output);
      else if (output.type === 'removeSnapshot' && this.disk.list().some(({ name }) => name === output.name))
        this.disk.remove(output.name);
  }

  private onRead(read: {
    readonly name: string;
    readonly offset: number;
    readonly bytes: Uint8Array;
    readonly isLast: boolean;
  }): void {
    const { sender, peer } = this;
    if (sender.digesting !== null)
      return this.perform((out) => {
        sender.snapshot = chunks.continueDigest(sender, read, 64, out) ?? sender.snapshot;
      });
    const sent = chunks.chunkRead(sender, [['n2', peer]], read, this.now);
    if (sent !== null) this.wire.push({ term: 2, snapshot: sent.point, ...read });
  }

  private write({
    name,
    offset,
    bytes,
    isLast,
  }: {
    readonly name: string;
    readonly offset: number;
    readonly bytes: Uint8Array;
    readonly isLast: boolean;
  }): void {
    this.written++;
    if (offset === 0) this.disk.begin(name);
    this.disk.write(name, bytes);
    const info = isLast ? finish(this.disk, name) : null;
    this.perform((out) => {
      const taken = chunks.chunkWritten(this.receiver, { name, offset: offset + bytes.length, info }, out);
      if (taken === null) return;
      if (taken.offset === null) this.received = taken.snapshot;
      this.wire.push({ index: taken.snapshot.index, term: taken.snapshot.term, offset: taken.offset });
    });
  }
}

function store(disk: MemorySnapshots, name: string, bytes: Uint8Array) {
  disk.begin(name);
  disk.write(name, bytes);
  return finish(disk, name);
}

function finish(disk: MemorySnapshots, name: string) {
  const info = disk.finish(name);
  disk.issue();
  disk.complete();
  return info;
}
