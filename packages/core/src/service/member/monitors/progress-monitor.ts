/** Runs the stall detector, the handover and the lag monitor on one reading of the node's status. */

import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';
import { LagMonitor } from './lag-monitor.ts';
import { STALL_TICK_MS } from './stall-detector.ts';
import { StallHandover } from './stall-handover.ts';

export function progressMonitorOf(
  context: Pick<Replica, 'channels' | 'id' | 'leader' | 'node' | 'quarantine' | 'settings' | 'stall'>,
  member: { readonly isReady: boolean },
): Part {
  const { channels, node, stall } = context;
  const lag = new LagMonitor(context, channels.channel('lag'));
  const handover = new StallHandover(context, channels.channel('stall'));

  return {
    intervalMs: STALL_TICK_MS,
    isPending: () => true,
    tick() {
      const status = node.status();
      stall.tick(status);
      handover.tick();
      lag.tick(status);
    },
    warnings: () => lag.warnings(),
    reasons: () => (member.isReady ? (stall.isStalled ? stall : lag).reasons() : []),
  };
}
