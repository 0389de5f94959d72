/** Estimates the heap that a migration plan needs, before it is computed. */
import type { Ring } from '@dsys/hashring';
import { checkHeap, fitsHeap } from '../../shared/heap.ts';
import type { ListedNode } from './listing.ts';

interface PlanOptions {
  readonly replicas: number;
  readonly spread: 'zone' | undefined;
  readonly json: boolean | undefined;
}

/** Heap per range, per replica of a range, and per pair of nodes. Measured on plans of 40,000 ranges, plus a margin. */
const TEXT_BYTES = { range: 450, replica: 80, flow: 350 };
const JSON_BYTES = { range: 800, replica: 130, flow: 600 };
const SAMPLE_KEYS = 4_096;

/** Throws an input error if the plan between two rings would exhaust the heap. */
export function checkPlanFits(before: Ring<ListedNode>, after: Ring<ListedNode>, options: PlanOptions): void {
  const bytes = options.json ? JSON_BYTES : TEXT_BYTES;
  const replicas = Math.min(options.replicas, Math.max(before.size, after.size));

  // Each point ends a range, and a plan has the ranges that move.
  const neededBytes = (movedShare: number): number => {
    const ranges = movedShare * (before.pointCount + after.pointCount);
    const flows = Math.min(ranges * replicas, before.size * after.size);
    return ranges * (bytes.range + replicas * bytes.replica) + flows * bytes.flow;
  };

  if (fitsHeap(neededBytes(1))) return;
  checkHeap('the plan', neededBytes(sampledMovedShare(before, after, options)));
}

/** Estimates the share of the keys whose replicas change. */
function sampledMovedShare(
  before: Ring<ListedNode>,
  after: Ring<ListedNode>,
  { replicas, spread }: PlanOptions,
): number {
  let moved = 0;
  for (let i = 0; i < SAMPLE_KEYS; i++) {
    const ownersIn = (ring: Ring<ListedNode>): string[] =>
      ring.owners(`key:${i}`, { n: replicas, spread }).map(({ id }) => id);
    const [from, to] = [new Set(ownersIn(before)), ownersIn(after)];
    if (from.size !== to.length || !to.every((id) => from.has(id))) moved++;
  }
  return moved / SAMPLE_KEYS;
}
