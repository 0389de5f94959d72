/** Long runs shared by all protocols of `examples/advanced/lin-kv`. */
import { below, seededRandom, split } from '@dsys/core';
import { expect, test } from 'vitest';
import { FAULTS } from './faults.ts';
import type { Protocol } from './kv-cluster.ts';
import { clusterTest, quantile, underFaults, withCluster } from './kv-run.ts';
import { type Fault, runLinKv } from './lin-kv.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);
const HOUR = 3_600_000;

const MAELSTROM_FAULTS: readonly Fault[] = ['kill', 'kill all', 'pause', 'one way', 'isolate', 'bad network'];
/** Number of concurrent runs. They mostly wait. */
const LANES = 4;

/** Runs under Maelstrom's protocol, each with five faults of any kind. */
export function mixedFaults(protocol: Protocol, perScale: number): void {
  const runs = Math.ceil(perScale * SCALE);
  test(
    `lin-kv with ${protocol} is linearizable in ${runs} runs of mixed faults`,
    async () => {
      const backMs: number[] = [];
      let answered = 0;
      let next = 1;
      const lane = async (): Promise<void> => {
        while (next <= runs) {
          const seed = next++;
          const random = split(seededRandom(seed), 'which faults');
          const faults = Array.from({ length: 5 }, () => MAELSTROM_FAULTS[below(random, MAELSTROM_FAULTS.length)]!);
          const nodes = seed % 4 === 0 ? 5 : 3;
          const values = seed % 2 === 0 ? 'few' : 'unique';
          const what = `seed ${seed}: ${nodes} nodes, ${faults.join(', ')}`;
          const run = await runLinKv({ protocol, nodes, seed, values, faults }).catch((cause) => {
            throw new Error(what, { cause });
          });
          expect(run.verdict.verdict, what).toBe('ok');
          answered += run.answered;
          backMs.push(run.backMs);
          if (backMs.length % 10 === 0)
            console.log(
              `${protocol}: ${backMs.length} of ${runs} runs linearizable, ${answered} answers; served again ` +
                `${quantile(backMs, 0.5).toFixed()} ms after the last fault, ${Math.max(...backMs).toFixed()} at most`,
            );
        }
      };
      await Promise.all(Array.from({ length: LANES }, lane));
    },
    60_000 * runs,
  );
}

/** Injects random faults under load over TLS until the target numbers of kills and writes are reached. */
export function killsUnderLoad(protocol: Protocol, voters: number): void {
  const [kills, changes] = [Math.ceil(25 * SCALE), 50_000 * SCALE];
  clusterTest(
    `${voters} ${protocol} nodes stay linearizable through ${kills} kills, pauses and network faults, and lose none of ${changes} writes`,
    async () => {
      await withCluster({ protocol, voters }, async (kv) => {
        const random = seededRandom(voters);
        const outcome = await underFaults(kv, { clients: 32, keys: 16, seed: voters }, (soFar) => {
          if (soFar.kills >= kills && soFar.acknowledged >= changes) return null;
          const fault = FAULTS[below(random, FAULTS.length)]!;
          const victim = below(random, 2) === 0 ? {} : { victim: `n${below(random, voters) + 1}` };
          if (soFar.backMs.length % 20 === 19)
            console.log(`${voters} nodes: ${soFar.kills} kills, ${soFar.acknowledged} changes`);
          return { fault, ...victim };
        });
        const { backMs, acknowledged } = outcome;
        console.log(
          `${voters} nodes of ${protocol}: ${outcome.kills} kills in ${backMs.length} faults, ${acknowledged} changes acknowledged; ` +
            `served again ${quantile(backMs, 0.5).toFixed()} ms after the end of a fault, ${Math.max(...backMs).toFixed()} at most (${outcome.worst})`,
        );
        expect(outcome.verdict.verdict).toBe('ok');
        expect(Math.max(...backMs)).toBeLessThan(10_000);
      });
    },
    HOUR,
  );
}
