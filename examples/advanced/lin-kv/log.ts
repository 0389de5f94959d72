/** A key-value service on a replicated log. Raft and Multi-Paxos nodes share an API, so this adapter serves both. */
import { withSessions } from '@dsys/core/sessions';
import type { MultiPaxosNode } from '@dsys/paxos/driver';
import type { RaftNode } from '@dsys/raft/driver';
import type { Found, Parts, Proposed, Service } from './service.ts';
import { startNode } from './start.ts';
import { Store } from './store.ts';

/** Starts a node of this kind. */
export async function startLog(Node: typeof RaftNode | typeof MultiPaxosNode, parts: Parts): Promise<Service> {
  const { members, join = false, ...rest } = parts;
  const store = new Store();
  const options = { snapshotAfterBytes: 16 << 20, ...rest, cluster: 'lin-kv', stateMachine: withSessions(store) };
  return new LogService(
    await startNode<RaftNode | MultiPaxosNode, typeof options>(Node, options, { members, join }),
    store,
  );
}

class LogService implements Service {
  readonly orders: Service['orders'];
  private readonly node: RaftNode | MultiPaxosNode;
  private readonly store: Store;

  constructor(node: RaftNode | MultiPaxosNode, store: Store) {
    this.node = node;
    this.store = store;
    this.orders = {
      status: () => node.status(),
      members: ({ target }) => node.changeMembers(target as never),
      transfer: ({ to }) => node.transferLeadership(String(to)),
    };
  }

  async get(key: string, signal?: AbortSignal): Promise<Found> {
    const read = await this.node.read(signal === undefined ? {} : { signal });
    return read.outcome === 'readable' ? { outcome: 'found', value: this.store.get(key) } : read;
  }

  propose(command: Uint8Array, signal?: AbortSignal): Promise<Proposed> {
    return this.node.propose(command, signal === undefined ? {} : { signal });
  }

  leader(): string | null {
    return this.node.status().leader;
  }

  watch(listener: (event: object) => void, onFailure: (failure: Error) => void): void {
    // Only events that both protocols emit.
    const node = this.node as RaftNode;
    node.on('failed', onFailure);
    for (const type of ['role', 'configuration', 'snapshot', 'damage', 'disk'] as const)
      node.on(type, (event) => listener({ ...event, type }));
  }

  close(): Promise<void> {
    return this.node.close();
  }
}
