import { bounded, diff, Maglev, MigrationPlan, Rendezvous, Ring, RingManager } from '@dsys/hashring';
import * as compat from '@dsys/hashring/compat';
import * as lean from '@dsys/hashring/lean';
import { openPool } from '@dsys/hashring/pool';
import type { Rows } from './rows.ts';

const nodes = ['a', 'b'];
const ring = Ring.of(nodes);

async function withPool(options, use) {
  const pool = await openPool({ nodes, open: () => ({}), close() {}, ...options });
  try {
    return await use(pool);
  } finally {
    await pool.close();
  }
}

export const rows: Rows = {
  diff: (unknown) => diff(ring, ring, unknown),
  'MigrationPlan.from': (unknown) => MigrationPlan.from(diff(ring, ring).toJSON(), unknown),
  'Ranked.owners': 'The strategies implement it.',
  'RingChanged.plan': async (unknown) => {
    const manager = new RingManager(ring);
    const changed = new Promise((resolve) => manager.on('change', resolve));
    manager.add('c');
    return (await changed).plan(unknown);
  },
  'RingManager.owners': (unknown) => new RingManager(ring).owners('k', { n: 1, ...unknown }),
  'RingManager.apply': (unknown) => new RingManager(ring).apply(unknown),
  'RingManager.preview': (unknown) => new RingManager(ring).preview(unknown),
  'Ring.of': (unknown) => Ring.of(nodes, unknown),
  'Ring.from': (unknown) => Ring.from(ring.toBytes(), unknown),
  'Ring.owners': (unknown) => ring.owners('k', { n: 1, ...unknown }),
  'Ring.explain': (unknown) => ring.explain('k', unknown),
  'Ring.preview': (unknown) => ring.preview(unknown),
  'Ring.apply': (unknown) => ring.apply(unknown),
  'BoundedLoads.acquire': (unknown) => bounded(ring, { epsilon: 0.25 }).acquire('k', unknown),
  bounded: (unknown) => bounded(ring, { epsilon: 0.25, ...unknown }),
  'Maglev.of': (unknown) => Maglev.of(nodes, unknown),
  'Maglev.owners': (unknown) => Maglev.of(nodes, { tableSize: 251 }).owners('k', { n: 1, ...unknown }),
  'Rendezvous.owners': (unknown) => Rendezvous.of(nodes).owners('k', { n: 1, ...unknown }),
  '/lean Ring.of': (unknown) => lean.Ring.of(nodes, unknown),
  '/lean Ring.owners': (unknown) => lean.Ring.of(nodes).owners('k', { n: 1, ...unknown }),
  '/lean Ring.apply': (unknown) => lean.Ring.of(nodes).apply(unknown),
  '/compat compare': (unknown) => compat.compare(compat.twemproxy(), compat.libmemcached(), nodes, unknown),
  '/compat EnvoyMaglev.of': (unknown) => compat.EnvoyMaglev.of(nodes, unknown),
  '/compat KafkaPartitions.of': (unknown) => compat.KafkaPartitions.of(nodes, unknown),
  '/compat new NpmHashring': (unknown) => new compat.NpmHashring(nodes, 'md5', unknown),
  '/compat npmHashring': (unknown) => compat.npmHashring(nodes, 'md5', unknown),
  '/compat envoyRing': (unknown) => compat.envoyRing(unknown),
  '/compat haproxy': (unknown) => compat.haproxy(unknown),
  '/compat libmemcached': (unknown) => compat.libmemcached(unknown),
  '/compat libmemcachedWeighted': (unknown) => compat.libmemcachedWeighted(unknown),
  '/compat npmHashringDialect': (unknown) => compat.npmHashringDialect(unknown),
  '/compat spymemcached': (unknown) => compat.spymemcached(unknown),
  '/compat twemproxy': (unknown) => compat.twemproxy(unknown),
  '/pool openPool': (unknown) => withPool(unknown, () => {}),
  '/pool Pool.run': (unknown) => withPool({}, (pool) => pool.run('k', () => 1, unknown)),
  '/pool Pool.runMany': (unknown) => withPool({}, (pool) => pool.runMany(['k'], () => [1], unknown)),
};
