/** Automatic events: disk and state machine operations complete, and messages arrive in send order. */
import type { ProtocolTypes } from '@dsys/core';
import type { Stage } from './scene.ts';

/** The name of the next disk or state machine operation to complete, or null if none is pending. */
export const nextLocalWork = <V extends ProtocolTypes>({ world }: Stage<V>): string | null =>
  world.enabled().find(({ type }) => type === 'flushed' || type === 'applied' || type === 'snapshot')?.id ?? null;

/** The name of the next automatic event, or null when idle. Delayed messages are skipped. */
export function nextAutomaticEvent<V extends ProtocolTypes>(stage: Stage<V>): string | null {
  const { world, held } = stage;
  const work = nextLocalWork(stage);
  if (work !== null) return work;
  const arriving = world.enabled().flatMap((each) => {
    const frame = each.type === 'deliver' && !held.has(each.frame) ? world.network.get(each.frame) : undefined;
    return frame === undefined ? [] : [{ id: each.id, number: frame.number }];
  });
  return arriving.sort((a, b) => a.number - b.number)[0]?.id ?? null;
}
