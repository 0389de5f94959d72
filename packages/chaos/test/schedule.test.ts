/** The durations in `randomFaults`, on a cluster that only records its faults. */
import { expect, test } from 'vitest';
import { type Cluster, type FaultKind, type RandomFaultsOptions, randomFaults } from '../src/index.ts';

interface Shape {
  readonly ids?: readonly string[];
  readonly unavailable?: readonly FaultKind[];
  readonly hasPeerTraffic?: boolean;
}

/** Returns each fault with its duration, and the notes for the summary. */
async function run(
  options: RandomFaultsOptions,
  { ids = ['a', 'b', 'c'], unavailable, hasPeerTraffic = true }: Shape = {},
) {
  const [faults, notes]: [string[], string[]] = [[], []];
  const events: object[] = [];
  const active = new Map<string, number>();
  let time = 0;
  const fault = (kind: string) => (id: string, others?: string[]) => {
    active.set(`${kind} ${id} ${others ?? ''}`.trim(), time);
    events.push(others ? { traffic: { isUnused: !hasPeerTraffic && others[0] !== 'client' } } : {});
  };
  const cluster = {
    ids,
    events,
    isRunning: () => true,
    whyUnavailable: (kind: FaultKind) => (unavailable?.includes(kind) ? 'not here' : undefined),
    ...Object.fromEntries(['kill', 'pause', 'partition', 'delay'].map((kind) => [kind, fault(kind)])),
    recover() {
      for (const [name, since] of active) faults.push(`${name}: ${time - since}`);
      active.clear();
    },
  };
  await randomFaults(options)({
    cluster: cluster as unknown as Cluster,
    random: () => 0,
    sleep: async (ms) => void (time += ms),
    progress: async () => undefined,
    until: async () => undefined,
    note: (line) => notes.push(line),
  });
  return { faults, notes };
}

test('without options, the short faults are followed by a long partition of all nodes', async () => {
  const { faults, notes } = await run({});
  const short = await run({ durationMs: 2000 });
  expect(faults).toEqual([...short.faults, 'partition a b,c: 8000', 'partition b c: 8000']);
  expect(notes.at(-1)).toMatch(
    /^The longest fault lasted 8,000 ms.*failover timeouts below 2,000 ms.*raise durationMs/,
  );
});

test.each<[string, Shape, string]>([
  ['a single node', { ids: ['a'] }, 'partition a client: 8000'],
  ['independent servers', { hasPeerTraffic: false }, 'partition a client: 8000'],
  ['a cluster without network faults', { unavailable: ['partition', 'one-way', 'delay'] }, 'pause a: 8000'],
  ['a cluster that can only be killed', { unavailable: ['partition', 'one-way', 'delay', 'pause'] }, 'kill a: 8000'],
])('the long fault also reaches %s', async (_name, shape, last) => {
  expect((await run({}, shape)).faults.at(-1)).toBe(last);
});

test.each<RandomFaultsOptions>([{ count: 5 }, { kinds: ['partition'] }, { nodes: ['a'] }, { durationMs: 2000 }])(
  'with %j, there is no long fault, and the summary says so',
  async (options) => {
    const { faults, notes } = await run(options);
    expect(new Set(faults.map((fault) => fault.split(': ')[1]))).toEqual(new Set(['2000']));
    expect(notes.at(-1)).toMatch(/^The longest fault lasted 2,000 ms.*raise durationMs/);
  },
);
