import type { OperatorStatus } from '@dsys/raft/operator';
import { showText } from '../../shared/key.ts';
import type { Found } from './operators.ts';

/** Returns one sentence per inconsistency among nodes that should belong to one cluster. */
export function contradictionsAmong(found: readonly Found[]): string[] {
  const nodes = found.flatMap(({ status }) => (status === null ? [] : [status]));
  const sentences: string[] = [];

  // A node that has just joined has no cluster UID yet.
  const clusters = grouped(
    nodes.filter(({ clusterUid }) => typeof clusterUid === 'number'),
    ({ clusterUid }) => `number ${clusterUid}`,
  );
  if (clusters.size > 1) {
    sentences.push(`TWO CLUSTERS have this name, and their data differ: ${shown(clusters, 'belongs to', 'belong to')}`);
  }

  // Count a node once even if two URLs reach it.
  const leaders = nodes.filter(({ role }) => role === 'leader').map(({ id, term }) => `${showText(id)} (term ${term})`);
  if (new Set(leaders).size > 1) sentences.push(`${[...new Set(leaders)].join(' and ')} each claim to be the leader`);
  const members = grouped(
    nodes.filter((node) => node.members.voters.length > 0),
    votersOf,
  );
  if (members.size > 1) sentences.push(`the nodes name different voters: ${shown(members, 'names', 'name')}`);
  return sentences;
}

const votersOf = ({ members }: OperatorStatus): string => members.voters.map(({ id }) => showText(id)).join(', ');

function grouped(
  nodes: readonly OperatorStatus[],
  keyOf: (node: OperatorStatus) => string,
): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const node of nodes) groups.getOrInsert(keyOf(node), []).push(showText(node.id));
  return groups;
}

const shown = (groups: ReadonlyMap<string, readonly string[]>, one: string, many: string): string =>
  Array.from(groups, ([key, ids]) => `${ids.join(' and ')} ${ids.length === 1 ? one : many} ${key}`).join('; ');
