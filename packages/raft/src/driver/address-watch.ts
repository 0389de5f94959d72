import type { Driver, Log } from '@dsys/core/driver';
import { addressTrouble } from '../addresses.js';
import type { Configuration } from '../configuration.js';
import type { RaftCore } from '../core.js';
import type { RaftWords } from '../types.js';

/** Says in the log when members can't reach one another at their addresses: at the start, and when members change. */
export function watchAddresses(driver: Driver<RaftWords>, log: Log | undefined): void {
  if (log === undefined) return;
  let known: string | null = null;
  const look = ({ voters, learners }: Configuration): void => {
    const trouble = addressTrouble([...voters, ...learners]);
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
