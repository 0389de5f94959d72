/** As what a node that is down can be started again, where there is a choice. */
import type { Vocabulary } from '@dsys/core';
import { named, type SimAction } from '@dsys/sim';
import type { Scene, Stage } from './scene.js';

/** One thing that it can be. */
export interface Restart {
  /** The value passed to the system's `software` and `options`, or undefined for the default. */
  readonly as?: string;
  /** The same for a reader: `the next release`. */
  readonly what: string;
}

type Restarting = SimAction & { readonly type: 'restart' };

/** The restart itself, or one for each thing that the node can be. */
export function restartsOf<V extends Vocabulary>(scene: Scene<V>, stage: Stage<V>, restart: Restarting): SimAction[] {
  const { node } = restart;
  const restarts = scene.restarts?.(stage, node) ?? null;
  return restarts?.map(({ as }) => named({ type: 'restart', node, ...(as === undefined ? {} : { as }) })) ?? [restart];
}

/** ` as the next release`; nothing where there is no choice. */
export function restartedAs<V extends Vocabulary>(scene: Scene<V>, stage: Stage<V>, { node, as }: Restarting): string {
  const found = scene.restarts?.(stage, node)?.find((restart) => restart.as === as);
  return found === undefined ? '' : ` as ${found.what}`;
}
