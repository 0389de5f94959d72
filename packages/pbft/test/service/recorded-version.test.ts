/** A log at version 6 keeps a record of that version, by which an older release knows to refuse it. */

import { FormatRange } from '@dsys/core/service/internal';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.ts';
import { decodeRecord } from '../../src/codec/records.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import type { PbftMember } from '../../src/service/types.ts';
import { virtualTime } from './virtual-time.ts';

const counter = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });

test.each([
  { version: 5, expected: [] },
  { version: 6, expected: [6] },
])(
  'at version $version, a log records $expected after compactions, a restart or a state transfer',
  async ({ version, expected }) => {
    const { clock, run, pass } = virtualTime(200);
    const deployment = new Deployment({ checkpointSlots: 2 }, 3);
    const [peers, clients] = [memoryNetwork(), memoryNetwork()];
    const disks = new Map(MEMBERS.map((id) => [id, new MemoryDisk()]));
    const members = new Map<string, PbftMember>();

    async function start(id: string): Promise<void> {
      const storage = openMemory(disks.get(id));
      const machine = { transport: peers.join(id), clientTransport: clients.join(id), storage, clock };
      members.set(id, await run(deployment.start(machine, { ...counter, maxFormatVersion: new FormatRange(version) })));
    }

    // n4 consents, but receives nothing until the others have compacted the upgrade request away.
    peers.lose(({ to }) => to === 'n4');
    for (const id of ['n4', 'n1', 'n2', 'n3']) await start(id);
    const db = deployment.connect<typeof counter.commands, object>(clients.join('c1'), clock);
    for (let i = 0; i < 6; i++) await run(db.call.add());
    peers.lose(() => false);
    await run(members.get('n2')!.close());
    await start('n2');
    await pass(4_000);
    expect(members.get('n4')!.formatVersion).toBe(version);
    await run(Promise.all([db, ...members.values()].map((each) => each.close())));

    for (const disk of disks.values()) {
      const storage = openMemory(disk);
      const versions = new Set<number>();
      for await (const { bytes } of storage.load()) {
        const record = decodeRecord(bytes);
        if (record.type === 'serviceVersion') versions.add(bytes[0]!);
      }
      expect([...versions]).toEqual(expected);
      await storage.close();
    }
  },
);
