import type { Machine } from './piped/machine.js';
import type { TransportStats } from './stats.js';
import type { NodeId } from './transport.js';

/** Why an attempt to reach a peer failed. */
export interface Failure {
  /** The address that was dialled; empty where the carrier has none. */
  readonly address: string;
  readonly reason: string;
  readonly detail: string;
}

export interface ReachParts {
  readonly machine: Machine;
  readonly stats: TransportStats;
  readonly peer: NodeId;
  /** A peer that is back within this time is not reported, since nodes restart. */
  readonly graceMs: number;
}

/** Reports that a peer can't be reached, and why, once this has lasted for `graceMs`. */
export class Reach {
  private readonly parts: ReachParts;
  private state: 'found' | 'grace' | 'due' = 'found';
  private latest: Failure | null = null;
  private cancel: () => void = () => undefined;

  constructor(parts: ReachParts) {
    this.parts = parts;
  }

  /** The node has no connection to the peer, and looks for one. */
  seek(): void {
    if (this.state !== 'found') return;
    this.state = 'grace';
    this.latest = null;
    const { machine, graceMs } = this.parts;
    this.cancel = machine.after(graceMs, () => {
      this.state = 'due';
      if (this.latest !== null) this.tell(this.latest);
    });
  }

  /** An attempt failed. */
  failed(failure: Failure): void {
    this.latest = failure;
    if (this.state === 'due') this.tell(failure);
  }

  /** The peer is up, or the node no longer looks for it. */
  rest(): void {
    this.cancel();
    this.state = 'found';
    this.parts.stats.clearWarning('unreachable', this.parts.peer);
  }

  private tell({ address, reason, detail }: Failure): void {
    const { stats, peer } = this.parts;
    const where = address === '' ? '' : ` at ${address}`;
    stats.warning({
      kind: 'unreachable',
      peer,
      address,
      reason,
      detail: `${peer} can't be reached${where}: ${detail}`,
    });
  }
}
