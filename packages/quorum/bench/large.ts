/**
 * Measures a store with many keys: its memory per key, compared with Valkey's, and its processor time per write,
 * compared with Raft's. Each system runs as three processes over TCP with logs on disk, and every node has every key.
 * One of the processes also runs 64 clients. The systems take turns, so that they share any disturbance.
 *
 *     npm run bench -- quorum-large [--keys 1000000]
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Bench } from '@dsys/bench-kit';
import { startValkey, VALKEY_MISSING, valkeyVersion } from '@dsys/bench-kit/valkey';
import { freePort } from '@dsys/machine-kit/ports';
import { keyOf, VALUE } from './large-data.ts';
import type { Order, System, Usage } from './large-process.ts';

const SYSTEMS: readonly System[] = ['last-write-wins', 'siblings', 'Raft'];
const IDS = ['n1', 'n2', 'n3'];
/** Number of writes in one turn of a system. */
const TURN = 10_000;
/** The warm-up overwrites a few keys until the code is compiled, and adds almost nothing to the memory. */
const WARM_UP = { keys: 250, passes: 80 };

const bench = new Bench('quorum-large', { from: import.meta.url });
const { keys: given = '100000' } = parseArgs({ options: { keys: { type: 'string' } }, strict: false }).values;
const keyCount = Number(given);
if (!(keyCount >= TURN && keyCount <= 10_000_000 && keyCount % TURN === 0)) {
  console.error(`--keys must be a multiple of ${TURN} up to 10000000, got ${given}`);
  process.exit(2);
}

const folder = mkdtempSync(join(process.cwd(), '.bench-'));
const children: ChildProcess[] = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});
process.on('SIGINT', () => process.exit(130));

interface Cluster {
  readonly system: System;
  /** The process that runs the clients. */
  readonly front: ChildProcess;
  readonly others: readonly ChildProcess[];
}

const nextMessage = (child: ChildProcess): Promise<unknown> => new Promise((resolve) => child.once('message', resolve));

function ask(child: ChildProcess, order: Order): Promise<Usage> {
  child.send(order);
  return nextMessage(child) as Promise<Usage>;
}

async function start(system: System): Promise<Cluster> {
  const places: Record<string, string> = {};
  for (const id of IDS) places[id] = `127.0.0.1:${await freePort()}`;
  const program = fileURLToPath(new URL('large-process.ts', import.meta.url));
  const execArgv = [...process.execArgv, '--expose-gc'];
  const nodes = IDS.map((id) =>
    fork(program, [system, id, join(folder, `${system}-${id}`), JSON.stringify(places)], { execArgv }),
  );
  children.push(...nodes);
  for (const node of nodes) node.on('exit', () => process.exit(1));
  const front = await Promise.race(nodes.map((node) => nextMessage(node).then(() => node)));
  return { system, front, others: nodes.filter((node) => node !== front) };
}

/** Writes some keys, and returns the processor time of all three processes. The reads for the contexts do not count. */
async function write(
  { system, front, others }: Cluster,
  first: number,
  count: number,
  isNew: boolean,
): Promise<number> {
  if (system === 'siblings' && !isNew) await ask(front, { type: 'read', first, count });
  const cpuUs = async (): Promise<number> => {
    const all = await Promise.all(
      [front, ...others].map((node) => ask(node, { type: 'usage', collectsGarbage: false })),
    );
    return all.reduce((sum, usage) => sum + usage.cpuUs, 0);
  };
  const before = await cpuUs();
  await ask(front, { type: 'write', first, count });
  // A write returns with a majority. Wait for the third node, whose work counts too.
  if (count === TURN) await sleep(100);
  return (await cpuUs()) - before;
}

/** Writes every key once in each system, and returns the microseconds per write in each of its turns. */
async function writeAll(clusters: readonly Cluster[], isNew: boolean): Promise<number[][]> {
  const turns = clusters.map((): number[] => []);
  for (let first = WARM_UP.keys; first < WARM_UP.keys + keyCount; first += TURN)
    for (const [i, cluster] of clusters.entries()) turns[i]!.push((await write(cluster, first, TURN, isNew)) / TURN);
  return turns;
}

/** Returns the memory of a node without clients, once it has this many keys. */
async function memoryOf({ others: [node] }: Cluster, keys: number): Promise<Usage> {
  for (;;) {
    const usage = await ask(node!, { type: 'usage', collectsGarbage: true });
    if (usage.keys === keys) return usage;
  }
}

/** Returns the growth of Valkey's `used_memory` per key. */
async function valkeyBytesPerKey(): Promise<number> {
  const server = await startValkey({ isSynced: false, folder });
  const client = await server.connect();
  const value = Buffer.from(VALUE);
  const before = await server.usedMemoryBytes();
  for (let first = 0; first < keyCount; first += 100)
    await Promise.all(Array.from({ length: 100 }, (_, i) => client.set(keyOf(first + i), value)));
  const after = await server.usedMemoryBytes();
  await server.close();
  return (after - before) / keyCount;
}

const version = valkeyVersion();
if (version === null) console.error(`No comparison with Valkey, because ${VALKEY_MISSING}.`);
const valkeyBytes = version === null ? null : await valkeyBytesPerKey();

const clusters = await Promise.all(SYSTEMS.map(start));
const stores = clusters.filter(({ system }) => system !== 'Raft');
for (const cluster of clusters)
  for (let pass = 0; pass < WARM_UP.passes; pass++) await write(cluster, 0, WARM_UP.keys, pass === 0);
const empty = await Promise.all(stores.map((store) => memoryOf(store, WARM_UP.keys)));
const insertUs = await writeAll(clusters, true);
const overwriteUs = await writeAll(clusters, false);
const full = await Promise.all(stores.map((store) => memoryOf(store, WARM_UP.keys + keyCount)));

const data = `${keyCount.toLocaleString('en')} keys of ${keyOf(0).length} bytes, values of ${VALUE.length}`;
const ratio = (a: number, b: number): string => `${(a / b).toFixed(2)} x`;
/** A median would leave out the turns with a compaction or a full garbage collection. */
const mean = (turns: readonly number[]): number => turns.reduce((sum, us) => sum + us) / turns.length;
const meanAndRange = (turns: readonly number[]): string =>
  `${mean(turns).toFixed(0)} (${Math.min(...turns).toFixed(0)} to ${Math.max(...turns).toFixed(0)})`;
bench.table(`bytes per key after each was written twice, ${data}`, [
  ...stores.map(({ system }, i) => {
    const perKey = (field: keyof Usage): number => Math.round((full[i]![field] - empty[i]![field]) / keyCount);
    const allocated = perKey('heapBytes') + perKey('bufferBytes');
    return {
      system,
      allocated,
      ...(valkeyBytes !== null && { '÷ Valkey (target: 1.1)': ratio(allocated, valkeyBytes) }),
      'on the heap (target: 150)': perKey('heapBytes'),
      resident: perKey('residentBytes'),
    };
  }),
  ...(valkeyBytes === null ? [] : [{ system: `Valkey ${version}`, allocated: Math.round(valkeyBytes) }]),
]);
bench.table(
  `processor time per write, in three processes together, ${data}`,
  SYSTEMS.map((system, i) => ({
    system,
    'new key, µs': meanAndRange(insertUs[i]!),
    'new key ÷ Raft (target: 1.6)': ratio(mean(insertUs[i]!), mean(insertUs.at(-1)!)),
    'overwrite, µs': meanAndRange(overwriteUs[i]!),
    'overwrite ÷ Raft (target: 1.6)': ratio(mean(overwriteUs[i]!), mean(overwriteUs.at(-1)!)),
  })),
);
bench.end();
process.exit(0);
