/**
 * Connects the nodes: assigns each tab a node ID (a seat), each pair of nodes a message channel, and each node a disk.
 * It never sees their frames. It runs in a `SharedWorker` common to all tabs of the site, or in the page if that is
 * unavailable.
 *
 *     tab ── hello ──► introducer ── seat, disk, ports ──► tab ── ports of its worker ──► worker
 *
 * The disks are kept here so that a reloaded tab or a killed worker recovers its durable state. All state is discarded
 * when the last tab closes.
 */

/** The nodes. A third tab finds no seat. */
export const SEATS: readonly string[] = ['tab 1', 'tab 2'];
export const WORKER = 'worker';
export const NODES: readonly string[] = ['tab 1', WORKER, 'tab 2'];

/** The things that either tab can do to the worker. */
export type WorkerAction = 'kill' | 'start' | 'freeze';

/** The messages of a tab. */
export type FromTab =
  | { readonly type: 'hello' }
  /** It has ended the worker that it ran, or runs a new one. */
  | { readonly type: 'killed' }
  | { readonly type: 'started' }
  | { readonly type: 'deed'; readonly deed: WorkerAction }
  | { readonly type: 'bye' };

/** A place to write to, and what was written last. */
export interface Disk {
  readonly port: MessagePort;
  readonly saved: Uint8Array | null;
}

/** The messages to a tab. */
export type ToTab =
  | { readonly type: 'seat'; readonly id: string; readonly disk: Disk }
  | { readonly type: 'full' }
  /** Run the worker. */
  | { readonly type: 'host' }
  | { readonly type: 'worker-disk'; readonly disk: Disk }
  | { readonly type: 'port'; readonly node: string; readonly peer: string; readonly port: MessagePort }
  | { readonly type: 'gone'; readonly peer: string }
  | { readonly type: 'deed'; readonly deed: WorkerAction };

export class Introducer {
  private readonly seats = new Map<string, MessagePort>();
  private readonly waiting: MessagePort[] = [];
  private readonly disks = new Map<string, { saved: Uint8Array | null; port: MessagePort | null }>();
  /** The tab that runs the worker; `null` while none does. */
  private host: string | null = null;
  private isWorkerUp = false;

  /** A tab has come. */
  join(port: MessagePort): void {
    port.addEventListener('message', ({ data }: MessageEvent<FromTab>) => this.receive(port, data));
    port.start();
  }

  /** A tab has gone, with or without a word. */
  leave(port: MessagePort): void {
    const at = this.waiting.indexOf(port);
    if (at >= 0) this.waiting.splice(at, 1);
    const id = this.seatOf(port);
    if (id === undefined) return;
    this.seats.delete(id);
    this.broadcast({ type: 'gone', peer: id });
    if (this.host === id) {
      this.host = null;
      this.workerGone();
    }
    const next = this.waiting.shift();
    if (next !== undefined) this.seat(next);
    this.chooseHost();
  }

  private receive(port: MessagePort, message: FromTab): void {
    switch (message.type) {
      case 'hello':
        return this.seat(port);
      case 'bye':
        return this.leave(port);
      case 'killed':
        return this.workerGone();
      case 'started':
        return this.introduceWorker();
      case 'deed': {
        const hosting = this.host === null ? undefined : this.seats.get(this.host);
        if (hosting !== undefined) send(hosting, message);
      }
    }
  }

  private seat(port: MessagePort): void {
    const id = SEATS.find((seat) => !this.seats.has(seat));
    if (id === undefined) {
      this.waiting.push(port);
      return send(port, { type: 'full' });
    }
    const others = [...this.seats.keys()];
    this.seats.set(id, port);
    const disk = this.disk(id);
    send(port, { type: 'seat', id, disk }, [disk.port]);
    for (const other of others) this.connect(id, other);
    if (this.isWorkerUp) this.connect(id, WORKER);
    this.chooseHost();
  }

  private chooseHost(): void {
    const [first] = this.seats;
    if (this.host !== null || first === undefined) return;
    this.host = first[0];
    send(first[1], { type: 'host' });
  }

  private introduceWorker(): void {
    const hosting = this.host === null ? undefined : this.seats.get(this.host);
    if (hosting === undefined) return;
    this.isWorkerUp = true;
    const disk = this.disk(WORKER);
    send(hosting, { type: 'worker-disk', disk }, [disk.port]);
    for (const id of this.seats.keys()) this.connect(id, WORKER);
  }

  private workerGone(): void {
    this.isWorkerUp = false;
    this.broadcast({ type: 'gone', peer: WORKER });
  }

  private connect(a: string, b: string): void {
    const { port1, port2 } = new MessageChannel();
    for (const [node, peer, port] of [
      [a, b, port1],
      [b, a, port2],
    ] as const) {
      const tab = this.seats.get(node === WORKER ? this.host! : node);
      if (tab !== undefined) send(tab, { type: 'port', node, peer, port }, [port]);
    }
  }

  /** The disk's previous owner can no longer write to it. Its in-flight writes were never reported durable. */
  private disk(id: string): Disk {
    const { port1, port2 } = new MessageChannel();
    const disk = this.disks.get(id) ?? { saved: null, port: null };
    disk.port?.close();
    disk.port = port1;
    this.disks.set(id, disk);
    port1.onmessage = ({ data }: MessageEvent<{ id: number; bytes: Uint8Array }>) => {
      disk.saved = data.bytes;
      port1.postMessage(data.id);
    };
    return { port: port2, saved: disk.saved };
  }

  private seatOf(port: MessagePort): string | undefined {
    return [...this.seats].find(([, other]) => other === port)?.[0];
  }

  private broadcast(message: ToTab): void {
    for (const port of this.seats.values()) send(port, message);
  }
}

const send = (port: MessagePort, message: ToTab, transfer: Transferable[] = []): void =>
  port.postMessage(message, transfer);
