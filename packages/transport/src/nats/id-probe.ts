/**
 * Finds out whether another transport already uses this node's subjects, before this one sends anything to a peer. The
 * broker would deliver each message to both, and they would break each other's connections.
 *
 * The probe is a heartbeat from this node's ID to itself, on a connection that does not exist. A running transport of
 * any release answers that with a reset, and is not otherwise affected. If two transports probe at the same time, the
 * lower connection ID wins.
 */
import type { Machine } from '../piped/machine.ts';
import { encodeBatch, encodeGoodbye } from '../piped/wire.ts';
import { RESET_SEQUENCE, readHead, wrap } from './envelope.ts';

/** While the ID is taken, the probe is repeated at this interval. */
const REPEAT_MS = 500;
/** Number of consecutive unanswered probes after which the other transport counts as stopped. */
const MAX_UNANSWERED = 4;

export interface IdProbeParts {
  readonly machine: Machine;
  /** Publishes to this node's own ID. Returns `false` if there is no connection or no subscription. */
  publish(bytes: Uint8Array): boolean;
  /** Called when `isTaken` has changed. */
  onChange(): void;
}

export class IdProbe {
  /** Whether another transport has the ID. */
  isTaken = false;
  private readonly parts: IdProbeParts;
  private readonly connectionId: number;
  private unanswered = 0;
  private cancel: () => void = () => undefined;

  constructor(parts: IdProbeParts) {
    this.parts = parts;
    this.connectionId = Math.floor(parts.machine.random() * 2 ** 48);
  }

  send(): void {
    const head = { isByDialler: true, connectionId: this.connectionId, sequence: 1 };
    if (this.parts.publish(wrap(head, encodeBatch(0, [])))) this.unanswered++;
  }

  /** Handles a message from this node's own ID. `isRunning` is whether this transport already serves its peers. */
  onMessage(bytes: Uint8Array, isRunning: boolean): void {
    const head = readHead(bytes);
    if (head === null) return;

    const { isByDialler: isProbe, connectionId } = head;
    if (connectionId === this.connectionId) {
      if (!isProbe) this.yieldId();
    } else if (isProbe) {
      if (isRunning || this.connectionId < connectionId) {
        this.answer(connectionId);
      } else {
        this.yieldId();
      }
    }
  }

  stop(): void {
    this.cancel();
  }

  private answer(connectionId: number): void {
    const head = { isByDialler: false, connectionId, sequence: RESET_SEQUENCE };
    this.parts.publish(wrap(head, encodeGoodbye('claimed-twice', 'the node ID is in use')));
  }

  private yieldId(): void {
    this.unanswered = 0;
    if (this.isTaken) return;
    this.isTaken = true;
    this.repeatLater();
    this.parts.onChange();
  }

  private repeatLater(): void {
    this.cancel = this.parts.machine.after(REPEAT_MS, () => {
      this.isTaken = this.unanswered < MAX_UNANSWERED;
      if (!this.isTaken) return this.parts.onChange();
      this.send();
      this.repeatLater();
    });
  }
}
