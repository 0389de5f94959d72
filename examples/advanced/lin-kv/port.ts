/**
 * The client-facing TCP server. Nodes do not forward requests: a follower responds to a write with a leader hint. Reads
 * are linearizable on every node. `busy`, `notLeader`, `superseded` and `refused` guarantee that a request is never
 * applied. Any uncertain outcome is `unknown`.
 *
 * Admin commands (orders) are JSON. CASPaxos has no leader and therefore no `transfer`:
 *
 *     { "order": "status" }
 *     { "order": "members", "target": { "voters": [{ "id", "incarnation", "address" }], "learners": [] } }
 *     { "order": "transfer", "to": "n2" }
 */
import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { isDecodeError } from '@dsys/codec';
import { decodeCommand } from '@dsys/core/sessions';
import { ANSWERS, type Answer, FrameReader, FrameWriter, QUESTIONS, type Question } from './frames.ts';
import type { Proposed, Refusal, Service } from './service.ts';
import { decodeOperation } from './store.ts';

/** PEM certificate, private key, and the CA certificate for both nodes and clients. */
export interface Credentials {
  readonly cert: Uint8Array;
  readonly key: Uint8Array;
  readonly ca: Uint8Array;
}

/**
 * Maximum number of clients, and of in-flight requests per client. At the request limit, reading pauses until half are
 * complete.
 */
const MAX_CLIENTS = 1024;
const MAX_OPEN = 4096;
/** Maximum buffered response bytes for a client that is not reading. */
const MAX_WAITING_BYTES = 16 << 20;

/** Listens for clients until closed. With credentials, clients must present a certificate from the same CA. */
export async function openPort(
  service: Service,
  { host, port, tls }: { readonly host: string; readonly port: number; readonly tls: Credentials | null },
): Promise<Server> {
  const serve = (socket: Socket): void => new Client(socket, service).begin();
  const server =
    tls === null
      ? createServer({ noDelay: true }, serve)
      : createTlsServer(
          { ...pem(tls), noDelay: true, minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: true },
          serve,
        );
  server.maxConnections = MAX_CLIENTS;
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(port, host, resolve));
  return server;
}

export const pem = ({ cert, key, ca }: Credentials): { cert: Buffer; key: Buffer; ca: Buffer } => ({
  cert: Buffer.from(cert),
  key: Buffer.from(key),
  ca: Buffer.from(ca),
});

type Reply = readonly [Answer, Uint8Array];

/** One connection. */
class Client {
  private readonly socket: Socket;
  private readonly service: Service;
  private readonly writer: FrameWriter;
  private readonly reader = new FrameReader((number, kind, bytes) => void this.take(number, kind, bytes));
  private open = 0;

  constructor(socket: Socket, service: Service) {
    this.socket = socket;
    this.service = service;
    this.writer = new FrameWriter(socket);
  }

  begin(): void {
    const { socket } = this;
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      try {
        this.reader.push(chunk);
      } catch {
        socket.destroy(); // The peer does not use this protocol.
      }
    });
  }

  private async take(number: number, kind: number, bytes: Uint8Array): Promise<void> {
    if (++this.open === MAX_OPEN) this.socket.pause();
    let reply: Reply;
    try {
      reply = await this.answer(QUESTIONS[kind - 1], bytes);
    } catch (error) {
      reply = replyToError(error as Error);
    }
    const [answer, more] = reply;
    if (--this.open === MAX_OPEN / 2) this.socket.resume();
    this.writer.send(number, ANSWERS.indexOf(answer) + 1, more);
  }

  private answer(question: Question | undefined, bytes: Uint8Array): Reply | Promise<Reply> {
    switch (question) {
      case 'get':
        return this.get(text(bytes));
      case 'change':
        return this.change(bytes);
      case 'order':
        return carryOut(this.service, JSON.parse(text(bytes)));
      default:
        return ['refused', utf8(`questions are ${QUESTIONS.join(', ')}`)];
    }
  }

  private async get(key: string): Promise<Reply> {
    const found = await this.service.get(key);
    if (!('value' in found)) return reply(found);
    if (found.value === null) return ['missing', NOTHING];
    return this.writer.waitingBytes > MAX_WAITING_BYTES ? ['busy', NOTHING] : ['found', found.value];
  }

  private change(bytes: Uint8Array): Reply | Promise<Reply> {
    // Copy, because the log would otherwise retain the whole socket buffer.
    const command = Buffer.from(bytes);
    // Validate first, because every node applies what is in the log.
    const decoded = decodeCommand(command);
    if (decoded === null || decoded === 'malformed') return ['refused', utf8('no command of a session')];
    if ('payload' in decoded) decodeOperation(decoded.payload);
    return this.service.propose(command).then(replyToChange);
  }
}

const replyToChange = (proposed: Proposed): Reply =>
  'answer' in proposed ? ['applied', proposed.answer] : reply(proposed);

/** Converts a rejection to a wire response. */
function reply(result: Refusal): Reply {
  switch (result.outcome) {
    case 'not-leader':
    case 'unavailable': // Another node may reach a majority.
      return ['notLeader', utf8(result.hint ?? '')];
    case 'busy':
    case 'transferring':
      return ['busy', NOTHING];
    case 'superseded':
      return ['superseded', NOTHING];
    case 'too-large':
      return ['refused', utf8('too large')];
    default:
      return ['unknown', NOTHING];
  }
}

/** Errors are only thrown before anything is proposed. */
function replyToError(error: Error & { code?: string }): Reply {
  if (error.code === 'node-closed' || error.code === 'node-failed') return ['notLeader', NOTHING];
  return ['refused', utf8(isDecodeError(error) ? `malformed: ${error.message}` : error.message)];
}

async function carryOut({ orders }: Service, order: Readonly<Record<string, unknown>>): Promise<Reply> {
  const carry = Object.hasOwn(orders, String(order['order'])) ? orders[String(order['order'])] : undefined;
  if (carry === undefined) return ['refused', utf8(`orders are ${Object.keys(orders).join(', ')}`)];
  return ['done', utf8(JSON.stringify(await carry(order)))];
}

const NOTHING = new Uint8Array(0);
const utf8 = (of: string): Uint8Array => new TextEncoder().encode(of);
const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
