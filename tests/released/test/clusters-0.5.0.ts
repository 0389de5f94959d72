/** The applications and configurations of the clusters in `vectors/0.5.0/data`. */
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import type { KvMember } from '@dsys/kv';
import { defineService as definePbftService } from '@dsys/pbft/service';
import { type CommandContext, defineService } from '@dsys/raft/service';
import { defineSharded } from '@dsys/raft/shards';
import { keysAt, toJson } from './clusters-0.1.0.ts';
import { LISTS } from './clusters-0.4.0.ts';

interface Visit {
  readonly name: string;
  readonly previous: Visit | null;
}

interface Visits {
  latest: Visit | null;
  readonly sketches: (HyperLogLog | BloomFilter | CountMinSketch)[];
}

type MigrationContext = Pick<CommandContext, 'now' | 'random'>;

/** It differs unless a migration runs with the stored time and seed. */
const stampOf = (context: MigrationContext): string => `migrated at ${context.now} with ${context.random()}`;

function visit(visits: Visits, ...names: string[]): Visits['sketches'] {
  for (const name of names) {
    visits.latest = { name, previous: visits.latest };
    for (const sketch of visits.sketches) sketch.add(name);
  }
  return visits.sketches;
}

/** Returns the names, latest first, and the bytes of the sketches. */
function contents({ latest, sketches }: Visits) {
  const names: string[] = [];
  for (let each = latest; each !== null; each = each.previous) names.push(each.name);
  return { names, sketches: sketches.map((sketch) => sketch.toBytes().toHex()) };
}

/** Registered types occur in the state, an argument and a result. Each visit makes the state one level deeper. */
const VISITS = {
  types: { hll: HyperLogLog, bloom: { class: BloomFilter, maxArgumentBytes: 4_096 } },
  state: { latest: null, sketches: [HyperLogLog.create({ precision: 5 })] } as Visits,
  commands: {
    visit,
    keep: ({ sketches }: Visits, filter: BloomFilter): number => sketches.push(filter),
    zeros: (_: Visits, length: number): Uint8Array => new Uint8Array(length),
  },
  queries: { contents },
};

export const VISITS_1 = defineService(VISITS);
export const VISITS_2 = defineService({
  ...VISITS,
  types: { ...VISITS.types, cms: CountMinSketch },
  stateVersion: 2,
  previous: VISITS_1,
  migrate(visits): Visits {
    visits.sketches.push(CountMinSketch.create({ width: 16, depth: 3 }));
    visit(visits, stampOf(this));
    return visits;
  },
});

/** A command that was edited without a new version. */
export const editedVisit: typeof visit = (visits, ...names) => visit(visits, ...names, 'edited');

/** Nine idle sessions may each cache a result of this size, but not ten. */
export const RESULT_BYTES = 900_000;

export const PBFT_VISITS = definePbftService({
  ...VISITS,
  commands: {
    ...VISITS.commands,
    sign(visits: Visits): void {
      visit(visits, `${this.caller} at ${this.index} with ${this.random()}`);
    },
  },
});
export const PBFT_MEMBER = {
  ...PBFT_VISITS,
  accept: (_caller: string, _name: string, args: readonly unknown[]) => !args.includes('refused'),
  nodeOptions: { threads: 0 },
};

export const LISTS_1 = defineSharded(LISTS);

/** State version 2 of the lists. */
export const LISTS_2 = defineSharded({
  ...LISTS,
  stateVersion: 2,
  previous: LISTS_1,
  migrate(list) {
    return [...list, stampOf(this)];
  },
});

/** The pages of an import. The first fills a batch of shard 0, so it is stored before the second is needed. */
export const PAGES: [string, string[]][][] = [
  [['cy', ['x'.repeat(256 * 1_024)]]],
  [
    ['ada', ['imported']],
    ['bob', ['imported']],
  ],
];

/** Minimum idle time that a checkpoint and one later advance of the lease clock give a lease. */
export const CLOCKED_IDLE_SECONDS = 120;

/** Returns the keys of a kv store, and its leases, including those without keys. */
export const keysAndLeases = async (kv: KvMember) => ({
  keys: await keysAt(kv),
  leases: toJson((await kv.backend.listLeases()).sort()),
});
