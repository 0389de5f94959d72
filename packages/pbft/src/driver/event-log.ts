/** Log lines for the protocol events that an operator must know about. */
import type { Log } from '@dsys/core/driver';
import { lowWatermark, type PbftState } from '../state.ts';
import type { PbftEvent } from '../types.ts';

export const DIVERGENCE_REMEDY =
  'make the state machine deterministic and the same on all replicas, and restart them on their existing storage';

const isCatchingUp = (s: Readonly<PbftState>): boolean =>
  s.lastExecuted < lowWatermark(s) ||
  [...s.slots.values()].some(({ sequence, decided }) => decided !== null && sequence > s.lastExecuted);

/** Writes the log line for a replica's event, if it has one. */
export function logEvent(log: Log, state: Readonly<PbftState>, event: PbftEvent): void {
  const from = { node: state.id, protocol: 'pbft' };
  switch (event.type) {
    case 'suspicion':
      return log('warn', 'the primary has missed a deadline', { ...from, view: event.view });
    case 'requestsExpired': {
      const fields = { ...from, client: event.client, requests: event.requests };
      if (isCatchingUp(state)) return log('info', 'requests expired here while this replica was catching up', fields);
      return log(
        'warn',
        'requests expired because too few replicas vouched for them; if their calls have failed, check that the replicas are reachable and all authorize this client',
        fields,
      );
    }
    case 'stateDiverged':
      return log('error', `the snapshot differs from those of other replicas; ${DIVERGENCE_REMEDY}`, {
        ...from,
        sequence: event.sequence,
        replicas: event.replicas.join(', '),
      });
    case 'reconfigured':
      return log('info', 'the configuration has changed', {
        ...from,
        epoch: event.epoch,
        change: JSON.stringify(event.change),
      });
    default:
      return;
  }
}
