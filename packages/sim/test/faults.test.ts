/** Tests individual faults in isolation. Network faults are injected manually. */
import { seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { garbled } from '../src/faults/garble.ts';
import {
  drawProfile,
  NO_FAULTS,
  named,
  type Profile,
  parseAction,
  type Recurring,
  replay,
  runOf,
  Simulation,
  type System,
  shrink,
  simulate,
  type Tamper,
} from '../src/index.ts';
import { replayActions } from '../src/runs/run.ts';
import { Links } from '../src/scheduler/links.ts';
import { ELECT_N1, pings, play, randomPings, world } from './pings.ts';
import { scriptedSystem } from './scripted.ts';

const often: Recurring = { everyUs: [50_000, 150_000], forUs: [20_000, 200_000] };
const BRIEF = { operations: 1_000, maxUs: 3_000_000, recoveryUs: 2_000_000, clients: 4, seed: 5, record: true };

describe('a single kind of fault', () => {
  test.each([
    ['stalled link', { stalledLink: often }, ['stalled link']],
    // Messages to and from the node are delayed, at most until the fault-free phase.
    ['stalled link', { stalledLink: { ...often, ofNode: true } }, ['stalled link']],
    ['slow link', { slowLink: { ...often, byUs: [10_000, 50_000] } }, ['slow link']],
    ['frames garbled', { garbleOneIn: 20 }, ['frames garbled']],
    ['wiped disk', { wipe: { ...often, nodes: 1 } }, ['wiped disk']],
    ['rot', { rot: { ...often, nodes: 1 } }, ['rot']],
    [
      'frames queued',
      { bandwidth: { bytesPerSecond: 5_000, queueBytes: 100 } },
      ['frames queued', 'frames without room'],
    ],
    [
      'crash of a paused node',
      { crash: often, pause: { everyUs: [10_000, 50_000], forUs: [200_000, 400_000] } },
      ['pause', 'crash', 'crash of a paused node'],
    ],
  ] as [string, Partial<Profile>, string[]][])(
    '%s occurs, is counted, is reverted and replays',
    { tags: 'extended' },
    (kind, rates, kinds) => {
      const simulation = new Simulation(randomPings, { ...BRIEF, profile: { ...NO_FAULTS, ...rates } });
      const result = simulation.run();
      expect(result.faults[kind]).toBeGreaterThan(0);
      expect(kinds).toEqual(expect.arrayContaining(Object.keys(result.faults)));
      // A ping counter that has lost its disk may repeat a count, which is why this fault is opt-in.
      if (kind !== 'wiped disk') expect(result).toMatchObject({ violation: null, end: 'peace' });
      expect([...simulation.world.nodes.values()].map(({ state }) => state)).toEqual(['up', 'up', 'up']);
      const { skipped, world: again } = replayActions(randomPings, result.options, result.actions);
      expect(skipped).toEqual([]);
      if (result.virtualUs > again.now) again.advance(result.virtualUs);
      expect(again.digest()).toBe(result.finalDigest);
    },
  );

  test('gives the same run with and without recording, including corrupted frames', { tags: 'extended' }, () => {
    const profile = { ...NO_FAULTS, garbleOneIn: 10, stalledLink: often };
    const { traceHash, events } = simulate(randomPings, { ...BRIEF, profile });
    expect(simulate(randomPings, { ...BRIEF, profile, record: false })).toMatchObject({ traceHash, events });
  });

  test('records of a failed flush sometimes survive the restart', () => {
    const profile = { ...NO_FAULTS, ioError: { everyUs: [5_000, 20_000], forUs: [1, 1] } as const };
    const { actions } = simulate(scriptedSystem([{ type: 'persist', id: 1, writes: ['x'] }]), { ...BRIEF, profile });
    const left = actions.flatMap(({ action }) => (action.type === 'crash' ? action.survivors : []));
    expect(left.length).toBeGreaterThan(10);
    expect(new Set(left.map((survivors) => survivors > 0)).size).toBe(2);
  });

  test('a node marked `away` stays down in the recovery phase, even after an I/O error', { tags: 'extended' }, () => {
    const profile = { ...NO_FAULTS, away: 1, ioError: { everyUs: [1_000, 20_000], forUs: [1, 1] } as const };
    const system = scriptedSystem([{ type: 'persist', id: 1, writes: ['x'] }]);
    for (let seed = 1; seed <= 40; seed++) {
      const simulation = new Simulation(system, { ...BRIEF, seed, operations: 100, recoveryUs: 50_000, profile });
      simulation.run();
      const states = [...simulation.world.nodes.values()].map(({ state }) => state);
      expect({ seed, states: states.sort() }).toEqual({ seed, states: ['down', 'up'] });
    }
  });

  test('disk loss affects only the configured number of nodes', () => {
    const profile = { ...NO_FAULTS, wipe: { ...often, nodes: 1 }, rot: { ...often, nodes: 1 } };
    const quiet = { ...randomPings, monitors: [] };
    const { actions } = simulate(quiet, { ...BRIEF, profile });
    const victims = actions.flatMap(({ action }) =>
      action.type === 'wipe' || action.type === 'rot' ? action.node : [],
    );
    expect(victims.length).toBeGreaterThan(3);
    expect(new Set(victims).size).toBe(1);
  });

  test.each([
    ['wipe', 1],
    ['rot', 1],
    ['crash', 0],
  ])('after %s faults, %i of the nodes report lost data, also in a fork', (fault, count) => {
    const faults = fault === 'crash' ? {} : { [fault]: { ...often, nodes: 1 } };
    const profile = { ...NO_FAULTS, crash: often, ...faults };
    const simulation = new Simulation({ ...randomPings, monitors: [] }, { ...BRIEF, profile });
    simulation.run();
    for (const { nodes } of [simulation.world, simulation.world.fork()])
      expect([...nodes.values()].filter((node) => node.hasLostData)).toHaveLength(count);
  });
});

describe('profiles', () => {
  const draw = (seed: number, tolerated = {}): Profile => drawProfile(seededRandom(seed), 100_000, tolerated);

  test('contain each fault in some seeds, and wipes and corruption only if tolerated', () => {
    const met: Record<string, number> = {};
    for (let seed = 0; seed < 200; seed++)
      for (const [name, value] of Object.entries(draw(seed, { wipe: 1, rot: 2 })))
        if (value !== null && value !== 0) met[name] = (met[name] ?? 0) + 1;
    for (const name of ['bandwidth', 'stalledLink', 'slowLink', 'garbleOneIn', 'wipe', 'rot'])
      expect(met[name], name).toBeGreaterThan(20);
    for (let seed = 0; seed < 50; seed++) expect(draw(seed)).toMatchObject({ wipe: null, rot: null });
    for (let seed = 0; seed < 50; seed++) expect(draw(seed, { garbled: false }).garbleOneIn).toBe(0);
  });

  test('use a separate random stream per fault, so tolerating one does not change the others', () => {
    for (let seed = 0; seed < 50; seed++)
      expect({ ...draw(seed, { wipe: 1, rot: 1 }), wipe: null, rot: null }).toEqual(draw(seed));
  });
});

describe('mixes', () => {
  const mixes: readonly Partial<Profile>[] = [{ crash: often, latencyUs: [1, 2] }, { rot: { ...often, nodes: 1 } }];

  test('override the generated profile, each in some seeds', () => {
    const met = new Set<number>();
    for (let seed = 0; seed < 20; seed++) {
      const drawn = drawProfile(seededRandom(seed), 100_000);
      const mixed = drawProfile(seededRandom(seed), 100_000, { mixes });
      const mix = mixes.findIndex((each) =>
        Object.entries(each).every(([kind, rate]) => mixed[kind as keyof Profile] === rate),
      );
      expect(mixed).toEqual({ ...drawn, ...mixes[mix] });
      met.add(mix);
    }
    expect(met).toEqual(new Set([0, 1]));
  });
});

test('can keep a node down during the recovery phase', () => {
  const simulation = new Simulation(randomPings, { ...BRIEF, profile: { ...NO_FAULTS, away: 1 } });
  const { end, faults, options, actions, finalDigest, virtualUs } = simulation.run();
  expect({ end, faults }).toEqual({ end: 'peace', faults: { 'away for good': 1 } });
  expect([...simulation.world.nodes.values()].map(({ state }) => state).sort()).toEqual(['down', 'up', 'up']);
  const { world: again } = replayActions(randomPings, options, actions);
  if (virtualUs > again.now) again.advance(virtualUs);
  expect(again.digest()).toBe(finalDigest);
});

test('clients know when faults have ended', () => {
  const asked = { before: 0, after: 0 };
  const { workload } = randomPings;
  const system: typeof randomPings = {
    ...randomPings,
    workload: {
      ...workload!,
      next(random, client, count, isPeaceful) {
        asked[isPeaceful ? 'after' : 'before']++;
        return workload!.next(random, client, count, isPeaceful);
      },
    },
  };
  const { acknowledgedAfterRecovery } = simulate(system, { ...BRIEF, profile: NO_FAULTS, operations: 50 });
  expect(asked.before).toBeGreaterThanOrEqual(50);
  expect(asked.after).toBeGreaterThanOrEqual(acknowledgedAfterRecovery - BRIEF.clients);
  expect(asked.after).toBeGreaterThan(0);
});

describe('a link', () => {
  test('with limited bandwidth sends frames sequentially and drops them when its queue is full', () => {
    const links = new Links({ bytesPerSecond: 1_000, queueBytes: 250 });
    expect(links.delayUs('a', 'b', 100, 0)).toBe(100_000);
    expect(links.delayUs('a', 'b', 100, 0)).toBe(200_000);
    expect(links.delayUs('a', 'b', 100, 0)).toBeNull();
    expect([links.isBusy('a', 'b', 150_000), links.isBusy('b', 'a', 0)]).toEqual([true, false]);
    expect(links.delayUs('b', 'a', 100, 0)).toBe(100_000);
    expect(links.delayUs('a', 'b', 100, 200_000)).toBe(100_000);
    expect(links.delayUs('a', 'c', 1_000, 0)).toBe(1_000_000); // A single frame may be larger than the queue.
    links.makePeace();
    expect(links.delayUs('a', 'b', 100, 200_000)).toBe(0);
  });

  test('buffers frames in order while stalled, and is slow only temporarily', () => {
    const links = new Links<number>(null);
    expect([links.stall('a', 'b'), links.stall('a', 'b')]).toEqual([true, false]);
    expect([links.holds('a', 'b', 1), links.holds('b', 'a', 2), links.holds('a', 'b', 3)]).toEqual([true, false, true]);
    expect(links.release('a', 'b')).toEqual([1, 3]);
    expect(links.holds('a', 'b', 4)).toBe(false);
    links.slowDown('a', 'b', 500, 10);
    expect([9, 10].map((now) => links.delayUs('a', 'b', 1, now))).toEqual([500, 0]);
    links.stall('b', 'a');
    links.holds('b', 'a', 5);
    expect(links.makePeace()).toEqual([5]);
  });
});

describe('a corrupted frame', () => {
  const asked = () => play(world(), ...ELECT_N1.slice(0, 2));

  test('differs from the original, and is deterministic per variant', { tags: 'extended' }, () => {
    for (const bytes of [new Uint8Array(0), Uint8Array.of(7), Uint8Array.from({ length: 40 }, (_, i) => i)])
      for (let variant = 0; variant < 500; variant++) {
        const spoiled = garbled(bytes, variant);
        expect(spoiled).not.toEqual(bytes);
        expect(garbled(bytes, variant)).toEqual(spoiled);
      }
  });

  test('is rejected by the decoder, counted and dropped', () => {
    const seen: Record<string, number> = {};
    for (let variant = 0; variant < 40; variant++) {
      const on = asked();
      const [frame] = on.network.inOrder();
      const before = on.nodes.get('n2')!.fingerprint(on.now);
      const action = parseAction(named({ type: 'garble', frame: frame!.id, variant }).id);
      on.perform(action);
      expect(on.violation()).toBeNull();
      expect(on.nodes.get('n2')!.fingerprint(on.now)).toBe(before);
      expect(on.tryPerform(action)).toBe(false); // The frame is no longer in the network.
      for (const [what, count] of Object.entries(on.sometimes())) seen[what] = (seen[what] ?? 0) + count;
    }
    expect(seen['a garbled frame is refused']).toBeGreaterThan(20);
  });

  test('fails the node if the decoder throws anything but a DecodeError', () => {
    const protocol = {
      ...pings.protocol,
      decodeMessage: (): never => {
        throw new TypeError('undefined is not a function');
      },
    };
    const on = play(world({}, { ...pings, protocol }), ...ELECT_N1.slice(0, 2));
    on.perform(named({ type: 'garble', frame: on.network.inOrder()[0]!.id, variant: 1 }));
    expect(on.violation()?.invariant).toBe('no node fails of itself');
    expect(on.violation()?.detail).toMatch(/DecodeError.*TypeError: undefined is not a function at .*faults\.test\.ts/);
  });
});

describe('a Byzantine node', () => {
  const lying = (tamper: Tamper): System<never> => ({ ...randomPings, tamper }) as never;

  test('can withhold, alter, replay and redirect frames under its own name', () => {
    const on = play(
      world(
        {},
        {
          ...pings,
          tamper: (from, said, _random, earlier) => {
            if (from !== 'n1') return [said];
            return said.to === 'n2' ? [] : [said, { ...said, to: 'n2' }, ...earlier];
          },
        },
      ),
      ...ELECT_N1.slice(0, 2),
    );
    // n2's own frame is withheld. The frame for n3 also goes to n2, followed by the withheld frame.
    expect(on.network.inOrder().map(({ from, to }) => `${from}>${to}`)).toEqual(['n1>n2', 'n1>n2', 'n1>n3']);
    expect(on.tampered).toBe(2);
    const copy = on.fork();
    expect(copy.fingerprint()).toBe(on.fingerprint());
    expect(world({}, pings).fingerprint()).not.toBe(world({}, lying((_, said) => [said]) as never).fingerprint());
  });

  test('remembers its own frames, but not those of a fork', () => {
    let heard: string[] = [];
    const remembering: Tamper = (from, said, _random, earlier) => {
      heard.push(`${from}>${said.to} after ${earlier.map(({ to }) => to).join()}`);
      return [said];
    };
    const goOn = (on: typeof first) => {
      heard = [];
      play(on, 'say n1>n2', 'flushed n2', 'say n1>n3', 'flushed n3', 'say n2>n1');
      return heard;
    };
    const first = play(world({}, lying(remembering) as never), 'timeout n1', 'flushed n1');
    const second = first.fork();
    const story = goOn(first);
    expect(story).toContain('n1>n3 after n2,n3,n2');
    expect(goOn(second)).toEqual(story);
  });

  test('is counted, behaves identically in a replay, and can be shrunk', { tags: 'extended' }, () => {
    const votesForAll: Tamper = (from, said, random, earlier) =>
      from === 'n2' && random.a % 4 === 0 ? [...earlier.slice(-3), said] : [said];
    const system = lying(votesForAll);
    const result = simulate(system, { ...BRIEF, profile: NO_FAULTS });
    expect(result.faults['frames tampered with']).toBeGreaterThan(5);
    const { world: again, skipped } = replay(system, runOf(system, result));
    expect([skipped, again.sometimes()]).toEqual([[], result.sometimes]);

    const noHearsay: System<never> = {
      ...system,
      monitors: [
        {
          name: 'n3 hears of no vote twice',
          init: 0,
          observe(heard: number, event, report) {
            if (event.type !== 'stepped' || event.node !== 'n3' || event.input?.type !== 'receive') return heard;
            if (heard > 6) report.broken('seven messages');
            return event.input.from === 'n2' ? heard + 1 : heard;
          },
        },
      ],
    };
    const found = simulate(noHearsay, { ...BRIEF, profile: NO_FAULTS });
    const run = shrink(noHearsay, found);
    expect(run.actions.length).toBeLessThan(found.actions.length);
    expect(replay(noHearsay, run, { strict: true }).violation).toEqual(run.violation);
  });
});
