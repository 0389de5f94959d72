/** Deletes each file and folder of a data directory. The node must then keep all its data, or refuse to start. */
import { cpSync, mkdtempDisposableSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import { openQuorum } from '@dsys/quorum/service';
import * as raft from '@dsys/raft/service';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { afterAll, expect, test } from 'vitest';
import { CASES } from './node-classes.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-deleted-'));
afterAll(remove);

/** Small segments keep the copies cheap, and make a few writes span several files. */
async function newDirectory(): Promise<string> {
  const dir = mkdtempSync(join(root, 'node-'));
  await (await openLog(dir, { segmentBytes: 2 ** 20 })).close();
  return dir;
}

/** Runs `open` on a copy without each entry, and on one after `rm DIR/*`. Returns the results by deleted entry. */
async function afterEachDeletion(dir: string, open: (copy: string) => Promise<string>) {
  const names = readdirSync(dir, { recursive: true, encoding: 'utf8' });
  const results: Record<string, string> = {};
  for (const name of [...names, '*']) {
    const copy = mkdtempSync(join(root, 'copy-'));
    cpSync(dir, copy, { recursive: true });
    for (const each of name === '*' ? names.filter((other) => !other.startsWith('snapshots')) : [name])
      rmSync(join(copy, each), { recursive: true });
    results[name] = await open(copy).catch((error) => `refused: ${error.message}`);
    rmSync(copy, { recursive: true });
  }
  return results;
}

function expectNoSilentLoss(results: Record<string, string>): void {
  for (const [name, result] of Object.entries(results)) expect(result, name).toMatch(/^(whole|refused|not ready)/);
  expect(results).toMatchObject({ '*': expect.stringMatching(/^refused/), 'spare-0.tmp': 'whole' });
}

test.each(CASES.filter(([name]) => name.endsWith('bootstrap')))(
  'after %s, restart finds all records or reports their loss',
  async (_, Node, __, options) => {
    const dir = await newDirectory();
    let written = 0;
    const run = async (how: 'bootstrap' | 'restart', folder: string): Promise<string> => {
      const storage = await openLog(folder);
      try {
        const { nextPosition, damage } = storage.status();
        const node = await Node[how]({ ...options, id: 'n1', transport: memoryNetwork().join('n1'), storage } as never);
        const { reasons } = node.health();
        await node.close();
        written ||= storage.status().nextPosition;
        if (damage !== null && reasons.length > 0) return `not ready: ${reasons[0]!.code}`;
        return nextPosition === written ? 'whole' : 'incomplete';
      } finally {
        await storage.close();
      }
    };
    await run('bootstrap', dir);
    expectNoSilentLoss(await afterEachDeletion(dir, (copy) => run('restart', copy)));
  },
);

const KEYS = Array.from({ length: 25 }, (_, i) => `key-${i}`);
const VALUE = 'x'.repeat(90_000);
const keys = raft.defineService({
  state: { keys: [] as string[] },
  commands: { put: (state, key: string, _value: string) => state.keys.push(key) },
});

const onLog = (replicate: typeof raft.replicate) => async (options: never) => {
  const db = await replicate({ ...keys, ...(options as raft.ReplicateOptions) });
  return {
    put: db.call.put,
    has: (key: string) => db.read((state) => state.keys.includes(key)),
    close: () => db.close(),
  };
};

async function onQuorum(options: never) {
  const store = await openQuorum({ ...(options as object), n: 1 } as never);
  return {
    put: (key: string, value: string) => store.put(key, value),
    has: async (key: string) => (await store.get(key)) === VALUE,
    close: () => store.close(),
  };
}

test.each([
  ['Raft', onLog(raft.replicate)],
  ['Multi-Paxos', onLog(paxos.replicate as never)],
  ['quorum', onQuorum],
])('a sole member of a %s service serves all acknowledged writes, or does not start', async (_, open) => {
  const common = { name: 'shop', id: 'n1', members: { n1: `127.0.0.1:${await freePort()}` }, log() {} };
  const dir = await newDirectory();
  const first = await open({ ...common, dir, create: 'if-all-empty' } as never);
  for (const key of KEYS) await first.put(key, VALUE);
  await first.close();
  const results = await afterEachDeletion(dir, async (copy) => {
    // A member with a damaged log reports it, and then waits for peers that could repair it.
    const waiting = new AbortController();
    const log = (_: string, message: string) => /damaged|corrupt/.test(message) && waiting.abort(new Error(message));
    const member = await open({ ...common, dir: copy, log, signal: waiting.signal } as never);
    const found = await Promise.all(KEYS.map(member.has)).finally(member.close);
    return found.every(Boolean) ? 'whole' : 'incomplete';
  });
  expectNoSilentLoss(results);
});
