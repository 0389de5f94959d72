import type { NodeOrder } from '../preference.ts';

/** Number of nodes that are found by a pass each. So many passes still cost less than sorting. */
const MAX_PASSES = 16;
/** Replaces the bid of a node that has been yielded. Real bids are never negative. */
const TAKEN = -1;

/**
 * Yields the nodes of rendezvous hashing in descending order of their bids. On a tie, the lower index comes first.
 * Most preference lists need only the first few nodes, so the bids are sorted only for a long one.
 */
export class BidOrder implements NodeOrder {
  readonly length: number;
  private readonly bids: number[];
  private yielded = 0;
  /** The nodes that the passes left, followed by those that they took. */
  private rest: number[] | undefined;

  /** @param bids - The bid of each node. The array is modified. */
  constructor(bids: number[]) {
    this.length = bids.length;
    this.bids = bids;
  }

  nextNode(): number {
    const { bids } = this;
    const rank = this.yielded++;
    if (rank >= MAX_PASSES) {
      // The sort is stable, so ties keep their order.
      this.rest ??= bids.map((_, i) => i).sort((a, b) => bids[b]! - bids[a]!);
      return this.rest[rank - MAX_PASSES]!;
    }

    let best = 0;
    let bestBid = TAKEN;
    for (let i = 0; i < bids.length; i++) {
      if (bids[i]! > bestBid) {
        bestBid = bids[i]!;
        best = i;
      }
    }
    bids[best] = TAKEN;
    return best;
  }
}
