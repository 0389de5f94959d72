/** The rows of `connect()` in the table of crowds. */
import { describe, expect, test } from 'vitest';
import { CLIENT_CROWDS } from './crowds.ts';
import { gather, replay, testCrowd } from './table.ts';
import { OUTAGE_MS } from './testbed.ts';

describe.each(Object.entries(CLIENT_CROWDS))('%s', (_, crowd) => testCrowd(crowd));

test.each([100, 1_000])('%i live queries share their retries while all members refuse connections', async (size) => {
  const { bed, area, waiting } = await gather(CLIENT_CROWDS['live queries on Raft']!, size);

  await area.run(async () => {
    bed.refusesClients = true;
    await area.sleep(OUTAGE_MS); // The polls in flight end first.
    const before = bed.work;
    await area.sleep(OUTAGE_MS);
    // The cluster's heartbeats are most of this.
    expect(bed.work - before, replay).toBeLessThan(2_000);

    bed.refusesClients = false;
    expect(await area.timed(async () => expect(await waiting.finish(), replay).toBe(0)), replay).toBeLessThan(2_000);
  });
});
