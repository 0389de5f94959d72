/**
 * An in-process cluster in which each node has a file-backed log and an admin API. The first node bootstraps alone
 * and leads until leadership is transferred, because the election timeouts are too long to expire.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateMachine } from '@dsys/core';
import { RaftNode } from '@dsys/raft/driver';
import { operatorListener } from '@dsys/raft/operator';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { vi } from 'vitest';

/** Lists the words that were proposed. */
export function words(list: string[]): StateMachine {
  return {
    apply: (entries) => entries.map(({ bytes }) => Buffer.from(`${list.push(Buffer.from(bytes).toString())}`)),
    async *snapshot() {
      yield Buffer.from(JSON.stringify(list));
    },
    async restore(chunks) {
      let json = '';
      for await (const chunk of chunks) json += Buffer.from(chunk).toString();
      list.splice(0, list.length, ...(JSON.parse(json) as string[]));
    },
  };
}

export class Nodes {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'dsys-raft-'));
  readonly lists = new Map<string, string[]>();
  readonly running = new Map<string, { readonly node: RaftNode; readonly server: Server; readonly url: string }>();
  private readonly network = memoryNetwork();

  async start(
    how: 'bootstrap' | 'join' | 'restart',
    id: string,
    { folder = this.diskOf(id), cluster = 'words', incarnation = 1 } = {},
  ): Promise<void> {
    const storage = await openLog(folder, { segmentBytes: 1 << 20, idleMs: 0 });
    const list: string[] = [];
    this.lists.set(id, list);
    const common = { cluster, id, incarnation, storage, transport: this.network.join(id), stateMachine: words(list) };
    const parts = { ...common, electionTimeoutMs: { min: 2000, max: 3000 }, heartbeatMs: 20 };
    const node =
      how === 'bootstrap'
        ? await RaftNode.bootstrap({ ...parts, members: [{ id, address: `${id}:7000` }] })
        : await RaftNode[how](parts);
    const server = createServer(operatorListener(node));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    this.running.set(id, { node, server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/raft` });
  }

  diskOf(id: string): string {
    return join(this.folder, id);
  }

  /** As `--url` takes it. */
  get urls(): string {
    return [...this.running.values()].map(({ url }) => url).join(',');
  }

  /** Proposes a command on the leader. */
  async say(...said: readonly string[]): Promise<void> {
    for (const word of said)
      await until(async () => {
        for (const { node } of this.running.values())
          if ((await node.propose(Buffer.from(word))).outcome === 'applied') return true;
        return false;
      });
  }

  /** Waits until the leader has nothing left to send to a node. A commit only waits for a majority. */
  untilCaughtUp(id: string): Promise<void> {
    return until(() =>
      [...this.running.values()].some(({ node }) => {
        const { role, followers, lastIndex } = node.status();
        return role === 'leader' && followers.every((each) => each.id !== id || each.matchIndex === lastIndex);
      }),
    );
  }

  async stop(id: string): Promise<void> {
    const { node, server } = this.running.get(id)!;
    this.running.delete(id);
    server.closeAllConnections();
    server.close();
    await node.close();
  }

  async close(): Promise<void> {
    for (const id of [...this.running.keys()]) await this.stop(id);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Polls a condition for up to a few seconds. */
export const until = (holds: () => boolean | Promise<boolean>) =>
  vi.waitUntil(holds, { timeout: 50_000, interval: 10 });
