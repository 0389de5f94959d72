/** The time in which a member catches up, in virtual time. Links carry 1 Gbit/s unless a test narrows them. */
import { mbits } from '@dsys/scenario-kit/narrow-links';
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { describe, expect, test } from 'vitest';
import { type ServiceName, startCluster, startPbft, startQuorum } from './clusters.ts';

const BLOB = new Uint8Array(250_000);
const KIB = 1_024;

/** Stops a follower, and writes this much state without it. */
async function leaveBehind(area: WideArea, name: ServiceName, megabytes: number, nodeOptions = {}) {
  const cluster = await startCluster(area, name, nodeOptions);
  area.crash(cluster.follower.id);
  await area.sleep(2_500); // The leader keeps no log for a member that is down.
  for (let i = 0; i < 4 * megabytes; i++) await cluster.leader.put(`k${i}`, BLOB);
  return cluster;
}

interface Transfer {
  readonly megabytes: number;
  readonly bytesPerMs?: number;
  /** The receiver's frame limit. */
  readonly maxFrameBytes?: number;
  readonly nodeOptions?: object;
}

/** Restarts a member that is 70 ms away and needs a snapshot. Returns its time to readiness, and the large frames. */
function transfer(name: ServiceName, { megabytes, bytesPerMs, maxFrameBytes, nodeOptions }: Transfer) {
  const area = new WideArea(1);
  return area.run(async () => {
    const options = { keepBytes: 0, snapshotAfterBytes: null, ...nodeOptions };
    const { leader, follower, start } = await leaveBehind(area, name, megabytes, options);
    await new Promise((resolve) => {
      leader.db.node.on('snapshot', resolve);
      leader.db.node.takeSnapshot();
    });

    const frameKibs: number[] = [];
    area.roundTripMs = (...ends) => (ends.includes(follower.id) ? 70 : 1);
    area.bytesPerMs = bytesPerMs ?? area.bytesPerMs;
    area.isLost = (_from, _to, { length }) => {
      if (length > 100 * KIB) frameKibs.push(Math.floor(length / KIB));
      return false;
    };
    const ms = await area.timed(() => start(follower.id, maxFrameBytes));
    expect(leader.db.leader).toBe(leader.id);
    return { ms, frameKibs };
  });
}

describe.each(['Raft', 'Multi-Paxos'] as const)('a snapshot for a distant member of %s', (name) => {
  test('of 100 MB arrives within 5 s', async () => {
    expect((await transfer(name, { megabytes: 100 })).ms).toBeLessThan(5_000);
  });

  test('reaches a receiver whose frames are limited to 512 KiB, and loses at most one chunk', async () => {
    const { ms, frameKibs } = await transfer(name, { megabytes: 4, maxFrameBytes: 512 * KIB });
    expect(frameKibs.filter((kibs) => kibs >= 512).length).toBeLessThanOrEqual(1);
    expect(ms).toBeLessThan(4_000);
  });

  test('keeps chunks of 256 KiB on a link of 20 Mbit/s', async () => {
    const { frameKibs } = await transfer(name, { megabytes: 3, bytesPerMs: mbits(20) });
    expect(Math.max(...frameKibs)).toBe(256);
  });

  test('keeps an explicit chunkBytes', async () => {
    const { frameKibs } = await transfer(name, { megabytes: 3, nodeOptions: { chunkBytes: 256 * KIB } });
    expect(Math.max(...frameKibs)).toBe(256);
  });
});

describe.each(['Raft', 'kv'] as const)('a member of %s that lacks log entries on a local network', (name) => {
  /** Returns the member's time to readiness while one caller makes tiny writes, with this pause between them. */
  function catchUpMs(megabytes: number, pauseMs: number): Promise<number> {
    const area = new WideArea(1);
    return area.run(async () => {
      const { leader, follower, start } = await leaveBehind(area, name, megabytes);
      void (async () => {
        for (;;) await Promise.all([leader.put('k', Uint8Array.of(1)), area.sleep(pauseMs)]);
      })();
      await area.sleep(500);
      return area.timed(() => start(follower.id));
    });
  }

  test('gets 30 MB within 1 s under a load of 50 writes per second', async () => {
    expect(await catchUpMs(30, 20)).toBeLessThan(1_000);
  });

  test('is still throttled while one caller writes back to back', async () => {
    expect(await catchUpMs(8, 0)).toBeGreaterThan(1_000);
  });
});

test('the state transfer of PBFT moves 256 KiB per round trip', () => {
  const area = new WideArea(1);
  return area.run(async () => {
    const { client, start } = await startPbft(area, { checkpointSlots: 16 });
    area.crash('n4');
    for (let i = 0; i < 50; i++) await client.call.put(`k${i}`, BLOB.subarray(0, 60_000));

    const sentAt: number[] = [];
    area.roundTripMs = (...ends) => (ends.includes('n4') ? 70 : 1);
    area.isLost = (_from, to, { length }) => {
      if (to === 'n4' && length > 256 * KIB) sentAt.push(area.now);
      return false;
    };
    void start('n4');
    while (sentAt.length < 10) await area.sleep(100);
    expect((sentAt[9]! - sentAt[0]!) / 9).toBeLessThan(80);
  });
});

test('the quorum store refills a distant node with 30 MB within 2.5 s', () => {
  const area = new WideArea(1);
  return area.run(async () => {
    const { stores, start } = await startQuorum(area);
    for (let i = 0; i < 600; i++) await stores[0]!.put(`latest/${i}`, BLOB.subarray(0, 50_000));
    area.wipe('n3');
    area.roundTripMs = (...ends) => (ends.includes('n3') ? 70 : 1);
    const ms = await area.timed(async () => {
      const store = await start('n3');
      while (!store.health().ready) await area.sleep(20);
    });
    expect(ms).toBeLessThan(2_500);
  });
});
