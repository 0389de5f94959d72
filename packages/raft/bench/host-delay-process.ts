/** One member process of `host-delay.ts`. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { replicate } from '@dsys/raft/service';

export interface Load {
  readonly machine: 'typed' | 'custom';
  readonly callers: number;
  /** Size of a call's argument. */
  readonly bytes: number;
  /** Time for which a command blocks. */
  readonly costMs: number;
  /** Size of the custom state machine's snapshot. If it is positive, one is due after every 4 MiB of log. */
  readonly snapshotMib: number;
  readonly seconds: number;
}

export type Job = 'run' | 'report';

export interface Figures {
  readonly callsPerSecond: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly elections: number;
  /** The peak size of the log in memory. */
  readonly logMib: number;
}

const MIB = 2 ** 20;
const [id, dir, json] = process.argv.slice(2) as [string, string, string];
const { members, load } = JSON.parse(json) as { members: Record<string, string>; load: Load };
const argument = new Uint8Array(load.bytes);
const cell = new Int32Array(new SharedArrayBuffer(4));

/** Blocks without using the processor, so that the three members need not have a core each. */
function work(): Uint8Array {
  if (load.costMs > 0) Atomics.wait(cell, 0, 0, load.costMs);
  return new Uint8Array(0);
}

async function start() {
  const nodeOptions = load.snapshotMib > 0 ? { snapshotAfterBytes: 4 * MIB, snapshotAfterPercent: 10 } : {};
  const options = { name: 'bench', id, dir, members, nodeOptions, log: () => undefined };
  if (load.machine === 'typed') {
    const db = await replicate({ ...options, state: {}, commands: { work: (_state, _bytes: Uint8Array) => work() } });
    return { node: db.node, call: () => db.call.work(argument) };
  }

  const db = await replicate({
    ...options,
    stateMachine: {
      apply: (entries) => entries.map(work),
      async *snapshot() {
        for (let i = 0; i < load.snapshotMib; i++) yield new Uint8Array(MIB);
      },
      async restore() {},
    },
  });
  return { node: db.node, call: () => db.propose(argument) };
}

const { node, call } = await start();
const delay = monitorEventLoopDelay({ resolution: 1 });
let firstTerm = 0;
let callsPerSecond = 0;
let logMib = 0;

function sampleLog(): void {
  const { log } = node.logView();
  let bytes = 0;
  for (let index = log.baseIndex + 1; index <= log.lastIndex; index++) bytes += log.at(index)!.bytes.length;
  logMib = Math.max(logMib, bytes / MIB);
}

async function run(): Promise<void> {
  const { term, leader } = node.status();
  firstTerm = term;
  delay.enable();
  if (load.snapshotMib > 0) setInterval(sampleLog, 10);

  const startMs = performance.now();
  let calls = 0;
  const caller = async (): Promise<void> => {
    for (; performance.now() < startMs + load.seconds * 1_000; calls++) await call();
  };
  const callers = Array.from({ length: leader === id ? load.callers : 0 }, caller);
  await Promise.all([...callers, setTimeout(load.seconds * 1_000)]);
  callsPerSecond = (1_000 * calls) / (performance.now() - startMs);
}

function report(): Figures {
  sampleLog();
  const elections = node.status().term - firstTerm;
  return { callsPerSecond, p99Ms: delay.percentile(99) / 1e6, maxMs: delay.max / 1e6, elections, logMib };
}

process.on('message', async (job: Job) => {
  if (job === 'run') await run();
  process.send!(job === 'run' ? 'done' : report());
});
process.on('disconnect', () => process.exit(0));
process.send!('ready');
