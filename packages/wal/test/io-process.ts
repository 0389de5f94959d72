/** Appends a record and leaves the log open. With `kill-threads`, it first terminates the idle I/O threads. */
import type { Worker } from 'node:worker_threads';
import { openLog } from '../src/file/index.ts';

const [folder = '', mode] = process.argv.slice(2);
const workers: Worker[] = [];
process.on('worker', (worker) => workers.push(worker));

const log = await openLog(folder, { segmentBytes: 16_384 });
if (mode === 'kill-threads') {
  await new Promise((resolve) => process.once('beforeExit', resolve));
  await Promise.all(workers.map((worker) => worker.terminate()));
}
const { last } = await log.append([Uint8Array.of(1)]);
console.log(`record ${last} is durable, ${log.status().sharesThreadPool ? 'by the pool' : 'by a thread'}`);
