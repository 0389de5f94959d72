/**
 * Measures the CAP and PACELC class of each store in a simulated network with 25 ms of latency.
 *
 *     node testing/classify/main.ts
 */
import { type Classification, classify } from '@dsys/theorems';
import { multiPaxosStore, quorumStore, raftStore } from './stores.ts';

const print = (name: string, { cap, pacelc, readMs, writeMs }: Classification): void =>
  console.log(
    `${name.padEnd(24)} ${cap.padEnd(2)}  ${pacelc}  read ${readMs.toFixed(0)} ms, write ${writeMs.toFixed(0)} ms`,
  );

for (const [r, w] of [
  [1, 1],
  [1, 2],
  [2, 1],
  [2, 2],
  [1, 3],
  [3, 1],
] as const)
  print(`quorum, R = ${r}, W = ${w}`, classify(quorumStore({ r, w })));
print('quorum, linearizable', classify(quorumStore({ rule: 'linearizable' })));
print('raft', classify(raftStore()));
print('multi-paxos', classify(multiPaxosStore()));
