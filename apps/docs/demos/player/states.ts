/** The states of the cores in a scene, for its sentences and goals. */
import type { ProtocolTypes } from '@dsys/core';
import { named, type SimNode } from '@dsys/sim';
import type { Act } from './acts.ts';
import type { Stage } from './scene.ts';

type StateIn<V extends ProtocolTypes, S> = (node: SimNode<V>) => S;

/** The states of all nodes that are up, by node. */
export const statesBy = <V extends ProtocolTypes, S>({ world }: Stage<V>, stateIn: StateIn<V, S>): Map<string, S> =>
  new Map([...world.nodes].flatMap(([id, node]) => (node.isUp ? [[id, stateIn(node)] as const] : [])));

/** The stages from the start of the run up to this one. A goal needs them for facts that a crash hides or erases. */
export function stagesUpTo<V extends ProtocolTypes>(stage: Stage<V>): Stage<V>[] {
  const stages = [stage];
  for (let { last } = stage; last !== undefined; last = last.before.last) stages.push(last.before);
  return stages.reverse();
}

/** A node before and after an event. */
export interface Step<V extends ProtocolTypes, S> {
  readonly was: S;
  readonly is: S;
  /** The message that it got in the event, and its sender; both null for none. */
  readonly got: V['message'] | null;
  readonly from: string | null;
}

/** The steps of all nodes that are up both before and after. `act` is null for a span of events. */
export function stepsBy<V extends ProtocolTypes, S>(
  before: Stage<V>,
  after: Stage<V>,
  stateIn: StateIn<V, S>,
  act: Act | null = null,
): Step<V, S>[] {
  const frame = act?.type === 'deliver' || act?.type === 'repeat' ? before.world.network.get(act.frame) : undefined;
  const known = statesBy(before, stateIn);
  return [...statesBy(after, stateIn)].flatMap(([id, is]) => {
    const was = known.get(id);
    const got = frame?.to === id ? before.variant.system.protocol.decodeMessage(frame.bytes) : null;
    return was === undefined ? [] : [{ was, is, got, from: got === null ? null : frame!.from }];
  });
}

/** The node itself if it is up. Otherwise the node as it would recover from its disk, or null if it cannot restart. */
export function recovered<V extends ProtocolTypes>(stage: Stage<V>, id: string): SimNode<V> | null {
  const { world, beforeViolation = world } = stage;
  if (world.nodes.get(id)!.isUp) return world.nodes.get(id)!;
  const fork = beforeViolation.fork();
  fork.tryPerform(named({ type: 'restart', node: id }));
  return fork.nodes.get(id)!.isUp ? fork.nodes.get(id)! : null;
}
