/** This tab's part in the cluster: its seat, its node, perhaps the worker, and what it knows of the others. Without Vue. */
import { type FromTab, Introducer, type ToTab, WORKER, type WorkerAction } from './introducer.js';
import { type Counted, Node, type Status } from './node.js';
import type { ToWorker } from './node.worker.js';

export const FREEZE_MS = 6000;
/** A node is considered silent after this long without a status update. */
const SILENT_MS = 2500;
const POLL_MS = 500;

/** How a node looks from here. */
export interface Seen {
  readonly status: Status;
  readonly isSilent: boolean;
}

export interface View {
  /** Our seat; `null` while there is none. */
  readonly self: string | null;
  readonly isFull: boolean;
  readonly nodes: ReadonlyMap<string, Seen>;
  /** Several tabs can't meet here: there is no `SharedWorker`. */
  readonly isAlone: boolean;
  readonly hostsWorker: boolean;
  readonly sentence: string;
}

export class Cluster {
  private readonly onChange: (view: View) => void;
  private readonly introducer: MessagePort;
  private readonly isAlone: boolean;
  private readonly statuses = new Map<string, { status: Status; at: number }>();
  private readonly timer: ReturnType<typeof setInterval>;
  private self: string | null = null;
  private isFull = false;
  private node: Promise<Node> | null = null;
  private worker: Worker | null = null;
  private hosts = false;
  private sentence = 'This tab is joining the cluster …';
  private elected = '';

  constructor(onChange: (view: View) => void) {
    this.onChange = onChange;
    this.isAlone = typeof SharedWorker !== 'function';
    this.introducer = this.isAlone ? introducerHere() : introducerOfAllTabs();
    this.introducer.onmessage = ({ data }: MessageEvent<ToTab>) => void this.receive(data);
    this.send({ type: 'hello' });
    this.timer = setInterval(() => this.changed(), POLL_MS);
  }

  /** Has a ping counted. */
  async count(): Promise<void> {
    const counted: Counted = (await (await this.node)?.count()) ?? { number: null, why: 'this tab has no node' };
    if (counted.number === null) this.narrate(`Not counted: ${counted.why}.`);
    else this.narrate(`Ping ${counted.number} is counted by ${counted.by}: a majority has it on disk.`);
  }

  do(deed: WorkerAction): void {
    this.send({ type: 'deed', deed });
  }

  /** Leaves the cluster and notifies the other nodes. */
  close(): void {
    clearInterval(this.timer);
    this.worker?.terminate();
    void this.node?.then((node) => node.close());
    this.send({ type: 'bye' });
  }

  private async receive(message: ToTab): Promise<void> {
    switch (message.type) {
      case 'seat':
        this.self = message.id;
        this.isFull = false;
        this.node = Node.start(message.id, message.disk, (status) => this.learn(status));
        return this.narrate(`This is ${message.id}. It runs a node, and waits for the others.`);
      case 'full':
        this.isFull = true;
        return this.narrate('Two tabs have already joined. Close one of them, and this tab replaces it.');
      case 'host':
        this.hosts = true;
        return this.startWorker();
      case 'worker-disk':
        return this.pass({ type: 'start', disk: message.disk }, [message.disk.port]);
      case 'port':
        if (message.node === WORKER)
          this.pass({ type: 'port', peer: message.peer, port: message.port }, [message.port]);
        else void this.node?.then((node) => node.connect(message.peer, message.port));
        return;
      case 'gone':
        this.statuses.delete(message.peer);
        return this.narrate(`${capital(message.peer)} is gone. Its disk is kept.`);
      case 'deed':
        return this.performLocally(message.deed);
    }
  }

  private performLocally(deed: WorkerAction): void {
    if (deed === 'start' && this.worker === null) this.startWorker();
    if (deed === 'freeze') this.pass({ type: 'freeze', ms: FREEZE_MS });
    if (deed !== 'kill' || this.worker === null) return;
    this.worker.terminate();
    this.worker = null;
    this.send({ type: 'killed' });
  }

  private startWorker(): void {
    this.worker = new Worker(new URL('./node.worker.ts', import.meta.url), { type: 'module' });
    this.send({ type: 'started' });
  }

  private pass(message: ToWorker, transfer: Transferable[] = []): void {
    this.worker?.postMessage(message, transfer);
  }

  private learn(status: Status): void {
    const isNew = !this.statuses.has(status.id);
    this.statuses.set(status.id, { status, at: performance.now() });
    const elected = status.role === 'elected' ? `${status.id} ${status.term}` : '';
    if (elected !== '' && elected !== this.elected) {
      this.elected = elected;
      return this.narrate(`${capital(status.id)} is elected for term ${status.term}: a majority voted for it.`);
    }
    if (isNew && status.id !== this.self) return this.narrate(`${capital(status.id)} is here.`);
    this.changed();
  }

  private narrate(sentence: string): void {
    this.sentence = sentence;
    this.changed();
  }

  private changed(): void {
    const { self, isFull, isAlone, sentence } = this;
    const now = performance.now();
    const nodes = new Map(
      [...this.statuses].map(([id, { status, at }]) => [id, { status, isSilent: now - at > SILENT_MS }]),
    );
    this.onChange({ self, isFull, nodes, isAlone, hostsWorker: this.hosts, sentence });
  }

  private send(message: FromTab): void {
    this.introducer.postMessage(message);
  }
}

/** At the beginning of a sentence. */
const capital = (id: string): string => (id === WORKER ? 'The worker' : id.charAt(0).toUpperCase() + id.slice(1));

function introducerOfAllTabs(): MessagePort {
  const { port } = new SharedWorker(new URL('./introducer.worker.ts', import.meta.url), { type: 'module' });
  // Held for as long as this page lives, whatever ends it.
  const lock = `dsys tabs ${crypto.randomUUID()}`;
  if ('locks' in navigator)
    void navigator.locks.request(lock, () => {
      port.postMessage({ lock });
      return new Promise(() => undefined);
    });
  return port;
}

function introducerHere(): MessagePort {
  const { port1, port2 } = new MessageChannel();
  new Introducer().join(port1);
  return port2;
}
