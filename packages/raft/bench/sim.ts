/**
 * Measures events per second in a simulated five-node cluster with disks, codec and client history, with and without
 * monitors. An event is a frame delivery, a completed flush or a client request. The linearizability check is measured
 * separately.
 */
import { Bench } from '@dsys/bench-kit';
import { type HistoryEvent, NO_FAULTS, type Profile, simulate } from '@dsys/sim';
import { RUN, raftSystem } from '../sim/cluster.ts';
import { judge } from '../sim/workload.ts';

const EVENTS = 300_000;
const bench = new Bench('raft', { peers: [], from: import.meta.url });
const watched = raftSystem({ name: 'raft-five', nodes: 5 });
const unwatched = raftSystem({ name: 'raft-five', nodes: 5, monitors: [] });

function run(system: typeof watched, profile?: Profile): readonly HistoryEvent[] {
  const most = { operations: 1e9, maxEvents: EVENTS, maxUs: 1e12, recoveryUs: 0 };
  const { violation, history } = simulate(system, { ...RUN, seed: 1, ...(profile && { profile }), ...most });
  if (violation !== null) throw new Error(`${violation.invariant}: ${violation.detail}`);
  return history;
}

await bench.compare({
  clock: 'cpu',
  title: 'five simulated nodes, one thread',
  unit: 'events',
  operations: EVENTS,
  contenders: [
    { name: 'no faults, all monitors (target: 500,000/s)', run: () => void run(watched, NO_FAULTS) },
    { name: 'no faults, no monitor', run: () => void run(unwatched, NO_FAULTS) },
    { name: 'harsh faults, all monitors', run: () => void run(watched) },
    { name: 'harsh faults, no monitor', run: () => void run(unwatched) },
  ],
});

const history = run(watched, NO_FAULTS);
await bench.compare({
  title: `the history of ${history.length} lines that ${EVENTS} of these events leave, without faults`,
  unit: 'lines',
  operations: history.length,
  contenders: [{ name: 'linearizability check', run: () => void judge(history) }],
  rounds: 3,
});
bench.end();
