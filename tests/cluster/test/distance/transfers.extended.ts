/** Leadership transfers between regions, on request and at `close()`. */
import { describe, expect, test } from 'vitest';
import { SERVICES, TwoRegions } from './two-regions.ts';

describe.each(SERVICES)('%s', (service) => {
  test.each([70, 200])('a transfer to a member that is %i ms away succeeds', async (roundTripMs) => {
    const cluster = new TwoRegions(service);
    await cluster.run('n1', async () => {
      cluster.area.roundTripMs = (...ends) => (ends.includes('n3') ? roundTripMs : 1);
      await cluster.area.sleep(2_000);
      expect(await cluster.members.n1.node.transferLeadership('n3')).toEqual({ outcome: 'transferred', to: 'n3' });
    });
  });

  test.each([3, 5])('among %i voters, a leader that closes hands over to a near one at once', async (voters) => {
    const cluster = new TwoRegions(service, voters);
    await cluster.run('n1', async () => {
      // The pauses cover every phase of the heartbeat interval.
      for (let pauseMs = 0; pauseMs < 120; pauseMs += 10) {
        const leader = cluster.leader!;
        await cluster.write(leader);
        await cluster.area.sleep(pauseMs);
        expect(await cluster.close(leader)).toBeLessThan(300);
        await cluster.start(leader);
        await cluster.area.sleep(500);
        expect(['n1', 'n2', 'n4'], `${pauseMs} ms after a write`).toContain(cluster.leader);
      }
    });
    expect(cluster.elections).toHaveLength(12);
  });

  test('a leader whose near follower is down hands over to the distant one without a timeout', async () => {
    const cluster = new TwoRegions(service);
    await cluster.run('n1', async () => {
      await cluster.close('n2');
      await cluster.area.sleep(200);
      expect(await cluster.close('n1')).toBeLessThan(500);
    });
    expect(cluster.elections.map(({ id }) => id)).toEqual(['n3']);
  });

  test('a rolling restart that ends with the distant leader brings leadership back', async () => {
    const cluster = new TwoRegions(service);
    await cluster.run('n3', async () => {
      for (const id of cluster.ids) {
        await cluster.close(id);
        await cluster.start(id);
        await cluster.area.sleep(500);
      }
    });
    expect(['n1', 'n2']).toContain(cluster.leader);
  });
});
