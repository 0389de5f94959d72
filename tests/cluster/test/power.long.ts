import { below, seededRandom } from '@dsys/core';
import { type FileSystemKind, MKFS, MOUNTS, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { NEEDS, sleep } from '../src/index.ts';
import { liveThroughCuts } from './power.ts';

const CUTS = Math.ceil(20 * Math.min(1, Number(process.env['DSYS_SCALE'] ?? 1)));
/** Mean time between power cuts, so that twenty take a minute. */
const PAUSE_MS = 3000;

for (const kind of ['ext4', 'xfs', 'btrfs'] satisfies FileSystemKind[])
  for (const voters of [1, 3])
    testWith(
      [...NEEDS, MOUNTS, MKFS.xfs, MKFS[kind]],
      `${voters} nodes on ${kind} keep all acknowledged writes through ${CUTS} power cuts (seed ${voters})`,
      async () => {
        const random = seededRandom(voters);
        let cuts = 0;
        const acknowledged = await liveThroughCuts({
          kinds: Array.from({ length: voters }, () => kind),
          cuts: CUTS,
          async next(raft, writers) {
            await sleep(below(random, 2 * PAUSE_MS));
            await writers.advance(10);
            // Every other cut closely follows a start, when a node has just locked its directory.
            if (cuts++ % 2 === 0) return;
            const id = `n${below(random, voters) + 1}`;
            await raft.kill(id);
            await raft.start(id);
          },
        });
        console.log(`${voters} on ${kind}: ${acknowledged.join(', ')} changes at the cuts`);
        expect(acknowledged.at(-1)).toBeGreaterThan(0);
      },
      1_200_000,
    );
