/**
 * Writes the data of release 0.10.0, then kills itself: a safety mark on each protocol, and the samples of 0.8.0.
 * `make.ts` runs this program in a checkout of that release. It needs a Node.js that has `node:sqlite`.
 */
import { PROTOCOLS } from './clusters-0.1.0.js';
import { writeSafetyMark } from './safety-mark-writer.js';

for (const protocol of PROTOCOLS) await writeSafetyMark(protocol);
await import('./write-data-0.8.0.js');
