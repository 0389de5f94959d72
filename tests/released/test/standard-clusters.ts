/**
 * The configuration of the samples `data/cluster-KIND`, which every release since 0.1.0 has written in the same way. In each,
 * n1 has a snapshot, n2 has only a log, and the last member has missed the last writes.
 */
import type { ClusterFile } from '@dsys/pbft/service';
import { THREE } from './clusters-0.0.0-beta.ts';
import { addressOf, type ClusterName } from './clusters-0.1.0.ts';

export const KINDS = ['raft', 'paxos', 'kv', 'shards', 'quorum', 'pbft'] as const;
export type Kind = (typeof KINDS)[number];

/** The name of each kind's cluster, which determines its ports. */
export const NAMES = {
  raft: 'raft-versions',
  paxos: 'paxos-versions',
  kv: 'kv',
  shards: 'shards',
  quorum: 'quorum',
  pbft: 'pbft-unused',
} as const satisfies Record<Kind, ClusterName>;

/** Each of the three machines runs a member of both shards. */
export const SHARDS_OF_THREE: Record<string, string>[] = [0, 1].map((shard) =>
  Object.fromEntries(THREE.map((id, i) => [id, addressOf('shards', `n${3 * shard + i + 1}`)])),
);

export const PBFT_LIST = {
  state: { items: [] as string[] },
  commands: { add: ({ items }: { items: string[] }, item: string) => items.push(item) },
  queries: { list: ({ items }: { items: string[] }) => items },
};

/** Returns the options of a PBFT member, apart from its directory. */
export const pbftMemberOf = (cluster: ClusterFile | string) => ({
  ...PBFT_LIST,
  cluster,
  accept: () => true,
  nodeOptions: { threads: 0 },
});
