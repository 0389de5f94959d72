/** Runs the sharded bank as three shards in nine processes under `@dsys/chaos`, and checks its invariants. */
import { cluster, listAppendWorkload, type NodeOptions, type Workload } from '@dsys/chaos';
import { Bundles } from '@dsys/machine-kit';
import { connectSharded } from '@dsys/raft/shards';
import { expect, onTestFinished } from 'vitest';
import { bank } from './shard-bank.ts';
import type { MemberRequest } from './shard-member.ts';

/** Starts the bank. `layout` has the member IDs of each shard; add a spare to it before you start that spare. */
export async function startBank(spares: readonly string[] = [], name = 'bank', shards = ['a', 'b', 'c']) {
  const layout = shards.map((shard) => [1, 2, 3].map((n) => `${shard}${n}`));
  const programs = new Bundles(import.meta.dirname, ['shard-member.ts']);
  const serviceOf = (nodes: Parameters<NodeOptions<string, 'peer'>['command']>[1]) => ({
    name,
    shards: layout.map((ids) => Object.fromEntries(ids.map((id) => [id, nodes[id]!.ports.peer.address]))),
  });
  const member = (id: string): NodeOptions<string, 'peer'> => ({
    autoStart: !spares.includes(id),
    command({ dir, listenPort, ports }, nodes) {
      const shard = layout.findIndex((ids) => ids.includes(id));
      const listen = `127.0.0.1:${ports.peer.listenPort}`;
      const options = { service: serviceOf(nodes), shard, id, dir, listen, httpPort: listenPort };
      return [process.execPath, ...programs.argv('shard-member.ts'), JSON.stringify(options)];
    },
  });
  const nodes = Object.fromEntries([...layout.flat(), ...spares].map((id) => [id, member(id)]));
  const system = await cluster({ nodes, ports: ['peer'], readyTimeoutMs: 120_000 });
  onTestFinished(() => system.close());
  const db = await connectSharded(bank, serviceOf(system.nodes));
  onTestFinished(() => db.close());

  async function send<Result>(id: string, request: MemberRequest, signal: AbortSignal | null = null): Promise<Result> {
    const url = `http://${system.nodes[id]!.address}`;
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(request), signal });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as Result;
  }

  return {
    system,
    layout,
    db,
    service: serviceOf(system.nodes),
    send,
    /** Returns transactions of up to four keys, which the processes in `callers` coordinate. */
    workloadOn: (callers: readonly string[]): Workload =>
      listAppendWorkload({
        level: 'strict-serializable',
        keys: 24,
        transact: (steps, { client, signal }) =>
          send(callers[client % callers.length]!, { type: 'transact', steps }, signal),
      }),
    /** Returns whether no shard has a lock or a decision. */
    isSettled: async () => (await db.status()).every(({ lockedKeys, decisions }) => lockedKeys + decisions === 0),
    async expectTotalOfZero(): Promise<void> {
      const balances: number[] = [];
      for await (const page of db.export()) balances.push(...page.map(([, { balance }]) => balance));
      expect(balances.filter((balance) => balance !== 0).length).toBeGreaterThan(10);
      expect(balances.reduce((sum, balance) => sum + balance)).toBe(0);
    },
  };
}
