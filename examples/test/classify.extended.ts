import { expect, test } from 'vitest';
import { run } from './example.ts';

test('classify: the quorum store ranges from AP to CP with its settings, and Raft and Multi-Paxos are CP', async () => {
  const letters = (await run('testing/classify/main.ts')).map((line) => line.split(/ {2,}/).slice(0, 3));
  expect(letters).toEqual([
    ['quorum, R = 1, W = 1', 'AP', 'PA/EL'],
    ['quorum, R = 1, W = 2', 'P', 'P–/EL'],
    ['quorum, R = 2, W = 1', 'P', 'P–/EL'],
    ['quorum, R = 2, W = 2', 'P', 'P–/EL'],
    ['quorum, R = 1, W = 3', 'P', 'P–/EL'],
    ['quorum, R = 3, W = 1', 'CP', 'PC/EC'],
    ['quorum, linearizable', 'CP', 'PC/EC'],
    ['raft', 'CP', 'PC/EC'],
    ['multi-paxos', 'CP', 'PC/EC'],
  ]);
});
