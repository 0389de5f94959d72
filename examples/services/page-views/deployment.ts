/** Starts members and clients on each protocol, and connects the router with the collectors. */
import { join } from 'node:path';
import * as paxos from '@dsys/paxos/service';
import * as pbft from '@dsys/pbft/service';
import * as raft from '@dsys/raft/service';
import { openTcp } from '@dsys/transport/tcp';
import { analytics } from './analytics.ts';
import { type AnalyticsClient, accept } from './collector.ts';

export interface Deployment {
  readonly protocol: 'raft' | 'paxos' | 'pbft';
  /** Contains each process's directory, and PBFT's `cluster.json`. */
  readonly folder: string;
  /** The members' addresses. */
  readonly members: Record<string, string>;
  /** The addresses of the router and the collectors. */
  readonly ingestion: Record<string, string>;
}

const name = 'page-views';

export function startMember({ protocol, folder, members }: Deployment, id: string): Promise<{ leader: string | null }> {
  const dir = join(folder, id);
  if (protocol === 'pbft') return pbft.replicate({ ...analytics, accept, cluster: join(folder, 'cluster.json'), dir });
  const options = { ...analytics, name, id, members, dir };
  return protocol === 'raft' ? raft.replicate(options) : paxos.replicate(options);
}

export function connectAs({ protocol, folder, members }: Deployment, id: string): Promise<AnalyticsClient> {
  const options = { definition: analytics, timeoutMs: 120_000 };
  if (protocol === 'pbft')
    return pbft.connect({ ...options, cluster: join(folder, 'cluster.json'), dir: join(folder, id) });
  return { raft, paxos }[protocol].connect({ ...options, name, members });
}

export const openIngestion = ({ ingestion }: Deployment, self: string, peers: readonly string[]) =>
  openTcp({
    self,
    clusterId: name,
    listen: ingestion[self]!,
    peers: new Map(peers.map((id) => [id, ingestion[id]!])),
    incarnation: 1,
    boot: 1,
    protocol: { min: 1, max: 1 },
  });
