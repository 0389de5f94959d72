import type { Driver, Log } from '@dsys/core/driver';
import { checkAddresses } from '../addresses.js';
import type { Configuration } from '../configuration.js';
import type { RaftCore } from '../core.js';
import type { RaftTypes } from '../types.js';

/** Says in the log when members can't reach one another at their addresses: at the start, and when members change. */
export function watchAddresses(driver: Driver<RaftTypes>, log: Log | undefined): void {
  if (log === undefined) return;
  let known: string | null = null;
  const look = ({ voters, learners }: Configuration): void => {
    const trouble = checkAddresses([...voters, ...learners]);
    const isNews = trouble !== null && trouble !== known;
    known = trouble;
    if (isNews)
      log('warn', 'some members can not be reached from other machines', {
        node: driver.id,
        protocol: 'raft',
        trouble,
      });
  };
  driver.on('event', (event) => {
    if (event.type === 'configuration' && event.what !== 'committed') look(event.configuration);
  });
  // An error that the log throws must not fail the start of the node.
  queueMicrotask(() => look((driver.core as RaftCore).state.configuration));
}
