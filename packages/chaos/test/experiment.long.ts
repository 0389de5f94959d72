/** Experiments on two real HTTP services that share a dependency, with the default budget. */
import { expect, test } from 'vitest';
import { type Cluster, experiment } from '../src/index.ts';
import { isLinux, quiet, relay, start } from './nodes.ts';

const RUNS = Math.ceil(20 * Number(process.env['DSYS_SCALE']));
const SETTINGS = { control: 'a', experiment: 'b', ...quiet };

const get = ({ nodes }: Cluster, id: string, signal: AbortSignal) =>
  fetch(`http://${nodes[id]!.address}/${nodes['db']!.port}/row`, { signal });

test(`none of ${RUNS} experiments without a fault aborts`, { timeout: RUNS * 60_000 }, async () => {
  const system = await start({ a: relay, b: relay, db: relay });
  for (let i = 0; i < RUNS; i++) {
    const { verdict, summary } = await experiment(system, {
      ...SETTINGS,
      request: (id, { signal }) => get(system, id, signal),
      fault: () => undefined,
    });
    expect(verdict, summary).toBe('ok');
  }
});

test.runIf(isLinux).each(['partition', 'delay'])(
  'a %s is healed within a second of the 11th bad request (needs Linux)',
  async (kind) => {
    const system = await start({ a: relay, b: relay, db: relay });
    const badAt: number[] = [];
    const { verdict } = await experiment(system, {
      ...SETTINGS,
      request: (id, { signal }) =>
        get(system, id, signal).finally(() => {
          if (id === 'b' && system.events.at(-1)!.isFaulty) badAt.push(performance.now());
        }),
      fault: (id) => (kind === 'delay' ? system.delay(id, 'db', 1000) : system.partition(id, 'db')),
    });
    const healed = system.events.at(-1)!;
    expect([verdict, healed.type]).toEqual(['aborted', 'heal']);
    const tookMs = healed.time - badAt.slice(0, 11).at(-1)!;
    console.log(`healed after ${Math.ceil(tookMs)} ms`);
    expect(tookMs).toBeLessThan(1000);
  },
);
