/** Runs `examples/advanced/lin-kv` processes under continuous load and a sequence of faults. */

import { below, seededRandom, split } from '@dsys/core';
import type { Processes } from '../../../packages/chaos/src/driver/processes.ts';
import { type Faults, judge, MaelstromNetwork, processesOf, RegisterClients, sleep } from '../src/index.ts';
import { PROGRAM, type Protocol } from './kv-cluster.ts';

const BAD: Faults = { lossRate: 0.05, copyRate: 0.1, delayMs: 30 };

export type Fault = 'kill' | 'kill all' | 'pause' | 'one way' | 'isolate' | 'bad network';

export interface Outcome {
  readonly verdict: ReturnType<typeof judge>;
  readonly history: RegisterClients['history'];
  readonly answered: number;
  /** From the end of the last fault until it served again, ms. */
  readonly backMs: number;
}

export async function runLinKv(options: {
  readonly protocol: Protocol;
  readonly nodes: number;
  readonly seed: number;
  readonly values: 'few' | 'unique';
  readonly faults: readonly Fault[];
}): Promise<Outcome> {
  const { protocol, nodes, seed, values, faults } = options;
  const ids = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  const processes = await processesOf(PROGRAM, (_id, folder) => ({
    args: ['--protocol', protocol],
    env: { NODE_DATA_DIR: folder },
  }));
  try {
    const network = new MaelstromNetwork(processes, ids, seed);
    await Promise.all(ids.map((id) => network.start(id)));
    const clients = new RegisterClients(network, { nodes: ids, clients: 8, keys: 4, values, seed, timeoutMs: 2500 });
    const random = split(seededRandom(seed), 'faults');
    for (const fault of faults) {
      const victim = ids[below(random, nodes)]!;
      await sleep(300);
      await inflict(fault, victim, { ids, processes, network });
    }
    network.heal();
    const backMs = await clients.back();
    await clients.stop();
    const { history, answered } = clients;
    return { verdict: judge(history), history, answered, backMs };
  } finally {
    await processes.close();
  }
}

async function inflict(
  fault: Fault,
  victim: string,
  { ids, processes, network }: { ids: readonly string[]; processes: Processes; network: MaelstromNetwork },
): Promise<void> {
  switch (fault) {
    case 'kill':
      await processes.kill(victim);
      return network.start(victim);
    case 'kill all':
      await Promise.all(ids.map((id) => processes.kill(id)));
      await Promise.all(ids.map((id) => network.start(id)));
      return;
    case 'pause':
      processes.pause(victim);
      await sleep(800);
      return processes.resume(victim);
    case 'one way':
      for (const id of ids) if (id !== victim) network.cut(id, victim);
      break;
    case 'isolate':
      for (const id of ids)
        if (id !== victim)
          for (const [a, b] of [
            [id, victim],
            [victim, id],
          ])
            network.cut(a!, b!);
      break;
    case 'bad network':
      network.faults = BAD;
  }
  await sleep(1200);
  network.heal();
}
