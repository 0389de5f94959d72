/** Replay of recorded actions, shared by synchronous cores and async services. */
import type { Violation } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Skew } from '../faults/skew.js';
import type { TimedAction } from '../simulation-result.js';
import { named, type SimAction } from '../world/action.js';
import type { Network } from '../world/network.js';
import type { RunOptions } from './run.js';

/** The parts of a `World` or `ServiceWorld` that a replay needs. */
interface ReplayedWorld {
  readonly nodes: ReadonlyMap<NodeId, Skew>;
  readonly network: Network;
  readonly now: number;
  boot(): unknown;
  advance(toUs: number): void;
  tryPerform(action: SimAction): boolean;
  violation(): Violation | null;
}

/** The result of a replay. */
export interface ReplayedIn<W> {
  /** The final state of the simulated cluster. */
  readonly world: W;
  /** The first invariant violation, or null. */
  readonly violation: Violation | null;
  /** The actions that were performed, up to the violation. */
  readonly happened: readonly TimedAction[];
  /** IDs of the actions that were not enabled when their turn came. Empty for an unmodified recording. */
  readonly skipped: readonly string[];
}

/** A replay that yields after each action. */
export type Replaying<W> = Generator<undefined, ReplayedIn<W>, undefined>;

/**
 * Boots a new `world` and performs the actions. With `guess`, a missing frame is replaced by the latest frame on the
 * same link, because removing earlier actions changes the counters in later messages.
 */
export function* replaying<W extends ReplayedWorld>(
  world: W,
  clocks: RunOptions['clocks'],
  actions: readonly TimedAction[],
  guess: boolean,
): Replaying<W> {
  for (const [id, { ppm, offsetUs }] of Object.entries(clocks)) {
    const node = world.nodes.get(id);
    if (node !== undefined) Object.assign(node, { ppm, offsetUs });
  }

  world.boot();
  yield;
  const happened: TimedAction[] = [];
  const skipped: string[] = [];
  for (const each of actions) {
    if (world.violation() !== null) break;
    if (each.at > world.now) world.advance(each.at);
    const action = guess ? guessed(world.network, each.action) : each.action;
    if (world.tryPerform(action)) {
      happened.push(action === each.action ? each : { at: each.at, action });
      yield;
    } else {
      skipped.push(each.action.id);
    }
  }

  return { world, violation: world.violation(), happened, skipped };
}

function guessed(network: Network, action: SimAction): SimAction {
  if (!('frame' in action) || network.get(action.frame) !== undefined) return action;
  const [from = '', to = ''] = action.frame.slice(0, action.frame.lastIndexOf(':')).split('>');
  const frame = network.lastOn(from, to);
  return frame === undefined ? action : named({ ...action, frame: frame.id });
}

/** Runs a replay to completion synchronously. */
export function atOnce<W>(steps: Replaying<W>): ReplayedIn<W> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value as ReplayedIn<W>;
  }
}

/** Runs a replay to completion, awaiting `settle` after each action. */
export async function oneByOne<W>(steps: Replaying<W>, settle: () => Promise<void>): Promise<ReplayedIn<W>> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value as ReplayedIn<W>;
    await settle();
  }
}
