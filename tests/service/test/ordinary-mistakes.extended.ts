/**
 * Breaks each rule of the guides as a hurried developer would, and then follows the product's messages. A client keeps
 * calling meanwhile. After every row, its calls must succeed, and all members must be ready and have the same state.
 * Decision 117 lists the mistakes that cannot be detected.
 */
import { describe, expect, test } from 'vitest';
import { COMMAND_ROWS } from './mistakes/commands.ts';
import { CORRECTION_ROWS } from './mistakes/corrections.ts';
import { DEBUGGING_ROWS } from './mistakes/debugging.ts';
import { EDIT_ROWS } from './mistakes/edits.ts';
import { KV_ROWS } from './mistakes/kv.ts';
import { PBFT_ROWS } from './mistakes/pbft.ts';
import { SHARD_ROWS } from './mistakes/shards.ts';
import { type Row, Workbench } from './mistakes/workbench.ts';

const SERVICE_ROWS = [...COMMAND_ROWS, ...CORRECTION_ROWS, ...DEBUGGING_ROWS, ...EDIT_ROWS];

describe.each<[string, readonly Row[], Workbench['protocol']]>([
  ['replicate() on Raft', SERVICE_ROWS, 'Raft'],
  ['replicate() on Multi-Paxos', SERVICE_ROWS, 'Multi-Paxos'],
  ['shards', SHARD_ROWS, 'Raft'],
  ['kv', KV_ROWS, 'Raft'],
  ["PBFT's service", [...PBFT_ROWS, ...DEBUGGING_ROWS], 'PBFT'],
])('%s', (_, rows, protocol) => {
  test.each(rows)('%s: %s', async (_mistake, outcome, play) => {
    const bench = new Workbench(protocol);
    await bench.run(play(bench));
    await bench.run(bench.expectHealthy());
    expect(bench.outcome).toBe(outcome);
  });
});
