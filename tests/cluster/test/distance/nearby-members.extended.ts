/** The guide's advice for a client of a cluster across regions: list only the members in the client's own region. */
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { expect, test } from 'vitest';
import { connect, startCluster } from './clusters.ts';

const VALUE = Uint8Array.of(1);

/** The leader, one follower and the clients are in one region, and the third member is 70 ms away. */
async function twoRegions(area: WideArea) {
  const { leader, follower, other } = await startCluster(area, 'Raft');
  area.roundTripMs = (...ends) => (ends.includes(other.id) ? 70 : 1);
  return { nearby: [leader.id, follower.id], distant: other.id };
}

const callMs = (area: WideArea, client): Promise<number> => area.meanMs(() => client.call.put('k', VALUE), 20, 10);

test('a client that lists all members may stay on the distant one, but never if it lists only nearby ones', () => {
  const area = new WideArea(1);
  return area.run(async () => {
    const { nearby, distant } = await twoRegions(area);
    const unlucky = await connect(area, 'unlucky', [...nearby, distant], 2);
    const clients = await Promise.all([0, 1, 2].map((choice) => connect(area, `c${choice}`, nearby, choice)));
    for (const client of [unlucky, ...clients]) await client.call.put('k', VALUE);
    await area.sleep(11_000); // The clients learn of the distant member.

    expect(await callMs(area, unlucky)).toBeGreaterThan(140);
    for (const client of clients) expect(await callMs(area, client)).toBeLessThan(10);
  });
});

test('a client that lists only nearby members fails over to the distant one, and returns within 10 s', () => {
  const area = new WideArea(1);
  return area.run(async () => {
    const { nearby } = await twoRegions(area);
    const client = await connect(area, 'client', nearby);
    await area.sleep(1_000);

    area.isLost = (from, to) => from === 'client' && nearby.includes(to);
    await client.call.put('k', VALUE);
    expect(await callMs(area, client)).toBeGreaterThan(140);

    area.isLost = () => false;
    await area.sleep(10_000);
    expect(await callMs(area, client)).toBeLessThan(10);
  });
});
