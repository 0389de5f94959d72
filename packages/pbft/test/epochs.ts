/** A scenario harness for reconfiguration. Its symbolic signatures depend on the signer's key instead of its ID. */
import { isDecodeError } from '@dsys/codec';
import { bytesOf, type Envelope, Scenario } from '@dsys/scenario-kit';
import { bytesToHex } from '@noble/hashes/utils.js';
import { askedAs, isTrue, symbolic } from '../sim/symbolic.ts';
import { approvalText } from '../src/authentication/statement.ts';
import {
  type Cluster,
  type ConfigurationChange,
  checkCluster,
  encodeRequest,
  type PbftCore,
  type PbftMessage,
  type PbftTypes,
  pbft,
  type Request,
  type SignedPayload,
  signaturesIn,
  signFrame,
  type Transition,
} from '../src/index.ts';
import { checkChange, nextCluster } from '../src/reconfiguration/change.ts';
import { reconfigurationRequest } from '../src/reconfiguration/request.ts';
import { clusterOf } from './samples.ts';

/** Replica n1 starts with key 1, n2 with key 2, and so on. */
export const keyOf = (n: number): string => `${n}`.padStart(64, '0');

/** Returns a reconfiguration with the approvals of these replicas, by index. `keys` overrides their signing keys. */
export function approved(
  cluster: Cluster,
  given: ConfigurationChange,
  replicas: readonly number[] = [0, 1, 2],
  keys: Readonly<Record<number, string>> = {},
): Request {
  const change = checkChange(given);
  const signatures = replicas.map((replica) => {
    const key = keys[replica] ?? cluster.replicas[replica]!.publicKey;
    return { replica, signature: bytesToHex(symbolic(key, approvalText(cluster, change, replica))) };
  });
  return reconfigurationRequest(cluster.epoch, { change, signatures });
}

const isValid = (claim: SignedPayload): boolean =>
  claim.signer.type === 'client'
    ? isTrue(claim)
    : symbolic(claim.signer.publicKey, claim.text).join() === claim.signature.join();

export class Epochs extends Scenario<PbftTypes, PbftCore> {
  readonly initial: Cluster = checkCluster(clusterOf(4, { checkpointSlots: 4 }));
  /** Decides which messages `run` loses. */
  isLost: (envelope: Envelope<PbftMessage>) => boolean = () => false;
  /** The key with which a Byzantine node signs, whether or not it is a member key. */
  readonly stolen = new Map<string, string>();
  private readonly keys = new Map<string, readonly string[]>();
  private timestamp = 0;

  /** Each replica nX also holds the key 10 + X, for a rotation. */
  constructor() {
    super(pbft(clusterOf(4, { checkpointSlots: 4 })), { batchDelayMs: 0 });
    for (const [i, id] of this.initial.ids.entries()) this.start(id, [keyOf(i + 1), keyOf(i + 11)]);
    this.run();
  }

  /** Starts a replica on an empty disk. */
  start(id: string, publicKeys: readonly string[], history: readonly Transition[] = []): void {
    this.hold(id, publicKeys, history);
    this.replace(id);
  }

  /** Sets the keys and history for a replica's next start. */
  hold(id: string, publicKeys: readonly string[], history: readonly Transition[] = []): void {
    this.keys.set(id, publicKeys);
    this.releases.set(id, pbft(this.initial, { publicKeys, history }));
  }

  ask(id: string, text: string, client = 'c1'): number {
    return this.propose(id, askedAs(this.initial, { client, timestamp: ++this.timestamp, operation: bytesOf(text) }));
  }

  /** Submits a request to all running replicas, as a client does after a timeout. */
  askAll(text: string): void {
    const bytes = askedAs(this.initial, { client: 'c1', timestamp: ++this.timestamp, operation: bytesOf(text) });
    for (const id of this.nodes.keys()) this.propose(id, bytes);
  }

  reconfigure(id: string, change: ConfigurationChange): void {
    this.propose(id, encodeRequest(approved(this.state(id).cluster, change)));
  }

  /** Completes one write or delivers one message. Returns false if there is none. */
  next(): boolean {
    const writer = [...this.nodes.values()].find(({ writing }) => writing.length > 0);
    const [envelope] = this.mail;
    if (writer !== undefined) writer.flush(1);
    else if (envelope === undefined) return false;
    else if (this.isLost(envelope)) this.mail.shift();
    else this.deliver(envelope);
    return true;
  }

  /** Runs the cluster until it is idle, and then for `ms`. */
  run(ms = 0): void {
    for (const end = this.now + ms; ; this.now += 300) {
      for (const id of this.nodes.keys()) this.step(id, { type: 'timeout' });
      while (this.next());
      if (this.now >= end) return;
    }
  }

  epochs = (): number[] => [...this.nodes.keys()].map((id) => this.state(id).cluster.epoch);
  ledgers = (): string[] => [...this.nodes.keys()].map((id) => this.applied(id).join(' '));

  protected override frameOf(envelope: Envelope<PbftMessage>): Uint8Array | null {
    const { from, to, message } = envelope;
    if (!this.nodes.has(from)) return null;
    const sender = this.state(from)
      .transitions.slice(0, message.epoch ?? 0)
      .reduce(nextCluster, this.initial);
    try {
      const frame = signFrame(sender, super.frameOf(envelope)!, (text, id) => {
        const key = this.stolen.get(from) ?? sender.replicas.find((each) => each.id === id)!.publicKey;
        return id === from && this.keys.get(from)!.includes(key) ? symbolic(key, text) : null;
      });
      return signaturesIn(this.state(to).cluster, frame).every(isValid) ? frame : null;
    } catch (error) {
      if (isDecodeError(error)) return null;
      throw error;
    }
  }
}

/** A cluster that has executed `a` in slot 1. */
export function started(): Epochs {
  const cluster = new Epochs();
  cluster.ask('n1', 'a');
  cluster.run();
  return cluster;
}

export const ROTATE_N2: ConfigurationChange = { replaceReplica: { id: 'n2', publicKey: keyOf(12) } };

/** Returns one value per replica. */
export const all = <T>(value: T, count = 4): T[] => new Array<T>(count).fill(value);
