/** Clusters of one name that were begun apart: some first members are told other `members` than the rest. */
import type { Monitor, System, World } from '@dsys/sim';
import type { LogEntry, RaftOptions, RaftTypes } from '../src/index.js';
import { raftSystem } from './cluster.js';
import { votesAreDurable } from './elections.js';
import { isSame } from './entries.js';
import { Shelf } from './persistent-array.js';
import { stateOf } from './variants.js';
import type { Op } from './workload.js';

const SIGHTS = {
  elected: 'a leader is elected',
  refused: 'a leader of another cluster is refused',
  settled: 'a node comes back and knows which cluster it is of',
  corrected: 'a first member takes the members of its leader',
  fallen: 'entries of one cluster fall for those of another',
} as const;

/** The entries of nodes that followed one leader, when they could be read. */
interface Reign {
  readonly leader: string;
  readonly term: number;
  readonly entries: Shelf<LogEntry>;
}

/** The law: no two nodes that follow one leader ever answer `readable` with different states. */
export const followersAreAlike: Monitor<RaftTypes, readonly Reign[]> = {
  name: 'who follows one leader has the same data',
  init: [],
  sometimes: Object.values(SIGHTS),
  observe(reigns, event, report) {
    if (event.type !== 'stepped') return reigns;
    const { node, input, outputs } = event;
    const { leader, term, log, appliedIndex, settledNumber, snapshot } = stateOf(event.core);
    if (input === null && settledNumber !== 0 && snapshot === null) report.sometimes(SIGHTS.settled);
    let isReadable = false;
    for (const output of outputs) {
      if (output.type === 'answer') isReadable ||= output.answer.outcome === 'readable';
      if (output.type !== 'event') continue;
      if (output.event.type === 'role' && output.event.role === 'leader') report.sometimes(SIGHTS.elected);
      if (output.event.type === 'otherCluster') report.sometimes(SIGHTS.refused);
      if (output.event.type === 'configuration' && output.event.what === 'fallen') report.sometimes(SIGHTS.corrected);
    }
    if (outputs.some((output) => output.type === 'persist' && output.writes.some(({ type }) => type === 'truncate')))
      report.sometimes(SIGHTS.fallen);
    if (!isReadable || leader === null) return reigns;
    const reign = reigns.find((each) => each.leader === leader && each.term === term);
    let entries = reign?.entries ?? new Shelf<LogEntry>();
    for (let index = log.firstIndex; index <= appliedIndex; index++) {
      const known = entries.get(index);
      if (known === undefined) entries = entries.set(index, log.at(index));
      else if (!isSame(known, log.at(index)))
        report.broken(`${node} follows ${leader} in term ${term}, can be read, and has another entry ${index}.`);
    }
    return [...reigns.filter((each) => each !== reign), { leader, term, entries }];
  },
  fingerprint: () => '',
};

/** Some node leads, and nodes that follow one leader have applied the same. */
function eachInOneMind(world: World<RaftTypes, Op>): string | null {
  const nodes = [...world.nodes.values()].filter((node) => node.executor !== null && node.isUp);
  const states = nodes.map(({ executor, machine, work }) => ({ machine, work, ...stateOf(executor!.core) }));
  if (!states.some(({ role }) => role === 'leader')) return 'Nobody leads.';
  const idle = states.filter(({ work }) => work === null);
  for (const a of idle)
    for (const b of idle)
      if (a.leader !== null && a.leader === b.leader && a.term === b.term && a.appliedIndex === b.appliedIndex)
        if (a.machine.fingerprint() !== b.machine.fingerprint())
          return `${a.id} and ${b.id} follow ${a.leader}, have applied ${a.appliedIndex} entries, and differ.`;
  return null;
}

/** `told` has the members with which each node begins. Logs stay long enough to be compared. */
export function toldOtherwise(
  name: string,
  told: Readonly<Record<string, readonly string[]>>,
  options: Partial<RaftOptions> = {},
): System<RaftTypes, Op> {
  const ids = Object.keys(told);
  const system = raftSystem({
    name,
    nodes: ids.length,
    options: { snapshotAfterBytes: 3_000, keepBytes: 1_500, ...options },
    monitors: [votesAreDurable, followersAreAlike],
  });
  return {
    ...system,
    options: (id, start) => ({
      ...system.options(id, start),
      bootstrap: {
        voters: told[id]!.map((each) => ({ id: each, incarnation: 1, address: '' })),
        outgoing: null,
        learners: [],
      },
      initialClusterUid: 7_919 * (ids.indexOf(id) + 1) + start.boot,
    }),
    atPeace: eachInOneMind,
  };
}
