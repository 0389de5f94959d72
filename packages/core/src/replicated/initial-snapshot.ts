import type { StateMachine } from '../protocol/state-machine.ts';
import { ServiceMachine } from './service-machine.ts';

/**
 * Returns the snapshot of a service that has an application's state, but no cluster ID, members or sessions yet. A
 * cluster can start from it with data that was imported from another system.
 */
export function initialSnapshot(application: StateMachine): AsyncIterable<Uint8Array> {
  const ignore = (): undefined => undefined;
  const hooks = { onResult: ignore, onCommand: ignore, onCheck: ignore, onRegistry: ignore };
  return new ServiceMachine(application, hooks).snapshot();
}
