// Opens a log in a worker thread, and keeps it open.
import { parentPort, workerData } from 'node:worker_threads';
import { openLog } from '../src/file/index.ts';

await openLog(workerData, { segmentBytes: 65_536 });
parentPort.postMessage('open');
parentPort.on('message', () => undefined); // Keeps the thread alive.
