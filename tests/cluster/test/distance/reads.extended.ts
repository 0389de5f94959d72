/** Linearizable reads between distant members, in virtual time. `round-trips.extended.ts` has their usual latency. */
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { describe, expect, test } from 'vitest';
import { SERVICE_NAMES, startCluster } from './clusters.ts';

describe.each(SERVICE_NAMES)('reads on %s', (name) => {
  test('succeed on a follower at 250 ms per round trip, with the default timeouts', () => {
    const area = new WideArea(1);
    return area.run(async () => {
      const { follower } = await startCluster(area, name);
      area.roundTripMs = () => 250;
      await area.sleep(500);
      expect(await area.meanMs(() => follower.get('k'), 20, 60)).toBeLessThan(2.2 * 250);
    });
  });

  test.each([150, 300])('get their lapsed lease back although they never pause, at %i ms', (roundTripMs) => {
    const area = new WideArea(1);
    return area.run(async () => {
      const nodeOptions = { electionTimeoutMs: { min: 1_000, max: 2_000 }, leaseReads: { maxDriftPpm: 1_000 } };
      const { leader } = await startCluster(area, name, nodeOptions);
      area.roundTripMs = () => roundTripMs;
      const reads: Promise<number>[] = [];
      async function readFor(ms: number): Promise<void> {
        for (const end = area.now + ms; area.now < end; await area.sleep(4)) {
          // The node's own reads can start rounds more often than the service's barriers do.
          reads.push(area.timed(() => leader.db.node.read()));
        }
      }

      // The lease ends 1 s after the last round that arrives, and the leader would step down after 2 s.
      area.isLost = (from) => from !== leader.id;
      await readFor(1_300);
      const withoutLease = reads.at(-1)!;
      area.isLost = () => false;
      await readFor(roundTripMs + 200);

      expect(await withoutLease).toBeGreaterThan(roundTripMs / 2);
      expect(await reads.at(-1)).toBeLessThan(1);
      expect(await area.timed(() => leader.get('k'))).toBeLessThan(10);
      expect(leader.db.leader).toBe(leader.id);
    });
  });

  test('share a round for as long as the previous one takes, on a local network', () => {
    const area = new WideArea(2);
    return area.run(async () => {
      const { leader } = await startCluster(area, name);
      const [start, before] = [area.now, area.sentFrames];
      await area.meanMs(() => leader.get('k'), 5_000, 500);
      // A round is two heartbeats and two responses.
      expect((area.sentFrames - before) / 4).toBeLessThanOrEqual((area.now - start) / 2 + 2);
    });
  });
});
