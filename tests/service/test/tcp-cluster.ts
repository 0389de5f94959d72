import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@dsys/machine-kit/ports';
import * as raft from '@dsys/raft/service';
import { onTestFinished } from 'vitest';

export const counter = raft.defineService({
  state: { count: 0 },
  commands: { add: (state, n: number) => (state.count += n) },
  queries: { count: (state) => state.count },
});
export const secretOf = (name: string) => `${name}-0123456789abcdefghijklmnopqrstuvwxyz`;

/** Returns addresses on loopback, and functions that start members and clients. The end of the test closes them. */
export async function setup(
  shared: object = { secret: secretOf('node'), clientSecret: secretOf('client') },
  replicate = raft.replicate,
) {
  const root = mkdtempSync(join(tmpdir(), 'dsys-service-'));
  const addresses = (await Promise.all([1, 2, 3, 4, 5].map(() => freePort()))).map((port) => `127.0.0.1:${port}`);
  const members = { n1: addresses[0]!, n2: addresses[1]!, n3: addresses[2]! };
  const stopping = new AbortController();
  const started: Promise<{ close(): Promise<void> }>[] = [];
  onTestFinished(async () => {
    stopping.abort();
    await Promise.allSettled(started.map(async (each) => (await each).close()));
    rmSync(root, { recursive: true, force: true });
  });
  const track = <T extends { close(): Promise<void> }>(promise: Promise<T>) => {
    started.push(promise);
    return promise;
  };
  const base = { name: 'shop', members, signal: stopping.signal, timeoutMs: 300_000 };
  const start = (id: string, more: object = {}) =>
    track(replicate({ ...counter, ...base, id, dir: join(root, id), log: () => {}, ...shared, ...more }));
  const client = (more: object) => track(raft.connect<typeof counter>({ ...base, ...more }));
  return {
    root,
    members,
    spare: addresses.slice(3),
    start,
    client,
    startAll: () => Promise.all(['n1', 'n2', 'n3'].map((id) => start(id))),
  };
}
