/** A follower that receives the log more slowly than the cluster commits it. */
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { describe, expect, test } from 'vitest';
import { narrowLinks } from './narrow-cluster.ts';

const sink = { state: {}, commands: { put: (_state: object, _bytes: Uint8Array) => undefined } };

describe.each([
  ['Raft', RaftNode],
  ['Multi-Paxos', MultiPaxosNode as unknown as typeof RaftNode],
])('%s', (_, protocol) => {
  async function start(mbitsPerSecond: number, lanes: 1 | 2 = 2) {
    const links = narrowLinks(mbitsPerSecond, lanes);
    const { members, follower, network } = await links.startCluster<typeof sink.commands, object>(sink, protocol);
    const leader = members.find(({ id }) => id === follower.leader)!;
    const issues = () =>
      members.flatMap((member) => {
        const { reasons, warnings } = member.health();
        return [...reasons, ...warnings].filter(({ code }) => code.endsWith('lagging'));
      });
    /** Returns the issues that any member had meanwhile. */
    async function write(bytesPerSecond: number, seconds: number) {
      const seen = [];
      for (let i = 0; i < 5 * seconds; i++) {
        leader.call.put(new Uint8Array(bytesPerSecond / 5)).catch(() => undefined);
        await links.advance(200);
        seen.push(...issues());
      }
      return seen;
    }
    return { ...links, network, leader, follower, issues, write };
  }

  test.each([1, 2] as const)(
    'on %i lanes, both members report the lag until fewer bytes are written',
    { tags: 'extended' },
    async (lanes) => {
      const { slow, leader, follower, write, issues, run } = await start(100, lanes);
      slow.add(follower.id);
      await write(250_000, 16);
      const detail = expect.stringMatching(/at least \d+ s behind.*write less/);
      expect(follower.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'lagging', detail }] });
      expect(leader.health()).toMatchObject({ ready: true, warnings: [{ code: 'follower-lagging', detail }] });
      await write(5_000, 25);
      expect(issues()).toEqual([]);
      expect(await run(follower.read(() => 'read', { timeoutMs: 1_000 }))).toBe('read');
    },
  );

  test('a burst, an outage and a load that the link carries are not reported', { tags: 'extended' }, async () => {
    const { slow, network, follower, write } = await start(100);
    slow.add(follower.id);
    expect([...(await write(450_000, 1)), ...(await write(5_000, 4)), ...(await write(110_000, 10))]).toEqual([]);
    network.lose(({ from, to }) => from === follower.id || to === follower.id);
    expect(await write(5_000, 8)).toEqual([]);
    network.lose(null);
    expect((await write(5_000, 8)).filter(({ detail }) => detail.includes('write less'))).toEqual([]);
  });

  test('a load that saturates all links alike is not reported', { tags: 'extended' }, async () => {
    expect(await (await start(2)).write(500_000, 15)).toEqual([]);
  });
});
