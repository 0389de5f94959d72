/**
 * A cluster with two releases: which release each node runs, its restart options, and the progress of the format
 * upgrade. The next release is a mock from `@dsys/raft/upgrade-testing`.
 */
import type { RaftState, RaftTypes } from '@dsys/raft';
import { mockUpgrade, needsNewer } from '@dsys/raft/upgrade-testing';
import type { NodeStart } from '@dsys/sim';
import type { Restart } from '../player/restarts.ts';
import type { Stage } from '../player/scene.ts';
import { statesOf } from './narration.ts';

export const RELEASES = /* @__PURE__ */ mockUpgrade({ cluster: 'demo' });

/** The release that a node is restarted as, for `restart n1 next`. */
const NEXT: Restart = { as: 'next', what: 'the next release' };
/** The next release on the way back: it announces version 1. */
const NEXT_IN_1: Restart = { as: 'next-in-1', what: 'the next release, writing version 1' };
const THIS: Restart = { what: 'this release' };

export const softwareOf = (_id: string, { as }: NodeStart) => (as === null ? RELEASES.older : RELEASES.newer);
export const maxVersionOf = ({ as }: NodeStart): number | null => (as === NEXT_IN_1.as ? 1 : null);

const hasTwo = ({ variant }: Stage<RaftTypes>): boolean => variant.system.software !== undefined;

/** Whether this release refuses the disk. Records behind damage are not read, so they bind no release. */
const needsNext = ({ world }: Stage<RaftTypes>, id: string): boolean =>
  needsNewer(world.nodes.get(id)!.disk.clone().load().records);

/** As what a node that is down can be started: its disk may need the next release. Null where there is but one. */
export function restartsOf(stage: Stage<RaftTypes>, id: string): readonly Restart[] | null {
  if (!hasTwo(stage)) return null;
  const isBound = needsNext(stage, id);
  const isRaised = isBound || [...statesOf(stage).values()].some(({ version }) => version.readable > 1);
  return [...(isBound ? [] : [THIS]), NEXT, ...(isRaised ? [NEXT_IN_1] : [])];
}

/** One node among the releases. */
interface Running {
  readonly id: string;
  /** The node's release. For a node that is down, the release that its disk allows. */
  readonly release: string;
}

/** The release of each node, and the version of the cluster; null where there is but one release. */
export function releasesOf(
  stage: Stage<RaftTypes>,
): { readonly nodes: readonly Running[]; readonly step: string } | null {
  if (!hasTwo(stage)) return null;
  const states = statesOf(stage);
  const nodes = [...stage.world.nodes.values()]
    .filter(({ id, isUp }) => states.has(id) || !isUp)
    .map(({ id }) => ({ id, release: releaseOf(stage, id, states.get(id)) }));
  return { nodes, step: stepOf([...states.values()]) };
}

function releaseOf(stage: Stage<RaftTypes>, id: string, state: Readonly<RaftState> | undefined): string {
  if (state !== undefined) return state.highestVersion === 1 ? 'this release' : 'next release';
  return needsNext(stage, id) ? 'down; its disk needs the next release' : 'down';
}

/** Where the newest leader, or else anybody, takes the cluster to be. */
function stepOf(states: readonly Readonly<RaftState>[]): string {
  const [first] = [...states].sort(
    (a, b) => Number(b.role === 'leader') - Number(a.role === 'leader') || b.term - a.term,
  );
  if (first === undefined) return 'All nodes are down.';
  const { spoken, readable } = first.version;
  if (spoken === 2) return 'Version 2 is in use. Every disk requires it, so this release cannot start.';
  if (readable === 2) return 'Intermediate step: version 1 is in use, and every node must be able to read version 2.';
  const older = states.filter(({ highestVersion }) => highestVersion === 1).map(({ id }) => id);
  if (older.length > 0) return 'Version 1 is in use: every node reads it, whichever release it runs.';
  return 'Version 1 is still in use. Once all nodes have reported that they read version 2, the leader raises the version with a log entry.';
}
