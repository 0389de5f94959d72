/** Whether a pool returns to normal if its servers have a finite capacity. `DSYS_SEED` selects the traffic. */
import { describe, expect, test } from 'vitest';
import { Fleet, type FleetOptions } from './fleet.ts';

const seed = Number(process.env['DSYS_SEED'] ?? 1);
const REPLAY = `replay: DSYS_SEED=${seed} npx vitest run test/pool/recovery.extended.ts`;

type Disturbance = (fleet: Fleet) => Promise<unknown>;

const OVERLOADS: Record<string, Disturbance> = {
  'all servers stall for 5 s': (fleet) => fleet.runWith({ stalled: fleet.ids }, 5),
  'a third of the servers stall for 10 s': (fleet) => fleet.runWith({ stalled: fleet.some(1 / 3) }, 10),
  'a burst brings three times the capacity for 2 s': (fleet) => fleet.runWith({ load: 3 }, 2),
};
const OUTAGES: Record<string, Disturbance> = {
  'most servers stop for 10 s': (fleet) => fleet.runWith({ stopped: fleet.some(0.6) }, 10),
  'all servers stop for 10 s': (fleet) => fleet.runWith({ stopped: fleet.ids }, 10),
  'all probes fail for 10 s': (fleet) => fleet.runWith({ isProbeBroken: true }, 10),
};
const CONTROL: Record<string, Disturbance> = { 'nothing happens for 5 s': (fleet) => fleet.run(5) };

async function start(options: Omit<FleetOptions, 'seed'>): Promise<Fleet> {
  const fleet = new Fleet({ ...options, seed });
  await fleet.run(2);
  return fleet;
}

const SIZES = [2, 3, 5, 20].flatMap((nodes) => [0.4, 0.6, 0.8].map((load) => ({ nodes, load })));
const MODES = [{ hasProbe: true }, { hasProbe: true, isBounded: true }, { hasProbe: false }];

describe.each(SIZES)('with $nodes nodes at a load of $load', (size) => {
  test.each(Object.keys(OVERLOADS))('if %s, a pool with failover recovers as one without it does', async (name) => {
    async function shareAfterwards(mode: { hasProbe: boolean; failover: boolean }): Promise<number> {
      const fleet = await start({ ...size, ...mode });
      await OVERLOADS[name]!(fleet);
      await fleet.run(30);
      return (await fleet.run(10)).share;
    }

    const withoutFailover = await shareAfterwards({ hasProbe: true, failover: false });
    expect(withoutFailover, REPLAY).toBeGreaterThan(0.8);
    for (const mode of MODES) {
      const share = await shareAfterwards({ ...mode, failover: true });
      expect(share, `${JSON.stringify(mode)}; ${REPLAY}`).toBeGreaterThanOrEqual(withoutFailover - 0.02);
    }
  });

  test.each(MODES)('after a scale-down that leaves this load, over 98 % of the calls succeed (%o)', async (mode) => {
    const fleet = await start({ ...size, ...mode, failover: true });
    const stopped = fleet.some(0.6);
    const load = size.load * (1 - stopped.length / size.nodes);
    await fleet.runWith({ load }, 2);
    expect((await fleet.runWith({ stopped, load }, 30)).share, REPLAY).toBeGreaterThan(0.98);
  });

  test.each(MODES)('after a scale-down at this load, the other servers serve what they can (%o)', async (mode) => {
    const fleet = await start({ ...size, ...mode, failover: true });
    fleet.stopped = fleet.some(0.6);
    await fleet.run(40);
    const possible = Math.min(1, (1 - fleet.stopped.length / size.nodes) / size.load);
    expect((await fleet.run(30)).share, REPLAY).toBeGreaterThan(0.8 * possible);
  });
});

describe.each([2, 5, 10])('with %d nodes, whose queues most calls bypass', (nodes) => {
  test.each(MODES)('the other calls succeed again after a stall (%o)', async (mode) => {
    const fleet = await start({ ...mode, nodes, load: 0.6, failover: true, fastCalls: 4 });
    await fleet.runWith({ stalled: fleet.ids }, 5);
    await fleet.run(20);
    expect((await fleet.run(10)).share, REPLAY).toBeGreaterThan(0.98);
  });
});

describe.each(Object.entries({ ...OVERLOADS, ...OUTAGES, ...CONTROL }))('20 s after %s', (_, disturb) => {
  /** Observes normal traffic, and then the next failure and the return of that server. */
  async function observe(fleet: Fleet) {
    const { up } = fleet.pool.status();
    const normal = await fleet.run(3);
    const failure = await fleet.runWith({ stopped: fleet.some(0) }, 4);
    let secondsToReturn = 0;
    for (; fleet.pool.status().up < fleet.ids.length && secondsToReturn < 60; secondsToReturn++) await fleet.run(1);
    return { up, normal, failure, secondsToReturn };
  }

  const cases = [true, false].flatMap((hasProbe) =>
    [true, false].flatMap((failover) => [0.6, 0].map((load) => ({ hasProbe, failover, load }))),
  );
  test.each(cases)('the pool behaves like an undisturbed twin (%o)', async ({ load, ...mode }) => {
    const options = { ...mode, nodes: 5, load: 0.6 };
    const [fleet, twin] = [await start(options), await start(options)];
    await disturb(fleet);
    await twin.run((fleet.clock.nowMs - twin.clock.nowMs) / 1_000);
    for (const each of [fleet, twin]) await each.runWith({ load }, 20);

    const [actual, expected] = [await observe(fleet), await observe(twin)];
    // Without probes, only a call can readmit a node.
    if (mode.hasProbe || load > 0) expect.soft(actual.up, REPLAY).toBe(expected.up);

    // A node gets no other call during that trial call, which lasts up to 50 ms. Three calls arrive in that time.
    const margins = { normal: Math.max(5, 3 * (expected.up - actual.up)), failure: 5 };
    for (const phase of ['normal', 'failure'] as const) {
      for (const count of ['failed', 'moved'] as const) {
        expect
          .soft(actual[phase][count], `${phase}, ${count}; ${REPLAY}`)
          .toBeLessThanOrEqual(expected[phase][count] + margins[phase]);
      }
    }
    // The twins' probes are out of phase.
    expect(actual.secondsToReturn, REPLAY).toBeLessThanOrEqual(expected.secondsToReturn + 1);
  });
});
