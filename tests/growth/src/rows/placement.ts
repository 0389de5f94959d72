import { Rendezvous, Ring } from '@dsys/hashring';
import { openPool } from '@dsys/hashring/pool';
import { forEachKey, inBatches, KEYS, type Row, times } from '../row.ts';

const idsOf = (count: number): string[] => times(count, (i) => `cache-${i}`);

export const PLACEMENT_ROWS: readonly Row[] = [
  {
    operation: 'hashring: three owners in a ring',
    quantity: 'nodes',
    n: 100,
    expected: 'flat',
    setUp(n) {
      const ring = Ring.of(idsOf(n).map((id, i) => ({ id, zone: `zone-${i % 3}` })));
      return forEachKey((key) => ring.owners(key, { n: 3, spread: 'zone' }));
    },
  },
  {
    operation: 'hashring: two rendezvous owners',
    quantity: 'nodes',
    n: 300,
    expected: {
      atMost: 8,
      times: 'one owner',
      setUp(n) {
        const placement = Rendezvous.of(idsOf(n));
        return forEachKey((key) => placement.owner(key));
      },
    },
    setUp(n) {
      const placement = Rendezvous.of(idsOf(n));
      return forEachKey((key) => placement.owners(key, { n: 2 }));
    },
  },
  {
    operation: 'hashring: call through a pool',
    quantity: 'nodes',
    n: 100,
    expected: 'flat',
    setUp(n, clock) {
      const pool = openPool({ nodes: idsOf(n), open: (id) => id, failover: true, clock });
      return {
        run: () => inBatches(KEYS.length, 10, (i) => pool.run(KEYS[i]!, (id) => id)),
        close: () => pool.close(),
      };
    },
  },
  {
    operation: 'hashring: poll of a repeated list',
    quantity: 'nodes',
    n: 300,
    expected: { atMost: 0.5, times: 'Ring.of', setUp: (n) => ({ run: () => Ring.of(idsOf(n)) }) },
    async setUp(n, clock) {
      const ids = idsOf(n);
      const pollIntervalMs = 5_000;
      const pool = openPool({ nodes: () => ids.reverse(), open: (id) => id, reset: () => {}, pollIntervalMs, clock });
      await pool.ready;
      return { run: () => clock.sleep(pollIntervalMs), close: () => pool.close() };
    },
  },
];
