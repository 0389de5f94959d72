/**
 * Measures the overhead of the executor and the driver: steps per second without a disk, bytes allocated per step, and
 * proposals per second on `@dsys/wal/file`, compared with raw writes of the same number of records. The protocol is a
 * single-node log whose core does almost no work.
 */
import fs, { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Bench, noOpMachine } from '@dsys/bench-kit';
import { Executor } from '@dsys/core';
import { Driver } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory, type Storage } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { type SoloTypes, soloCore, soloLog } from './solo.ts';

const COMMAND_BYTES = 256;
const FILE_BYTES = 64 << 20;
// Use the repository's disk, because the temporary directory may be in memory.
const folder = mkdtempSync(join(process.argv.includes('--tmp') ? tmpdir() : process.cwd(), '.bench-core-'));
const bench = new Bench('core', { from: import.meta.url });

// Steps: each incoming message is counted and echoed.
const STEPS = 200_000;
const message = { type: 'echo', hops: 1 } as const;
let sent = 0;
const newExecutor = () =>
  new Executor<SoloTypes>({
    protocol: soloLog,
    core: soloCore(),
    nextPosition: 1,
    host: {
      send: () => sent++,
      flush: () => undefined,
      apply: () => undefined,
      answer: () => undefined,
      readSnapshot: () => undefined,
      writeSnapshot: () => undefined,
      removeSnapshot: () => undefined,
      setPeers: () => undefined,
      emit: () => undefined,
    },
  });
const executor = newExecutor();
const core = soloCore();
let now = 0;

const network = memoryNetwork({ delivery: setImmediate });
const startNode = (id: string, storage: Storage = openMemory()) =>
  Driver.start<SoloTypes>({
    protocol: soloLog,
    options: {},
    id,
    transport: network.join(id),
    storage,
    stateMachine: noOpMachine,
  });
const [left, right] = await Promise.all([startNode('left'), startNode('right')]);

/** Bounces `count` messages between the nodes until they have taken `steps` steps in total. */
function volley(steps: number, count: number): Promise<void> {
  const before = stepsOf(left) + stepsOf(right);
  const hops = Math.ceil(steps / count);
  left.tell({ type: 'serve', to: 'right', count, hops });
  return new Promise((resolve) => {
    const look = () => (stepsOf(left) + stepsOf(right) - before >= steps ? resolve() : void setImmediate(look));
    look();
  });
}

const stepsOf = (driver: Driver<SoloTypes>): number => driver.status().counts.steps.get('receive') ?? 0;

await bench.compare({
  title: 'steps over memory, no disk',
  unit: 'steps',
  operations: STEPS,
  contenders: [
    {
      name: 'driver, two nodes, 64 messages in flight',
      run: () => volley(STEPS, 64),
    },
    {
      name: 'executor',
      run() {
        for (let i = 0; i < STEPS; i++) executor.step({ type: 'receive', from: 'x', message }, ++now);
        return sent;
      },
    },
    {
      name: 'core alone',
      run() {
        let outputs = 0;
        for (let i = 0; i < STEPS; i++) outputs += core.step({ type: 'receive', from: 'x', message }, ++now).length;
        return outputs;
      },
    },
  ],
  baseline: 'core alone',
});

/** Heap bytes allocated per step: the median of short runs without garbage collection. */
async function allocated(steps: number, run: () => unknown): Promise<number> {
  const found: number[] = [];
  for (let i = 0; i < 60; i++) {
    const before = process.memoryUsage().heapUsed;
    await run();
    const after = process.memoryUsage().heapUsed;
    if (after > before) found.push((after - before) / steps);
  }
  return Math.round(found.sort((a, b) => a - b)[found.length >> 1]!);
}

if (!bench.skips('bytes allocated per step')) {
  const steps = 2000;
  const loop = (one: () => unknown) => () => {
    for (let i = 0; i < steps; i++) one();
  };
  bench.table('bytes allocated per step (including its input and outputs)', [
    {
      'core alone': await allocated(
        steps,
        loop(() => core.step({ type: 'receive', from: 'x', message }, ++now)),
      ),
      executor: await allocated(
        steps,
        loop(() => executor.step({ type: 'receive', from: 'x', message }, ++now)),
      ),
      driver: await allocated(steps, () => volley(steps, 64)),
    },
  ]);
}

// Proposals from closed-loop clients: each waits for its result before it proposes again.
const rawPath = join(folder, 'raw');
fs.writeFileSync(rawPath, new Uint8Array(FILE_BYTES));
const raw = fs.openSync(rawPath, 'r+');
fs.fsyncSync(raw);
let rawAt = 0;

/** The baseline: sequential writes, each made durable before the next. */
function writeRaw(writes: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const next = (left: number): void => {
      if (left === 0) return resolve();
      rawAt = rawAt + 2 * bytes.length > FILE_BYTES ? 0 : rawAt + bytes.length;
      fs.write(raw, bytes, 0, bytes.length, rawAt, (error) => {
        if (error !== null) return reject(error);
        fs.fdatasync(raw, (failed) => (failed === null ? next(left - 1) : reject(failed)));
      });
    };
    next(writes);
  });
}

const log = await openLog(join(folder, 'log'));
const onDisk = await startNode('on disk', log);
let inMemory = await startNode('in memory');
let restarts = 0;
const command = new Uint8Array(COMMAND_BYTES).fill(7);

/** The protocol never compacts its log, which would otherwise fill the heap. */
async function restartInMemory(): Promise<void> {
  await inMemory.close();
  inMemory = await startNode(`in memory ${++restarts}`);
}

async function propose(node: Driver<SoloTypes>, clients: number, each: number): Promise<void> {
  const client = async () => {
    for (let i = 0; i < each; i++) {
      const { outcome } = await node.propose(command);
      if (outcome !== 'applied') throw new Error(`a proposal was ${outcome}`);
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
}

for (const [clients, each] of [
  [1, 100],
  [64, 60],
  [256, 40],
] as const) {
  const before = { flushes: log.status().flushes, applied: onDisk.status().counts.appliedEntries };
  const measured = await bench.compare({
    title: `proposals of ${COMMAND_BYTES} B by ${clients} ${clients === 1 ? 'client' : 'clients'}`,
    unit: 'proposals',
    operations: clients * each,
    rounds: 5,
    warmup: 1,
    minRoundSeconds: 2,
    contenders: [
      { name: 'driver over @dsys/wal/file', run: () => propose(onDisk, clients, each) },
      {
        name: `raw, ${clients} records per write`,
        run: () => writeRaw(each, new Uint8Array(clients * COMMAND_BYTES).fill(7)),
      },
      { name: 'driver over memory', prepare: restartInMemory, run: () => propose(inMemory, clients, each) },
    ],
    baseline: `raw, ${clients} records per write`,
  });
  if (measured === null) continue;
  const flushes = log.status().flushes - before.flushes;
  const proposals = onDisk.status().counts.appliedEntries - before.applied;
  bench.table('proposals per flush', [{ clients, 'proposals per flush': Number((proposals / flushes).toFixed(1)) }]);
}

await Promise.all([left, right, onDisk, inMemory].map((node) => node.close()));
fs.closeSync(raw);
rmSync(folder, { recursive: true, force: true });
bench.end();
