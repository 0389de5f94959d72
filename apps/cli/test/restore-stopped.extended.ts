/** Ctrl-C while a backup is read again, and while one is written into the folder of a node. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CasRegister } from '@dsys/paxos/driver';
import { operatorListener as paxosListener } from '@dsys/paxos/operator';
import { QuorumNode } from '@dsys/quorum/driver';
import { operatorListener } from '@dsys/quorum/operator';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { dsys } from './dsys.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'dsys-stopped-'));
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Runs the command with Ctrl-C at the first call of this method. */
async function interrupted<T extends object, K extends keyof T & string>(of: T, method: K, call: readonly string[]) {
  const stop = new AbortController();
  const methods = Object.getPrototypeOf(of);
  const original = methods[method];
  vi.spyOn(methods, method).mockImplementation(function (this: T, ...given: unknown[]) {
    stop.abort();
    return original.apply(this, given);
  });
  const { code } = await dsys(call, { signal: stop.signal });
  vi.restoreAllMocks();
  return code;
}

const parts = () => ({ cluster: 'old', id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() });

test.each([
  [
    'quorum',
    async () => {
      const node = await QuorumNode.bootstrap({ ...parts(), n: 1, nodes: [{ id: 'n1' }] });
      return { node, server: createServer(operatorListener(node)) };
    },
    [],
  ],
  [
    'paxos',
    async () => {
      const node = await CasRegister.bootstrap({ ...parts(), members: [{ id: 'n1' }] });
      return { node, server: createServer(paxosListener(node)) };
    },
    ['--address', 'n1:7000'],
  ],
] as [string, () => Promise<{ node: QuorumNode | CasRegister; server: Server }>, string[]][])(
  'dsys %s backup and restore leave nothing after Ctrl-C',
  async (family, begin, more) => {
    const { node, server } = await begin();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const file = join(folder, 'old.backup');
    const backup = [family, 'backup', file, '--url', `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
    const handle = await open(folder);
    const backupCode = await interrupted(handle, 'sync', backup);
    await handle.close();
    const afterBackup = readdirSync(folder);
    if (afterBackup.length === 0) await dsys(backup);
    server.closeAllConnections();
    server.close();
    await node.close();

    const other = await openLog(join(folder, 'other'));
    const restore = [family, 'restore', file, join(folder, 'new'), '--cluster', 'new', '--id', 'n1', ...more];
    const restoreCode = await interrupted(other, 'append', restore);
    await other.close();
    expect([backupCode, afterBackup]).toEqual([130, []]);
    expect([restoreCode, readdirSync(folder)]).toEqual([130, ['old.backup', 'other']]);
  },
);
