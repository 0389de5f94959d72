/**
 * Lines between nodes over one connection to a broker. A line keeps the promise of a pipe: messages arrive whole and in
 * order, or the line ends.
 *
 *     n1 ── dial: message 0 of a new line ──► n2         the dialler picks the line's number
 *     n1 ◄── message 0, 1, … ──────────────── n2         after a gap, or for an unknown line, both sides end it
 */
import type { Hub } from '../piped/hub.js';
import type { Link, LinkOptions, Pipe } from '../piped/link.js';
import { encodeGoodbye, isGoodbye } from '../piped/wire.js';
import type { NodeId } from '../transport.js';
import { HEAD_BYTES, readHead, wrap } from './envelope.js';
import type { Subjects } from './subject.js';

interface Line {
  readonly peer: NodeId;
  readonly number: number;
  readonly isDialled: boolean;
  /** Messages so far, in each direction. */
  sent: number;
  heard: number;
  link(): Link;
}

export interface ExchangeParts {
  readonly hub: Hub;
  readonly subjects: Subjects;
  readonly handshakeTimeoutMs: number;
  random(): number;
  /** Throws when the connection is closed, or the message is larger than the server accepts. */
  publish(subject: string, bytes: Uint8Array): void;
}

/** How many given-up dials are remembered. */
const MAX_GIVEN_UP = 256;
const MOST_PATIENCE_MS = 60_000;

export class Exchange {
  private readonly parts: ExchangeParts;
  private readonly lines = new Map<string, Line>();
  /** Dials that ended without an answer, the latest last. */
  private readonly givenUp = new Set<string>();
  /** Peers that have answered a dial which this process never made. */
  private readonly strayAnswers = new Set<NodeId>();
  /** How long a dial waits for its answer, for peers whose earlier answer came too late. */
  private readonly patienceMs = new Map<NodeId, number>();

  constructor(parts: ExchangeParts) {
    this.parts = parts;
  }

  /** Says hello on a new line. The line ends after `handshakeTimeoutMs` if the peer doesn't answer. */
  dial(peer: NodeId): Link {
    const number = Math.floor(this.parts.random() * 2 ** 48);
    return this.open(peer, number, {
      isDialled: true,
      expected: peer,
      address: '',
      token: null,
      handshakeTimeoutMs: this.patienceMs.get(peer) ?? this.parts.handshakeTimeoutMs,
      isQuiet: true,
    });
  }

  /** A message came. */
  onMessage(subject: string, bytes: Uint8Array): void {
    const { hub, subjects, handshakeTimeoutMs } = this.parts;
    const peer = subjects.sender(subject);
    const head = readHead(bytes);
    if (hub.isClosed) return;
    if (peer === null || head === null)
      return hub.stats.rejected({
        peer,
        address: subject,
        reason: 'not-dsys',
        detail: 'the message does not begin with the header of this carrier',
      });
    const message = bytes.subarray(HEAD_BYTES);
    let line = this.lines.get(keyOf(peer, head.line, !head.isByDialler));
    if (line === undefined) {
      if (!head.isByDialler && head.sequence === 0) this.onAnswer(peer, head.line);
      if (!head.isByDialler || head.sequence !== 0) return this.disown(peer, head.line, head.isByDialler, message);
      this.open(peer, head.line, {
        isDialled: false,
        expected: peer,
        address: subject,
        token: null,
        handshakeTimeoutMs,
      });
      line = this.lines.get(keyOf(peer, head.line, false))!;
    }
    const missing = (head.sequence - line.heard) >>> 0;
    // Two processes listen as this peer, and both have answered.
    if (missing > 0 && head.sequence === 0 && line.isDialled) hub.claimedTwice(peer);
    if (missing > 0) return line.link().end('broken', `message ${line.heard} was lost on the way`);
    line.heard = (line.heard + 1) >>> 0;
    line.link().onMessage(message);
  }

  /** Ends all lines, since the connection to the broker has ended. */
  endAll(detail: string): void {
    for (const line of [...this.lines.values()]) line.link().onEnd(detail);
  }

  private open(peer: NodeId, number: number, options: LinkOptions): Link {
    const { hub, subjects } = this.parts;
    const { isDialled } = options;
    const key = keyOf(peer, number, isDialled);
    const subject = subjects.to(peer);
    return hub.connect(options, (link): Pipe => {
      const line: Line = { peer, number, isDialled, sent: 0, heard: 0, link };
      this.lines.set(key, line);
      return {
        send: (message) => {
          const head = { isByDialler: isDialled, line: number, sequence: line.sent };
          line.sent = (line.sent + 1) >>> 0;
          try {
            this.parts.publish(subject, wrap(head, message));
          } catch (error) {
            // The end waits for a microtask, since the link may not exist yet.
            queueMicrotask(() => link().onEnd(String(error)));
          }
        },
        close: () => {
          this.lines.delete(key);
          if (isDialled && line.heard === 0) this.giveUp(key);
        },
      };
    });
  }

  private giveUp(key: string): void {
    this.givenUp.add(key);
    const [oldest] = this.givenUp;
    if (this.givenUp.size > MAX_GIVEN_UP) this.givenUp.delete(oldest!);
  }

  /**
   * Handles an answer on a line that is not open. If this process dialled that line, its answer took too long, so the
   * next dial waits longer; otherwise each dial would be given up just before its answer. If it did not dial the line,
   * another process with the same id did. A single such answer may also be meant for an earlier life of this node.
   */
  private onAnswer(peer: NodeId, line: number): void {
    if (!this.givenUp.delete(keyOf(peer, line, true))) {
      if (this.strayAnswers.has(peer)) this.parts.hub.claimedTwice(this.parts.hub.self);
      else if (this.strayAnswers.size < MAX_GIVEN_UP) this.strayAnswers.add(peer);
      return;
    }
    const before = this.patienceMs.get(peer) ?? this.parts.handshakeTimeoutMs;
    this.patienceMs.set(peer, Math.min(before * 2, Math.max(MOST_PATIENCE_MS, before)));
  }

  /**
   * Answers a message on a line that has ended here. The answer's number can't be the next one, so the other side ends
   * the line too.
   */
  private disown(peer: NodeId, line: number, isByDialler: boolean, message: Uint8Array): void {
    if (isGoodbye(message)) return;
    // The line may belong to another process with this id. If each process ended the other's lines, no line would last.
    if (this.parts.hub.isClaimedTwice) return;
    const goodbye = encodeGoodbye('broken', 'this line is not open here');
    try {
      this.parts.publish(
        this.parts.subjects.to(peer),
        wrap({ isByDialler: !isByDialler, line, sequence: 2 ** 32 - 1 }, goodbye),
      );
    } catch {
      // The other side ends the line when it stays silent.
    }
  }
}

const keyOf = (peer: NodeId, line: number, isDialled: boolean): string =>
  `${isDialled ? 'to' : 'from'} ${line} ${peer}`;
