/** Exhaustive searches for a run of the CAP demo that reaches its impossible goal. */
import type { StoreStep } from '@dsys/theorems';
import {
  ENDS,
  NODES,
  type Quorums,
  readsAcrossPartition,
  refutesCap,
  stepsOf,
  unansweredIn,
} from '../demos/cap/state.ts';
import { traceQuorum } from '../demos/cap/trace.ts';

/** Moving a slider replays the same steps, so it suffices to search each setting separately. */
export const SETTINGS: readonly Quorums[] = [1, 2, 3].flatMap((r) => [1, 2, 3].map((w) => ({ r, w })));

/** The steps of every other action. */
const CLICKS: readonly StoreStep[][] = [
  ...NODES.flatMap((node) => [stepsOf({ type: 'write', node }), stepsOf({ type: 'read', node })]),
  ...ENDS.map((node) => stepsOf({ type: 'cut', node })),
  stepsOf({ type: 'heal' }),
];

/**
 * All runs of up to `clicks` actions that end with their first read across a partition. No other run needs simulating:
 * the goal requires such a read, and later actions cannot undo a failed request or a stale read.
 */
export function attempts(clicks: number, steps: readonly StoreStep[] = []): (readonly StoreStep[])[] {
  if (readsAcrossPartition(steps)) return [steps];
  return clicks === 0 ? [] : CLICKS.flatMap((click) => attempts(clicks - 1, [...steps, ...click]));
}

export const wins = (setting: Quorums, steps: readonly StoreStep[]): boolean =>
  refutesCap({ steps, quorum: traceQuorum(setting, steps).trial });

/**
 * Searches runs of any length, breadth first, until no new state appears. Two runs count as the same state if they
 * agree on the partition, the order of the replicas' values, and the nodes at which a read would cross the partition.
 * The phases of the nodes' timers are ignored.
 */
export function searchStates(setting: Quorums): { readonly attemptCount: number; readonly winners: StoreStep[][] } {
  const seen = new Set<string>();
  const queue: StoreStep[][] = [[]];
  const result = { attemptCount: 0, winners: [] as StoreStep[][] };
  for (const prefix of queue)
    for (const click of CLICKS) {
      const steps = [...prefix, ...click];
      const { trial, replicas } = traceQuorum(setting, steps);
      if (readsAcrossPartition(steps)) result.attemptCount++;
      if (refutesCap({ steps, quorum: trial })) result.winners.push(steps);
      if (unansweredIn(trial) > 0 || trial.contradiction !== null) continue;
      const values = [steps.filter((step) => 'write' in step).length, ...NODES.map((id) => replicas[id]!.value ?? 0)];
      const state = JSON.stringify([
        steps.findLast((step) => 'cut' in step)?.cut ?? [],
        values.map((value) => values.filter((other) => other > value).length),
        NODES.map((read) => readsAcrossPartition([...steps, { read }])),
      ]);
      if (!seen.has(state)) queue.push(steps);
      seen.add(state);
    }
  return result;
}
