/** Applies the faults of a plan. It uses the ordinary actions, so a recording contains them like any other fault. */
import { unreachable } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { named, type SimAction } from '../world/action.ts';
import type { LastingFault } from './types.ts';

/** The scheduler's means of causing faults. */
export interface FaultHost {
  readonly nodes: readonly NodeId[];
  later(inUs: number, run: () => void): void;
  perform(action: SimAction): boolean;
  /** Delays all later frames on one direction of a link. */
  slowDown(from: NodeId, to: NodeId, byUs: number): void;
  /** Counts a fault for the run's statistics. */
  count(kind: string): void;
}

type Link = readonly [from: NodeId, to: NodeId];

export class LastingFaults {
  /** The nodes whose flushes never complete. */
  readonly hung: Set<NodeId> = new Set();
  /** The nodes that must not be restarted after a disk error. */
  readonly dead: Set<NodeId> = new Set();
  /** The flush times of very slow disks. */
  readonly flushUs: Map<NodeId, number> = new Map();
  private readonly host: FaultHost;
  /** Number of faults that currently cut each link. The faults of both its ends can overlap. */
  private readonly cuts = new Map<string, number>();

  constructor(host: FaultHost) {
    this.host = host;
  }

  /** Schedules the start of a fault. */
  schedule(fault: LastingFault): void {
    this.host.later(fault.afterUs, () => {
      this.host.count(`lasting ${fault.kind}`);
      this.start(fault);
    });
  }

  private start(fault: LastingFault): void {
    const { host } = this;
    const { node } = fault;
    const peers = 'peers' in fault ? fault.peers : host.nodes.filter((id) => id !== node);
    const inbound = peers.map((peer): Link => [peer, node]);
    const outbound = peers.map((peer): Link => [node, peer]);
    const links = [...inbound, ...outbound];
    const crash = () => host.perform(named({ type: 'crash', node, survivors: 0 }));
    const action = (type: 'restart' | 'pause' | 'resume') => () => host.perform(named({ type, node }));

    switch (fault.kind) {
      case 'dead':
        this.dead.add(node);
        crash();
        break;
      case 'crash-loop':
        this.alternate(fault, crash, action('restart'));
        break;
      case 'pauses':
        this.alternate(fault, action('pause'), action('resume'));
        break;
      case 'far-behind':
        this.cut(links);
        host.later(fault.downUs, () => {
          this.heal(links);
          for (const [from, to] of inbound) host.slowDown(from, to, fault.lagUs);
        });
        break;
      case 'hung-disk':
        this.hung.add(node);
        break;
      case 'full-disk':
        host.perform(named({ type: 'full', node }));
        break;
      case 'slow-disk':
        this.flushUs.set(node, fault.flushUs);
        break;
      case 'send-only':
        this.cut(inbound);
        break;
      case 'receive-only':
        this.cut(outbound);
        break;
      case 'partial-links':
        this.cut(links);
        break;
      case 'flapping':
        this.alternate(
          fault,
          () => this.cut(links),
          () => this.heal(links),
        );
        break;
      case 'clock-drift':
        break; // A recording has one rate per clock, so the drift was set before the nodes started.
      default:
        unreachable(fault);
    }
  }

  private alternate(cycle: { readonly downUs: number; readonly upUs: number }, down: () => void, up: () => void): void {
    down();
    this.host.later(cycle.downUs, up);
    this.host.later(cycle.downUs + cycle.upUs, () => this.alternate(cycle, down, up));
  }

  private cut(links: readonly Link[]): void {
    for (const [from, to] of links) {
      if (this.addCuts(from, to, 1) === 1) this.host.perform(named({ type: 'cut', from, to }));
    }
  }

  private heal(links: readonly Link[]): void {
    for (const [from, to] of links) {
      if (this.addCuts(from, to, -1) === 0) this.host.perform(named({ type: 'heal', from, to }));
    }
  }

  private addCuts(from: NodeId, to: NodeId, change: number): number {
    const count = (this.cuts.get(`${from}>${to}`) ?? 0) + change;
    this.cuts.set(`${from}>${to}`, count);
    return count;
  }
}
