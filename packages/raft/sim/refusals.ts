import type { Monitor } from '@dsys/sim';
import type { RaftTypes } from '../src/index.ts';
import { stateOf } from './variants.ts';

/**
 * A leader with free disk space must accept commands once nothing is uncommitted, or it would be busy forever (R22).
 */
export const busyForAReason: Monitor<RaftTypes, null> = {
  name: 'a busy leader has uncommitted entries',
  init: null,
  only: ['propose'],
  observe(_none, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'propose') return null;
    const { log, commitIndex, isDiskFull } = stateOf(event.core);
    if (isDiskFull || commitIndex < log.lastIndex) return null;
    for (const output of event.outputs)
      if (output.type === 'answer' && output.answer.outcome === 'busy')
        report.broken(`${event.node} is busy, though all up to ${commitIndex} is committed.`);
    return null;
  },
};
