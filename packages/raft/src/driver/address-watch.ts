import type { Driver, Log } from '@dsys/core/driver';
import type { RaftCore } from '../core.ts';
import { checkAddresses } from '../membership/addresses.ts';
import type { Configuration } from '../membership/configuration.ts';
import type { RaftTypes } from '../types.ts';

/**
 * Logs a warning if some members cannot reach others at their addresses. Checks at startup and on each membership
 * change.
 */
export function watchAddresses(driver: Driver<RaftTypes>, log: Log | undefined): void {
  if (log === undefined) return;

  let known: string | null = null;

  const check = ({ voters, learners }: Configuration): void => {
    const problem = checkAddresses([...voters, ...learners]);
    const isNew = problem !== null && problem !== known;
    known = problem;
    if (isNew) {
      log('warn', 'some members cannot be reached from other machines', {
        node: driver.id,
        protocol: 'raft',
        trouble: problem,
      });
    }
  };

  driver.on('event', (event) => {
    if (event.type === 'configuration' && event.what !== 'committed') check(event.configuration);
  });

  // Deferred, so that an exception from the logger cannot fail the node's start.
  queueMicrotask(() => check((driver.core as RaftCore).state.configuration));
}
