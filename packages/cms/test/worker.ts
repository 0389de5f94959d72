/** Takes a sketch over, counts one key, and hands it back. */
import { parentPort } from 'node:worker_threads';
import { type CountMinMessage, type CountMinSketch, fromTransferable, toTransferable } from '../src/index.ts';

parentPort!.once('message', (received: CountMinMessage<CountMinSketch>) => {
  const sketch = fromTransferable(received);
  sketch.add('a');
  const { message, transfer } = toTransferable(sketch);
  parentPort!.postMessage(message, transfer as ArrayBuffer[]);
});
