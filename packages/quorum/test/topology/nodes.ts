/** `QuorumNode`s on a memory network, with a clock that only the test advances. */
import { NodeCluster } from '@dsys/scenario-kit/manual-time';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { onTestFinished } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { membersOf } from './fixtures.ts';

export class Nodes extends NodeCluster {
  network = memoryNetwork();
  disks = new Map();

  /** Bootstraps a cluster, which is closed after the test. */
  static async of(ids, options = {}) {
    const nodes = new Nodes(ids, options);
    for (const id of ids) await nodes.start('bootstrap', id);
    await nodes.until(() => ids.every((id) => nodes.get(id).health().ready));
    return nodes;
  }

  constructor(ids, options = {}) {
    super();
    this.options = { cluster: 'test', nodes: membersOf(ids), requestTimeoutMs: 200, clock: this.clock, ...options };
    onTestFinished(() => this.close());
  }

  get = (id) => this.nodes.get(id);

  start(how, id) {
    if (how !== 'restart') this.disks.set(id, new MemoryDisk());
    const parts = { transport: this.network.join(id), storage: openMemory(this.disks.get(id)) };
    return this.during(this.keep(parts, QuorumNode[how]({ ...this.options, id, ...parts })));
  }
}
