/** The simulated Multi-Paxos system: a log on three nodes, and the invariants on its slots. */
import { type MultiPaxosCore, type MultiPaxosTypes, multiPaxos, type SlotEntry } from '@dsys/paxos';
import type { Monitor, System } from '@dsys/sim';
import { textOf } from '../paxos/labels.ts';

const NODES = ['n1', 'n2', 'n3'];

/** The value in a slot: a command is a letter. */
export const valueIn = ({ kind, bytes }: SlotEntry): string => (kind === 'command' ? textOf(bytes) : 'no-op');

/** Remembers the values that any node has known as chosen, from slot 1 on. */
const oneValueEach: Monitor<MultiPaxosTypes, readonly string[]> = {
  name: 'One value is chosen for each slot',
  init: [],
  observe(chosen, event, report) {
    if (event.type !== 'stepped') return chosen;
    const { log, chosenIndex } = (event.core as MultiPaxosCore).state;
    const known = log.slice(1, chosenIndex).map(valueIn);
    const at = known.findIndex((value, i) => value !== (chosen[i] ?? value));
    if (at !== -1)
      report.broken(`${event.node} has ${known[at]} in slot ${at + 1}, and ${chosen[at]} was chosen before.`);
    return known.length > chosen.length ? known : chosen;
  },
};

/** A client's request is the command that it wants in the log. */
export const threeNodes: System<MultiPaxosTypes, string> = {
  name: 'multi-paxos',
  protocol: multiPaxos({ cluster: 'demo', members: NODES.map((id) => ({ id })) }),
  nodes: NODES,
  options: (id) => ({
    seed: NODES.indexOf(id), // Of the first timeouts that the nodes draw, n1 has the shortest.
    heartbeatMs: 140,
    commitAnnounceMs: 140, // Heartbeats keep their rhythm, and shared links their timing.
    maxDiskBackoffMs: 0,
    snapshotAfterBytes: null, // Every slot stays in sight.
  }),
  monitors: [oneValueEach],
  workload: {
    next: () => 'A',
    describe: (value) => ({ f: 'propose', value }),
    input: (value, ref) => ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(value) }] }),
    outcome(value, answer) {
      if (answer.outcome === 'applied') return { type: 'ok', value: `${value} is in the log` };
      if (answer.outcome === 'unknown') return { type: 'info' };
      if (answer.outcome === 'superseded') return { type: 'fail', value: `another value took the slot of ${value}` };
      if (answer.outcome !== 'not-leader') return { type: 'fail' };
      return { type: 'fail', value: answer.hint === null ? 'this node knows no leader' : `${answer.hint} leads` };
    },
  },
};
