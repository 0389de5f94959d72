/** Replay of recorded actions, shared by synchronous cores and async services. */
import type { Violation } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Skew } from '../faults/skew.ts';
import type { TimedAction } from '../simulation-result.ts';
import { named, type SimAction } from '../world/action.ts';
import type { Network } from '../world/network.ts';
import { EffectsDigest, type FinalNode } from './effects.ts';
import type { ReplayMismatch } from './mismatch.ts';
import type { RunOptions } from './run.ts';

/** The parts of a `World` or `ServiceWorld` that a replay needs. */
interface ReplayedWorld {
  readonly nodes: ReadonlyMap<NodeId, Skew & FinalNode>;
  readonly network: Network;
  readonly now: number;
  effects: EffectsDigest | null;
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
  /** IDs of the actions that were not enabled when their turn came. */
  readonly skipped: readonly string[];
  /**
   * How the replay differs from the recording, or null if no difference was found. It names the first action that no
   * longer applies. A replay with a mismatch is a valid run of the current code, but says nothing about the recorded one.
   */
  readonly mismatch: ReplayMismatch | null;
  /**
   * Whether the replay had exactly the recorded effects. It is false after a mismatch, and for a run without an
   * `effectsDigest`, in which the nodes may behave differently although every action applies.
   */
  readonly isVerified: boolean;
}

/** A replay that has not been compared with its recording. */
export interface Performed<W> extends Omit<ReplayedIn<W>, 'mismatch' | 'isVerified'> {
  readonly firstSkipped: { readonly index: number; readonly action: string } | null;
  readonly effectsDigest: string;
}

/** A replay that yields after each action. */
export type Replaying<W> = Generator<undefined, Performed<W>, undefined>;

interface ReplayingOptions {
  /**
   * Whether a missing frame is replaced by the latest frame on the same link, because removing earlier actions changes
   * the counters in later messages.
   */
  readonly guess?: boolean;
  /** Performs the actions in place of the world. */
  readonly performer?: Pick<ReplayedWorld, 'tryPerform'>;
  /** Called for each action that is not enabled. */
  onSkipped?(): void;
}

/** Boots a new `world` and performs the actions. */
export function* replaying<W extends ReplayedWorld>(
  world: W,
  clocks: RunOptions['clocks'],
  actions: readonly TimedAction[],
  { guess = false, performer = world, onSkipped }: ReplayingOptions,
): Replaying<W> {
  for (const [id, { ppm, offsetUs }] of Object.entries(clocks)) {
    const node = world.nodes.get(id);
    if (node !== undefined) Object.assign(node, { ppm, offsetUs });
  }

  const effects = new EffectsDigest();
  world.effects = effects;
  world.boot();
  yield;

  const happened: TimedAction[] = [];
  const skipped: string[] = [];
  let firstSkipped: Performed<W>['firstSkipped'] = null;
  for (const [index, each] of actions.entries()) {
    if (world.violation() !== null) break;
    if (each.at > world.now) world.advance(each.at);
    const action = guess ? guessed(world.network, each.action) : each.action;
    if (performer.tryPerform(action)) {
      happened.push(action === each.action ? each : { at: each.at, action });
      yield;
    } else {
      skipped.push(each.action.id);
      firstSkipped ??= { index, action: each.action.id };
      onSkipped?.();
    }
  }

  const effectsDigest = effects.text(world.nodes.values());
  return { world, violation: world.violation(), happened, skipped, firstSkipped, effectsDigest };
}

function guessed(network: Network, action: SimAction): SimAction {
  if (!('frame' in action) || network.get(action.frame) !== undefined) return action;
  const [from = '', to = ''] = action.frame.slice(0, action.frame.lastIndexOf(':')).split('>');
  const frame = network.lastOn(from, to);
  return frame === undefined ? action : named({ ...action, frame: frame.id });
}

/** Runs a replay to completion synchronously. */
export function atOnce<W>(steps: Replaying<W>): Performed<W> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value as Performed<W>;
  }
}

/** Runs a replay to completion, awaiting `settle` after each action. */
export async function oneByOne<W>(steps: Replaying<W>, settle: () => Promise<void>): Promise<Performed<W>> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value as Performed<W>;
    await settle();
  }
}
