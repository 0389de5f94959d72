/** Restart options for a node that is down. */
import type { ProtocolTypes } from '@dsys/core';
import { named, type SimAction } from '@dsys/sim';
import type { Scene, Stage } from './scene.ts';

/** One restart option. */
export interface Restart {
  /** The value passed to the system's `software` and `options`, or undefined for the default. */
  readonly as?: string;
  /** The display label, such as `the next release`. */
  readonly what: string;
}

type Restarting = SimAction & { readonly type: 'restart' };

/** The plain restart action, or one action per restart option. */
export function restartsOf<V extends ProtocolTypes>(
  scene: Scene<V>,
  stage: Stage<V>,
  restart: Restarting,
): SimAction[] {
  const { node } = restart;
  const restarts = scene.restarts?.(stage, node) ?? null;
  return restarts?.map(({ as }) => named({ type: 'restart', node, ...(as === undefined ? {} : { as }) })) ?? [restart];
}

/** A suffix such as ` as the next release`, or empty if there is no choice. */
export function restartedAs<V extends ProtocolTypes>(
  scene: Scene<V>,
  stage: Stage<V>,
  { node, as }: Restarting,
): string {
  const found = scene.restarts?.(stage, node)?.find((restart) => restart.as === as);
  return found === undefined ? '' : ` as ${found.what}`;
}
