/** The workload and checks of a rolling upgrade of shards. */

import { existsSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis, VERSIONS } from './apis.ts';
import { NO_TIMEOUT_MS } from './clusters-0.0.0-beta.ts';
import { LISTS } from './clusters-0.4.0.ts';
import { FORMAT_LEVEL } from './levels.ts';
import { RELEASED_LEVEL } from './releases.ts';
import { createLog, type Plan, RollingUpgrade, Writes } from './rolling-upgrade.ts';

/** Each of the three machines runs a member of both shards, and every call is a transaction across the shards. */
export async function checkShards(plan: Plan): Promise<void> {
  const shards = [await freeAddresses(), await freeAddresses()];
  const clientSecret = 'a secret that the clients of this test know too';
  const writes = new Writes();
  const cluster = await RollingUpgrade.start(plan, {
    async start(deployment, { members: _, ...options }) {
      const { defineSharded, replicateShard } = apis[deployment.version];
      const members = await Promise.all(
        [options.dir, `${options.dir}-shard-1`].map(async (dir, shard) => {
          if (!existsSync(dir)) await createLog('released', dir);
          return replicateShard(defineSharded(LISTS), {
            ...options,
            maxFormatLevel: deployment.heldAt,
            shards,
            shard,
            dir,
            clientSecret,
            checkIntervalMs: 200,
          });
        }),
      );
      return {
        members,
        on: (name: 'closed', listener: (event: { readonly error: Error | null }) => void) =>
          members.map((member) => member.on(name, listener)),
        close: async () => void (await Promise.all(members.map((member) => member.close()))),
      };
    },
    formatLevel: {
      released: RELEASED_LEVEL,
      current: FORMAT_LEVEL,
      of: ({ members }) => Math.min(...members.map((member) => member.status().formatLevel.active)),
    },
    workers: () => [],
  });
  const readers = new Map<string, () => Promise<string[]>>();
  for (const version of VERSIONS) {
    const { connectSharded, defineSharded } = apis[version];
    const db = await connectSharded(defineSharded(LISTS), {
      name: 'upgrade',
      shards,
      secret: clientSecret,
      timeoutMs: NO_TIMEOUT_MS,
    });
    onTestFinished(() => db.close());
    expect([db.shardOf('ada'), db.shardOf('bob')]).toEqual([0, 1]);
    const both = db.at('ada', 'bob');
    cluster.addWorker(`${version} client`, writes.operation(both.append));
    readers.set(`${version} client`, async () => {
      const [ada, bob] = await both.read();
      expect(ada).toEqual(bob);
      return ada!;
    });
  }
  const allMembers = () => [...cluster.members.values()].flatMap(({ members }) => members);
  async function expectLists(): Promise<void> {
    for (const [name, read] of readers) await writes.expectStored(name, read);
    for (const member of allMembers())
      expect(member.health().warnings.map(({ code }) => code)).not.toContain('diverged');
  }
  await cluster.run(async ({ members }) => {
    // The version that this machine runs next starts from these snapshots.
    await Promise.all(members.map((member) => member.snapshot()));
    await expectLists();
    // It rejects on a member whose checksum differs from the majority's.
    for (const member of allMembers()) await member.checkState();
  });
  await cluster.stopLoad();
  await expectLists();
}
