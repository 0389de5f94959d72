/** Automatic events: disk and state machine operations complete, and messages arrive in send order. */
import type { Vocabulary } from '@dsys/core';
import type { Stage } from './scene.js';

/** The name of the next automatic event, or null when idle. Delayed messages are skipped. */
export function nextByItself<V extends Vocabulary>({ world, held }: Stage<V>): string | null {
  const enabled = world.enabled();
  const work = enabled.find(({ type }) => type === 'flushed' || type === 'applied' || type === 'snapshot');
  if (work !== undefined) return work.id;
  const arriving = enabled.flatMap((each) => {
    const frame = each.type === 'deliver' && !held.has(each.frame) ? world.network.get(each.frame) : undefined;
    return frame === undefined ? [] : [{ id: each.id, number: frame.number }];
  });
  return arriving.sort((a, b) => a.number - b.number)[0]?.id ?? null;
}
