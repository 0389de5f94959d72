/**
 * The Maelstrom interface. The node that receives a request forwards it to the leader and relays the response:
 *
 *     client ──► any node ──► the leader, by a message of type `forward` ──► log ──► `forwarded` ──► client
 *
 * Requests are named and deduplicated by the store, so retries are safe. A definite error is returned only if a request
 * was never proposed or forwarded. Otherwise the node does not respond, and the client must treat the outcome as
 * unknown. Keys and values are arbitrary JSON, stored as text.
 */

import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { openMemory } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { LineTransport, type Message, say } from './lines.ts';
import type { Protocol, Service } from './service.ts';
import { decodeResult, encodeOperation, type Operation, type Result } from './store.ts';

/** Total request timeout, forwarding timeout, and pause between attempts, in ms. */
const TRY_MS = 2000;
const FORWARD_MS = 300;
const PAUSE_MS = 20;

/** Maelstrom error responses. */
const ERRORS = {
  missing: { type: 'error', code: 20, text: 'key does not exist' },
  other: { type: 'error', code: 22, text: 'the key holds another value' },
  noLeader: { type: 'error', code: 11, text: 'no leader' },
} as const;

/**
 * Serves requests until stdin ends. Data is stored in a subdirectory of `folder`, or in memory if `folder` is
 * undefined.
 */
export function serveLines(protocol: Protocol, folder: string | undefined): void {
  let starting: Promise<MaelstromNode> | null = null;
  const start = (id: string, members: readonly string[]): Promise<MaelstromNode> => {
    starting ??= MaelstromNode.start(protocol, { id, members }, folder === undefined ? undefined : join(folder, id));
    return starting;
  };
  const take = async (message: Message): Promise<void> => {
    const { src, dest, body } = message;
    if (body['type'] === 'init') {
      const id = body['node_id'] as string;
      await start(id, body['node_ids'] as string[]);
      return say(id, src, { type: 'init_ok', in_reply_to: body['msg_id'] });
    }
    // A restarted node may receive messages before `init`. It then starts if the membership is on its disk.
    const node = await (starting ?? (folder === undefined ? null : start(dest, [])));
    await node?.take(message);
  };
  const lines = createInterface({ input: process.stdin });
  lines.on('line', (line) => {
    take(JSON.parse(line) as Message).catch((error: unknown) => {
      console.error(error);
      process.exit(1);
    });
  });
  lines.on('close', async () => {
    await (await starting)?.close();
    process.exit(0);
  });
}

class MaelstromNode {
  private readonly id: string;
  private readonly service: Service;
  private readonly transport: LineTransport;
  private readonly forwarded = new Map<string, (result: Result | null) => void>();

  /** Maelstrom never wipes a disk, so an empty disk always belongs to a new node. */
  static async start(
    protocol: Protocol,
    { id, members }: { readonly id: string; readonly members: readonly string[] },
    folder: string | undefined,
  ): Promise<MaelstromNode> {
    const storage = folder === undefined ? openMemory() : await openLog(folder);
    const transport = new LineTransport(id, protocol.name);
    const service = await protocol.start({
      id,
      transport,
      storage,
      members: members.map((member) => ({ id: member })),
    });
    return new MaelstromNode(id, service, transport);
  }

  private constructor(id: string, service: Service, transport: LineTransport) {
    this.id = id;
    this.service = service;
    this.transport = transport;
  }

  /** Handles a message and writes any responses to stdout. */
  async take(message: Message): Promise<void> {
    const { src, body } = message;
    switch (body['type']) {
      case this.transport.type:
        return this.transport.arrive(message);
      case 'forward':
        return this.onForward(src, body['name'] as string, body['command'] as string);
      case 'forwarded':
        return this.forwarded.get(body['name'] as string)?.(body['result'] as Result | null);
      case 'read':
        return this.onRead(src, body);
      case 'write':
      case 'cas':
        return this.onChange(src, body).catch((error: unknown) => {
          // Rejected before anything was proposed. A failed node exits.
          if (!(error instanceof TypeError)) throw error;
          this.reply(src, body, { type: 'error', code: 12, text: error.message });
        });
      default:
        this.reply(src, body, { type: 'error', code: 10, text: `no requests of type ${String(body['type'])} here` });
    }
  }

  close(): Promise<void> {
    return this.service.close();
  }

  private async onRead(client: string, body: Message['body']): Promise<void> {
    const key = JSON.stringify(body['key']);
    if (key === undefined) return this.reply(client, body, { type: 'error', code: 12, text: 'key is missing' });
    const until = Date.now() + TRY_MS;
    while (Date.now() < until) {
      const found = await this.service.get(key, AbortSignal.timeout(FORWARD_MS));
      if ('value' in found) {
        const { value } = found;
        return this.reply(client, body, value === null ? ERRORS.missing : { type: 'read_ok', value: jsonOf(value) });
      }
      await pause();
    }
    // A failed read has no side effects.
    this.reply(client, body, ERRORS.noLeader);
  }

  private async onChange(client: string, body: Message['body']): Promise<void> {
    const operation = operationOf(body);
    if (operation === null)
      return this.reply(client, body, { type: 'error', code: 12, text: 'key, value or msg_id is missing' });
    const name = `${client} ${String(body['msg_id'])}`;
    const command = encodeOperation(operation, name);
    let isHandedOn = false;
    const until = Date.now() + TRY_MS;
    while (Date.now() < until) {
      const leader = this.service.leader();
      if (leader !== null) {
        isHandedOn = true;
        const result = await (leader === this.id ? this.propose(command) : this.forward(leader, name, command));
        if (result === 'done') return this.reply(client, body, { type: `${String(body['type'])}_ok` });
        if (result !== null) return this.reply(client, body, ERRORS[result]);
      }
      await pause();
    }
    if (!isHandedOn) this.reply(client, body, ERRORS.noLeader);
  }

  /** Returns null if the outcome is unknown. */
  private async propose(command: Uint8Array): Promise<Result | null> {
    const proposed = await this.service.propose(command, AbortSignal.timeout(TRY_MS));
    return 'answer' in proposed ? decodeResult(proposed.answer) : null;
  }

  private async forward(leader: string, name: string, command: Uint8Array): Promise<Result | null> {
    say(this.id, leader, { type: 'forward', name, command: command.toBase64() });
    const result = await new Promise<Result | null>((resolve) => {
      this.forwarded.set(name, resolve);
      setTimeout(() => resolve(null), FORWARD_MS);
    });
    this.forwarded.delete(name);
    return result;
  }

  private async onForward(from: string, name: string, command: string): Promise<void> {
    const result = await this.propose(new Uint8Array(Buffer.from(command, 'base64')));
    say(this.id, from, { type: 'forwarded', name, result });
  }

  private reply(client: string, { msg_id }: Message['body'], body: Message['body']): void {
    say(this.id, client, { ...body, in_reply_to: msg_id });
  }
}

function operationOf(body: Message['body']): Operation | null {
  const key = JSON.stringify(body['key']);
  if (key === undefined || body['msg_id'] === undefined) return null;
  if (body['type'] === 'write') return 'value' in body ? { type: 'put', key, value: bytesOf(body['value']) } : null;
  if (!('from' in body && 'to' in body)) return null;
  const create = body['create_if_not_exists'] === true;
  return { type: 'cas', key, from: bytesOf(body['from']), to: bytesOf(body['to']), create };
}

const bytesOf = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const jsonOf = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));
const pause = (): Promise<void> => sleep(PAUSE_MS);
