/** Node faults. Each lasts for a while and is healed when `inflict` resolves. */
import { sleep } from '../src/index.ts';
import type { KvCluster } from './kv-cluster.ts';

export const FAULTS = [
  'kill',
  'kill all',
  'pause',
  /** Inbound traffic is cut. */
  'deaf',
  /** Outbound traffic is cut. */
  'mute',
  'isolate',
  /** One of the node's links is cut. */
  'partial',
  'resets',
  'slow network',
] as const;

export type Fault = (typeof FAULTS)[number];

/** Injects a fault and returns the number of processes killed. */
export async function inflict(kv: KvCluster, fault: Fault, victim: string, lastsMs = 1000): Promise<number> {
  const { proxy, processes, ids } = kv.cluster;
  const others = ids.filter((id) => id !== victim);
  switch (fault) {
    case 'kill':
      await kv.kill(victim);
      await sleep(lastsMs / 2);
      await kv.start(victim);
      return 1;
    case 'kill all':
      await Promise.all(ids.map((id) => kv.kill(id)));
      await Promise.all(ids.map((id) => kv.start(id)));
      return ids.length;
    case 'pause':
      processes.pause(victim);
      await sleep(lastsMs);
      processes.resume(victim);
      return 0;
    case 'deaf':
      for (const id of others) proxy.change(id, victim, { cut: 'hold' });
      break;
    case 'mute':
      for (const id of others) proxy.change(victim, id, { cut: 'drop' });
      break;
    case 'isolate':
      for (const id of others) {
        proxy.change(victim, id, { cut: 'hold' });
        proxy.change(id, victim, { cut: 'hold' });
      }
      break;
    case 'partial':
      proxy.change(victim, others[0]!, { cut: 'hold' });
      proxy.change(others[0]!, victim, { cut: 'hold' });
      break;
    case 'resets':
      for (const id of others) {
        proxy.change(id, victim, { resetRate: 0.02 });
        proxy.change(victim, id, { resetRate: 0.02 });
      }
      break;
    case 'slow network':
      for (const id of others) proxy.change(victim, id, { delayMs: 50, bytesPerSecond: 200_000 });
  }
  await sleep(lastsMs);
  proxy.audit();
  proxy.heal();
  return 0;
}
