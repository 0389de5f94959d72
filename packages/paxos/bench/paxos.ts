/**
 * Measures the cost of one decision in single-decree Paxos, Fast Paxos, and Raft with an elected leader. Every Paxos
 * decision uses a new three-node instance, whose creation is included in the time.
 */
import { Bench } from '@dsys/bench-kit';
import type { Output } from '@dsys/core';
import { paxos } from '@dsys/paxos';
import { type RaftTypes, raft } from '@dsys/raft';
import { Cluster, IDS } from './rounds.ts';

const DECISIONS = 5_000;
const VALUE = new Uint8Array(64);
const bench = new Bench('paxos', { peers: [], from: import.meta.url });

const classic = paxos({ name: 'bench', acceptors: IDS });
const fast = paxos({ name: 'bench', acceptors: IDS, fast: true });
const instanceOf = (protocol: typeof classic) =>
  new Cluster(protocol, {}, (output) => output.type === 'event' && output.event.type === 'chosen');

/** Ignores the leader's internal entries. */
const hasApplied = (output: Output<RaftTypes>): boolean =>
  output.type === 'apply' && output.entries.some(({ bytes }) => bytes === VALUE);

const voters = IDS.map((id) => ({ id, incarnation: 1, address: '' }));
function ledRaft() {
  const options = { bootstrap: { voters, outgoing: null, learners: [] }, preVote: false, snapshotAfterBytes: null };
  const cluster = new Cluster(raft({ cluster: 'bench' }), options, hasApplied);
  cluster.elect();
  return cluster;
}

const rows = [
  ['Paxos', instanceOf(classic).decide(VALUE)],
  ['Paxos, fast round', instanceOf(fast).decide(VALUE)],
  ['Raft, with a leader', ledRaft().decide(VALUE)],
] as const;
bench.table(
  'one decision among three nodes, in message delays (target: 2 for a fast round, from client to learner)',
  rows.map(([protocol, { messages, answered, known }]) => ({
    protocol,
    messages,
    'the client has its answer after': answered,
    'all nodes know it after': known ?? 'the next heartbeat',
  })),
);

const decide = (protocol: typeof classic) => () => {
  for (let i = 0; i < DECISIONS; i++) instanceOf(protocol).decide(VALUE);
};
await bench.compare({
  title: 'three bare cores, one decision after the other, 64 bytes',
  unit: 'decisions',
  operations: DECISIONS,
  contenders: [
    { name: 'Paxos, an instance each', run: decide(classic) },
    { name: 'Paxos, an instance each, fast round', run: decide(fast) },
    {
      name: 'Raft, an entry each of one log',
      run: () => {
        const cluster = ledRaft();
        for (let i = 0; i < DECISIONS; i++) cluster.decide(VALUE);
      },
    },
  ],
  clock: 'cpu',
  rounds: 5,
});
bench.end();
