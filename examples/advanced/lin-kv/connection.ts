/**
 * A client's connection to one node. Responses are matched to requests by number. A broken connection is replaced, not
 * reused.
 */
import { connect, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect as connectTls } from 'node:tls';
import { ANSWERS, type Answer, FrameReader, FrameWriter, QUESTIONS, type Question } from './frames.ts';
import { type Credentials, pem } from './port.ts';

export interface ConnectionOptions {
  /** The node's ID, which its certificate must contain. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  readonly tls: Credentials | null;
  /** Request timeout in ms. An unanswered request closes the connection, up to 25% after the timeout. */
  readonly patienceMs: number;
}

export interface Reply {
  /** `unsent`: there was no connection, so the node never received the request. */
  readonly answer: Answer | 'unsent';
  readonly bytes: Uint8Array;
}

interface Waiting {
  readonly resolve: (reply: Reply) => void;
  readonly since: number;
}

export class Connection {
  private readonly socket: Socket;
  private readonly writer: FrameWriter;
  private readonly waiting = new Map<number, Waiting>();
  private lastNumber = 0;
  private isUp = false;

  constructor({ id, host, port, tls, patienceMs }: ConnectionOptions) {
    const socket =
      tls === null
        ? connect({ host, port })
        : connectTls({
            host,
            port,
            ...pem(tls),
            // An IP address must not be sent as the server name.
            servername: isIP(id) === 0 ? id : '',
            checkServerIdentity: (_host, certificate) => checkServerIdentity(id, certificate),
            minVersion: 'TLSv1.3',
          });
    this.socket = socket;
    this.writer = new FrameWriter(socket);
    const reader = new FrameReader((number, kind, bytes) => this.onAnswer(number, kind, bytes));
    const watch = setInterval(() => this.endIfSilent(patienceMs), patienceMs / 4);
    socket
      .setNoDelay(true)
      .on(tls === null ? 'connect' : 'secureConnect', () => (this.isUp = true))
      .on('data', (chunk: Buffer) => {
        try {
          reader.push(chunk);
        } catch {
          socket.destroy();
        }
      })
      .on('error', () => socket.destroy())
      .on('close', () => {
        clearInterval(watch);
        this.giveUp();
      });
  }

  get isEnded(): boolean {
    return this.socket.destroyed;
  }

  /** The bytes must not be modified until the response arrives. */
  ask(question: Question, bytes: Uint8Array): Promise<Reply> {
    if (this.isEnded) return Promise.resolve(UNSENT);
    const number = (this.lastNumber = (this.lastNumber + 1) >>> 0);
    return new Promise((resolve) => {
      this.waiting.set(number, { resolve, since: performance.now() });
      this.writer.send(number, QUESTIONS.indexOf(question) + 1, bytes);
    });
  }

  /** Resolves all pending requests with `unknown`. */
  close(): void {
    this.socket.destroy();
  }

  private onAnswer(number: number, kind: number, bytes: Uint8Array): void {
    const waiting = this.waiting.get(number);
    this.waiting.delete(number);
    waiting?.resolve({ answer: ANSWERS[kind - 1] ?? 'unknown', bytes });
  }

  private giveUp(): void {
    for (const { resolve } of this.waiting.values()) resolve(this.isUp ? UNKNOWN : UNSENT);
    this.waiting.clear();
  }

  private endIfSilent(patienceMs: number): void {
    // Requests are in send order, so the first is the oldest.
    for (const { since } of this.waiting.values()) {
      if (performance.now() - since > patienceMs) this.socket.destroy();
      return;
    }
  }
}

const NOTHING = new Uint8Array(0);
const UNSENT: Reply = { answer: 'unsent', bytes: NOTHING };
const UNKNOWN: Reply = { answer: 'unknown', bytes: NOTHING };
