/** The founders' level in real data directories and over TCP, for every kind of service. */
import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FORMAT_LEVEL, FormatRange } from '@dsys/core/service/internal';
import { openKv } from '@dsys/kv';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as paxosShards from '@dsys/paxos/shards';
import * as raft from '@dsys/raft/service';
import * as raftShards from '@dsys/raft/shards';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FormatFloor } from '../../../packages/core/src/service/member/levels/format-floor.ts';
import { bank } from '../sharded-bank.ts';
import { counter, secretOf } from './tcp-cluster.ts';
import { IDS } from './virtual-cluster.ts';

/** The floor is lowered, because the members would otherwise reach the newest level without the founders' level too. */
const maxFormatLevel = new FormatRange(FORMAT_LEVEL - 1, FORMAT_LEVEL);

const KINDS = {
  'a service on Raft': (options) => raft.replicate({ ...counter, ...options }),
  'a service on Multi-Paxos': (options) => paxos.replicate({ ...counter, ...options }),
  'a shard on Raft': ({ members, ...rest }) =>
    raftShards.replicateShard(bank, { shards: [members], shard: 0, ...rest }),
  'a shard on Multi-Paxos': ({ members, ...rest }) =>
    paxosShards.replicateShard(bank, { shards: [members], shard: 0, ...rest }),
  'a key-value store': (options) => openKv(options),
};

test.each(Object.entries(KINDS))('%s starts at the newest level without any one of its founders', async (_, open) => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'dsys-founders-'));
  const clusters = await Array.fromAsync(IDS, async (absent) => {
    const members = Object.fromEntries(await Array.fromAsync(IDS, async (id) => [id, `127.0.0.1:${await freePort()}`]));
    const dirOf = (id: string) => join(root.path, absent, id);
    const start = (id: string, signal?: AbortSignal) =>
      open({ name: 'shop', id, members, dir: dirOf(id), secret: secretOf('node'), log() {}, signal, maxFormatLevel });
    const hasFile = (id: string) => existsSync(join(dirOf(id), 'snapshots', 'founders-level.snap'));
    return { absent, start, hasFile };
  });

  // Every founder stops just before the level would rise.
  const stopping = new AbortController();
  const held = vi.spyOn(FormatFloor.prototype, 'reach').mockResolvedValue(false);
  onTestFinished(() => held.mockRestore());
  const starts = Promise.allSettled(clusters.flatMap(({ start }) => IDS.map((id) => start(id, stopping.signal))));
  await expect.poll(() => new Set(held.mock.contexts).size, { timeout: 300_000 }).toBe(clusters.length * IDS.length);
  stopping.abort();
  await starts;
  held.mockRestore();

  const restarts = clusters.map(async ({ absent, start, hasFile }) => {
    expect(IDS.map(hasFile)).toEqual([true, true, true]);
    const present = IDS.filter((id) => id !== absent);
    const members = await Promise.all(present.map((id) => start(id)));
    const levels = members.map((member) => member.status().formatLevel.active);
    await Promise.all(members.map((member) => member.close()));
    expect([...levels, ...present.map(hasFile)]).toEqual([FORMAT_LEVEL, FORMAT_LEVEL, false, false]);
  });
  await Promise.all(restarts);
});
