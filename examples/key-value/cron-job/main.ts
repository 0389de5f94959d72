/**
 * Starts three instances that schedule the same job, and kills one of them in the middle of a run.
 *
 *     node key-value/cron-job/main.ts
 */
import { spawn } from 'node:child_process';
import { EventEmitter, on, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../../advanced/http-kv/free-ports.ts';

const ids = ['n1', 'n2', 'n3'];
const ports = await freePorts(ids.length);
const members = ids.map((id, i) => `${id}=127.0.0.1:${ports[i]}`);
const program = fileURLToPath(new URL('worker.ts', import.meta.url));
const folder = await mkdtemp(join(tmpdir(), 'cron-job-'));

const output = new EventEmitter();
const lines = on(output, 'line');
const started: string[] = [];
const workers = ids.map((id) => {
  const args = [...process.execArgv, program, id, join(folder, id), ...members];
  const worker = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  createInterface({ input: worker.stdout }).on('line', (line) => output.emit('line', worker, ...line.split(' ')));
  worker.on('exit', () => worker.killed || output.emit('error', new Error(`${id} exited unexpectedly`)));
  return worker;
});
const exits = workers.map((worker) => once(worker, 'exit'));

/** Waits until an instance prints this event, and returns that instance. */
async function next(wanted: 'started' | 'finished'): Promise<(typeof workers)[number]> {
  for (;;) {
    const [worker, event, tick] = (await lines.next()).value!;
    if (event === 'started') started.push(tick);
    if (event === wanted && !worker.killed) return worker;
  }
}

try {
  for (let i = 0; i < 3; i++) await next('finished');
  console.log('three instances finished 3 runs');
  (await next('started')).kill('SIGKILL');
  console.log('killed the instance that was running the job');
  for (let i = 0; i < 3; i++) await next('finished');
  console.log('the other two finished 3 more runs');
  console.log(`ticks that started twice: ${started.length - new Set(started).size}`);
} finally {
  for (const worker of workers) worker.kill('SIGKILL');
  await Promise.all(exits);
  await rm(folder, { recursive: true });
}
