/** An in-memory cluster of each protocol, with the same definition. A protocol's code loads when it is chosen. */
import type { Clock } from '@dsys/core/driver';
import { analytics } from '@dsys/examples/services/page-views/analytics.js';
import { type AnalyticsClient, accept } from '@dsys/examples/services/page-views/collector.js';

export interface Cluster {
  member(id: string): { readonly leader: string | null };
  connect(options: { readonly name: string; readonly signal?: never }): Promise<AnalyticsClient>;
  crash(id: string): Promise<void>;
  restart(id: string): Promise<unknown>;
}

export interface Protocol {
  readonly members: readonly string[];
  readonly quorum: number;
  readonly leaderTitle: string;
  /** The source that the page shows. */
  readonly code: string;
  load(): Promise<(clock: Clock) => Promise<Cluster>>;
}

/** Calls wait for as long as the reader keeps the cluster down. */
const OPTIONS = { ...analytics, timeoutMs: 86_400_000 };
const CRASH_TOLERANT = { members: ['n1', 'n2', 'n3'], quorum: 2, leaderTitle: 'leader' };

const codeOf = (name: string, options: string): string =>
  `import { testCluster } from '@dsys/${name}/service-testing';\nconst cluster = await testCluster(${options});`;

export const PROTOCOLS = {
  Raft: {
    ...CRASH_TOLERANT,
    code: codeOf('raft', 'analytics'),
    async load() {
      const { testCluster } = await import('@dsys/raft/service-testing');
      return (clock) => testCluster({ ...OPTIONS, clock });
    },
  },
  'Multi-Paxos': {
    ...CRASH_TOLERANT,
    code: codeOf('paxos', 'analytics'),
    async load() {
      const { testCluster } = await import('@dsys/paxos/service-testing');
      return (clock) => testCluster({ ...OPTIONS, clock });
    },
  },
  PBFT: {
    members: ['n1', 'n2', 'n3', 'n4'],
    quorum: 3,
    leaderTitle: 'primary',
    code: codeOf('pbft', '{ ...analytics, accept }'),
    async load() {
      const { testCluster } = await import('@dsys/pbft/service-testing');
      return (clock) => testCluster({ ...OPTIONS, accept, clock });
    },
  },
} satisfies Record<string, Protocol>;
