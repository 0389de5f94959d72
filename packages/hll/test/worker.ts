/** A worker that takes a sketch over, counts two more, and hands it back. */
import { parentPort } from 'node:worker_threads';
import { fromTransferable, type HyperLogLogMessage, toTransferable, type UltraLogLogMessage } from '../src/index.ts';

parentPort!.on('message', (message: HyperLogLogMessage | UltraLogLogMessage) => {
  const sketch = fromTransferable(message as HyperLogLogMessage);
  sketch.addMany(['from', 'the worker']);
  const back = toTransferable(sketch);
  parentPort!.postMessage(back.message, back.transfer as ArrayBuffer[]);
});
