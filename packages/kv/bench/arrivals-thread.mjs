/**
 * A thread that posts the times of a Poisson process as they come, in ns of `process.hrtime`. Timers on the member's own
 * event loop would round the gaps to milliseconds, and would hide the time for which a request waits for that loop.
 */
import { parentPort, workerData } from 'node:worker_threads';

const { rate, seconds } = workerData;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const randomGapMs = () => (-1_000 / rate) * Math.log(1 - Math.random());
const begin = performance.now();

for (let next = begin; next < begin + seconds * 1_000; next += randomGapMs()) {
  Atomics.wait(neverNotified, 0, 0, Math.max(0, next - performance.now()));
  parentPort.postMessage(process.hrtime.bigint());
}
