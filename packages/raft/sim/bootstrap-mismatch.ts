/**
 * Clusters with the same name that were bootstrapped separately, because the initial members had different `members`
 * lists.
 */

import { PersistentArray } from '@dsys/scenario-kit/systems';
import type { Monitor, System, World } from '@dsys/sim';
import type { LogEntry, RaftOptions, RaftTypes } from '../src/index.ts';
import { raftSystem } from './cluster.ts';
import { votesAreDurable } from './elections.ts';
import { isSame } from './entries.ts';
import { stateOf } from './variants.ts';
import type { Op } from './workload.ts';

const COVERAGE = {
  elected: 'a leader is elected',
  refused: 'a leader of another cluster is refused',
  settled: 'a node restarts with its cluster UID',
  corrected: 'an initial member adopts its leader’s configuration',
  truncated: 'entries of one cluster are replaced by another cluster’s',
} as const;

/** The entries of the nodes that followed one leader, at the time of a read. */
interface Reign {
  readonly leader: string;
  readonly term: number;
  readonly entries: PersistentArray<LogEntry>;
}

/** Invariant: two nodes that follow the same leader never return `readable` with different states. */
export const followersMatch: Monitor<RaftTypes, readonly Reign[]> = {
  name: 'followers of the same leader have the same data',
  init: [],
  sometimes: Object.values(COVERAGE),
  observe(reigns, event, report) {
    if (event.type !== 'stepped') return reigns;
    const { node, input, outputs } = event;
    const { leader, term, log, appliedIndex, settledUid, snapshot } = stateOf(event.core);
    if (input === null && settledUid !== 0 && snapshot === null) report.sometimes(COVERAGE.settled);
    let isReadable = false;
    for (const output of outputs) {
      if (output.type === 'answer') isReadable ||= output.answer.outcome === 'readable';
      if (output.type !== 'event') continue;
      if (output.event.type === 'role' && output.event.role === 'leader') report.sometimes(COVERAGE.elected);
      if (output.event.type === 'otherCluster') report.sometimes(COVERAGE.refused);
      if (output.event.type === 'configuration' && output.event.what === 'fallen') report.sometimes(COVERAGE.corrected);
    }
    if (outputs.some((output) => output.type === 'persist' && output.writes.some(({ type }) => type === 'truncate')))
      report.sometimes(COVERAGE.truncated);
    if (!isReadable || leader === null) return reigns;
    const reign = reigns.find((each) => each.leader === leader && each.term === term);
    let entries = reign?.entries ?? new PersistentArray<LogEntry>();
    for (let index = log.firstIndex; index <= appliedIndex; index++) {
      const known = entries.get(index);
      if (known === undefined) entries = entries.set(index, log.at(index));
      else if (!isSame(known, log.at(index)))
        report.broken(
          `${node} follows ${leader} in term ${term} and serves a read, but has a different entry ${index}.`,
        );
    }
    return [...reigns.filter((each) => each !== reign), { leader, term, entries }];
  },
  fingerprint: () => '',
};

/** Checks that there is a leader, and that nodes with the same leader have applied the same entries. */
function checkEachConverged(world: World<RaftTypes, Op>): string | null {
  const nodes = [...world.nodes.values()].filter((node) => node.executor !== null && node.isUp);
  const states = nodes.map(({ executor, machine, work }) => ({ machine, work, ...stateOf(executor!.core) }));
  if (!states.some(({ role }) => role === 'leader')) return 'There is no leader.';
  const idle = states.filter(({ work }) => work === null);
  for (const a of idle)
    for (const b of idle)
      if (a.leader !== null && a.leader === b.leader && a.term === b.term && a.appliedIndex === b.appliedIndex)
        if (a.machine.fingerprint() !== b.machine.fingerprint())
          return `${a.id} and ${b.id} follow ${a.leader}, have applied ${a.appliedIndex} entries, and differ.`;
  return null;
}

/** `initialMembers` has each node's initial member list. Logs are kept long enough to compare them. */
export function mismatchedBootstrap(
  name: string,
  initialMembers: Readonly<Record<string, readonly string[]>>,
  options: Partial<RaftOptions> = {},
): System<RaftTypes, Op> {
  const ids = Object.keys(initialMembers);
  const system = raftSystem({
    name,
    nodes: ids.length,
    options: { snapshotAfterBytes: 3_000, keepBytes: 1_500, ...options },
    monitors: [votesAreDurable, followersMatch],
  });
  return {
    ...system,
    options: (id, start) => ({
      ...system.options(id, start),
      bootstrap: {
        voters: initialMembers[id]!.map((each) => ({ id: each, incarnation: 1, address: '' })),
        outgoing: null,
        learners: [],
      },
      initialClusterUid: 7_919 * (ids.indexOf(id) + 1) + start.boot,
    }),
    checkAfterRecovery: checkEachConverged,
  };
}
