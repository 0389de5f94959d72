/** A cluster of `MultiPaxosNode`s with one manual clock, an in-memory network and in-memory disks. */
import { withSessions } from '@dsys/core/sessions';
import { asStateMachine, Diary } from '@dsys/machine-kit/diary';
import { NodeCluster } from '@dsys/scenario-kit/manual-time';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { MultiPaxosNode, type MultiPaxosNodeOptions } from '../../src/driver/index.ts';

export { bytesOf, textOf } from '@dsys/scenario-kit';

export class Cluster extends NodeCluster<MultiPaxosNode> {
  readonly network: ReturnType<typeof memoryNetwork>;
  readonly disks = new Map<string, MemoryDisk>();
  readonly diaries = new Map<string, Diary>();
  readonly ids: readonly string[];

  constructor(ids: readonly string[] = ['n1', 'n2', 'n3'], network = memoryNetwork()) {
    super();
    this.ids = ids;
    this.network = network;
  }

  parts(id: string, overrides: Partial<MultiPaxosNodeOptions> = {}): MultiPaxosNodeOptions {
    const diary = new Diary();
    const disk = this.disks.get(id) ?? new MemoryDisk();
    this.diaries.set(id, diary);
    this.disks.set(id, disk);
    return {
      cluster: 'words',
      members: this.ids.map((member) => ({ id: member, address: member })),
      id,
      transport: this.network.join(id),
      storage: overrides.storage ?? openMemory(disk),
      stateMachine: withSessions(asStateMachine(diary)),
      clock: this.clock,
      seed: Number(id.slice(1)),
      electionTimeoutMs: { min: 50, max: 150 },
      heartbeatMs: 10,
      keepBytes: 0,
      ...overrides,
    };
  }

  async start(
    how: 'bootstrap' | 'join' | 'restart',
    id: string,
    overrides: Partial<MultiPaxosNodeOptions> = {},
  ): Promise<MultiPaxosNode> {
    const parts = this.parts(id, overrides);
    return this.keep(parts, MultiPaxosNode[how](parts));
  }

  bootstrap(id: string, overrides: Partial<MultiPaxosNodeOptions>): Promise<MultiPaxosNode> {
    return this.start('bootstrap', id, overrides);
  }

  async all(overrides: Partial<MultiPaxosNodeOptions> = {}): Promise<this> {
    for (const id of this.ids) await this.bootstrap(id, overrides);
    return this;
  }

  /** Changes the membership, retrying on each new leader until it succeeds. */
  async change(voters: readonly string[], incarnations: Readonly<Record<string, number>> = {}): Promise<void> {
    const named = voters.map((id) => ({ id, incarnation: incarnations[id] ?? 1, address: id }));
    for (;;) {
      const result = await this.during((await this.leader()).changeMembers({ voters: named, learners: [] }));
      if (result.outcome === 'changed') return;
      if (result.outcome !== 'unknown' && result.outcome !== 'not-leader') throw new Error(JSON.stringify(result));
    }
  }

  /** The leader that all members follow. */
  async leader(): Promise<MultiPaxosNode> {
    const leading = () => {
      const all = [...this.nodes.values()].map((node) => node.status());
      const newest = all.findLast(({ role }) => role === 'leader')?.members?.voters ?? [];
      const statuses = all.filter(({ id }) => newest.some((voter) => voter.id === id));
      const [leader] = statuses.filter(({ role }) => role === 'leader');
      return leader !== undefined && statuses.every((status) => status.leader === leader.id) ? leader.id : null;
    };
    await this.until(() => leading() !== null, 'a leader');
    return this.nodes.get(leading()!)!;
  }

  async follower(): Promise<MultiPaxosNode> {
    const leader = await this.leader();
    return [...this.nodes.values()].find((node) => node !== leader)!;
  }
}
