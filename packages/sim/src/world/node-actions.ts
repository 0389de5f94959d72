import type { NodeId } from '@dsys/transport';
import type { DiskFault } from '../faults/disk-faults.ts';
import type { PendingWork, ScheduledNode } from '../scheduler/scheduled.ts';
import type { SimAction } from './action.ts';
import type { Spending } from './budget.ts';

/** Actions that involve only a node, and no frame, link or client. */
export type NodeAction = Exclude<
  SimAction,
  { readonly frame: string } | { readonly from: NodeId } | { readonly type: 'ask' }
>;

/** The parts of a node that such actions change. */
interface ActingNode extends ScheduledNode {
  state: ScheduledNode['state'];
  /** The node's local time when it was paused. */
  pausedAtMs: number;
  wipe(): void;
  changed(): void;
  harmDisk(fault: DiskFault): boolean;
}

/** The parts of a `World` that these actions need. */
interface ActionContext<N extends ActingNode> {
  readonly now: number;
  complete(what: PendingWork, node: N): void;
  maybeTimeout(node: N): void;
  /** Called when the node resumes from a system suspend of `ms` milliseconds. */
  stoodStill(node: N, ms: number): void;
  crash(node: N, survivors: number): void;
  restart(node: N, as: string | null): void;
}

/** Performs the action on a node that no fork shares. Returns false if the action is not enabled. */
export function applyNodeAction<N extends ActingNode>(
  world: ActionContext<N>,
  spending: Spending,
  node: N,
  action: NodeAction,
): boolean {
  node.changed();
  switch (action.type) {
    case 'flushed':
    case 'applied':
    case 'snapshot':
      if (!node.isUp || !node.owes(action.type)) return false;
      world.complete(action.type, node);
      return true;
    case 'timeout': {
      const deadline = node.isUp ? node.deadline() : null;
      if (deadline === null) return false;
      spending.spendTimeout(node.id);
      const early = deadline - node.nowMs(world.now);
      if (early > 0) node.offsetUs += early * 1000;
      world.maybeTimeout(node);
      return true;
    }
    case 'crash':
      if (node.state === 'down') return false;
      spending.spend('crashes');
      world.crash(node, action.survivors);
      return true;
    case 'restart':
    case 'wipe':
      if (node.state !== 'down') return false;
      if (action.type === 'wipe') {
        spending.spend('wipes');
        node.wipe();
      }
      world.restart(node, action.type === 'restart' ? (action.as ?? null) : null);
      return true;
    case 'pause':
      if (!node.isUp) return false;
      node.state = 'paused';
      node.pausedAtMs = node.nowMs(world.now);
      return true;
    case 'resume':
      if (node.state !== 'paused') return false;
      node.state = 'up';
      return true;
    case 'wake': {
      if (node.state !== 'paused') return false;
      node.state = 'up';
      const suspendedMs = node.nowMs(world.now) - node.pausedAtMs;
      node.offsetUs -= suspendedMs * 1000;
      world.stoodStill(node, suspendedMs);
      return true;
    }
    case 'jump':
      node.offsetUs += action.ms * 1000;
      return true;
    default:
      return node.harmDisk(action);
  }
}
