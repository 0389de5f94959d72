/**
 * Repeatedly cuts power to all disks of a cluster, and checks that each disk image contains all acknowledged writes.
 */
import { type FileSystemKind, Rack } from '@dsys/machine-kit';
import { until } from '../src/index.ts';
import type { KvCluster } from './kv-cluster.ts';
import { withCluster } from './kv-run.ts';

/** The last acknowledged value of each key before a cut, which its disk image must contain. */
interface Cut {
  readonly copy: string;
  readonly acknowledged: readonly number[];
}

export interface Life {
  /** The file system of each node. */
  readonly kinds: readonly FileSystemKind[];
  readonly cuts: number;
  /** Resolves at the time of the next cut. It may inject other faults first. */
  readonly next: (raft: KvCluster, writers: Writers) => Promise<void>;
}

/**
 * Runs the cluster through the cuts, then restarts from each image. Returns the acknowledged write count at each cut.
 */
export async function liveThroughCuts({ kinds, cuts, next }: Life): Promise<number[]> {
  const rack = new Rack(kinds);
  const mount = ({ processes, ids }: KvCluster['cluster'], copy?: string): void =>
    rack.mount(
      ids.map((id) => processes.dirOf(id)),
      copy,
    );
  try {
    return await withCluster({ voters: kinds.length, prepare: (cluster) => mount(cluster) }, async (raft) => {
      const { ids } = raft.cluster;
      const switchOff = async (): Promise<void> => {
        await Promise.all(ids.map((id) => raft.kill(id)));
        rack.unmount();
      };
      try {
        const writers = new Writers(raft, 4);
        const made: Cut[] = [];
        while (made.length < cuts) {
          await next(raft, writers);
          const acknowledged = [...writers.acknowledged];
          made.push({ copy: await rack.cut(), acknowledged });
        }
        await writers.stop();
        for (const cut of made) {
          await switchOff();
          mount(raft.cluster, cut.copy);
          await Promise.all(ids.map((id) => raft.start(id)));
          await writers.expect(cut);
        }
        return made.map(({ acknowledged }) => sum(acknowledged));
      } finally {
        await switchOff();
      }
    });
  } finally {
    rack.close();
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);

/** Each writer increments its own key. */
export class Writers {
  readonly acknowledged: number[];
  private readonly client: ReturnType<KvCluster['newClient']>;
  private readonly running: readonly Promise<void>[];
  private isStopped = false;

  constructor(raft: KvCluster, count: number) {
    this.client = raft.newClient();
    this.acknowledged = Array.from({ length: count }, () => 0);
    this.running = this.acknowledged.map((_, key) => this.run(key));
  }

  /** Resolves after `count` more acknowledged writes. */
  async advance(count: number): Promise<void> {
    const from = sum(this.acknowledged);
    await until(`${count} more changes`, () => sum(this.acknowledged) >= from + count);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.running);
  }

  async expect({ copy, acknowledged }: Cut): Promise<void> {
    for (const [key, least] of acknowledged.entries()) {
      const found = await this.client.get(`k${key}`);
      const value = found.outcome === 'found' ? Number(Buffer.from(found.value).toString()) : 0;
      if (found.outcome === 'failed' || value < least)
        throw new Error(`${copy}: k${key} was ${least} when the power went, and is ${value} (${found.outcome})`);
    }
  }

  private async run(key: number): Promise<void> {
    while (!this.isStopped) {
      const value = this.acknowledged[key]! + 1;
      const answer = await this.client.put(`k${key}`, Buffer.from(`${value}`));
      if (answer !== 'done') throw new Error(`a write was ${answer}`);
      this.acknowledged[key] = value;
    }
  }
}
