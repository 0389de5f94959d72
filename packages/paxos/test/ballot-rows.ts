/** Rows for the tables of invalid messages. Each changes one field of a ballot. */
import type { Change } from '@dsys/scenario-kit';
import type { Ballot } from '../src/index.ts';

/** A ballot in which every field can be lowered. */
export const PROMISED: Ballot = { round: 5, incarnation: 2, boot: 2, id: 'n2' };

/** Returns a row per field in which a ballot can be lower than `PROMISED`. `change` puts it into the message. */
export const lowerBallots = (change = (ballot: Ballot): Change => ({ ballot })): Record<string, Change> => ({
  'a ballot with a lower round': change({ round: 4, incarnation: 3, boot: 3, id: 'n3' }),
  'a ballot with a lower incarnation': change({ round: 5, incarnation: 1, boot: 3, id: 'n3' }),
  'a ballot with a lower boot': change({ round: 5, incarnation: 2, boot: 1, id: 'n3' }),
  'a ballot with a lower node ID': change({ ...PROMISED, id: 'n1' }),
});

/** Returns a row per way in which a response can name another ballot. The valid ballot's round must be at least 2. */
export function otherBallots<Message>(
  ballotOf = (message: Message): Ballot => (message as { ballot: Ballot }).ballot,
): Record<string, (message: Message) => Change> {
  const row = (fields: (ballot: Ballot) => Partial<Ballot>) => (message: Message) => ({
    ballot: { ...ballotOf(message), ...fields(ballotOf(message)) },
  });
  return {
    'a ballot with a lower round': row(({ round }) => ({ round: round - 1 })),
    'a ballot with a higher round': row(({ round }) => ({ round: round + 1 })),
    'a ballot of another incarnation': row(({ incarnation }) => ({ incarnation: incarnation + 1 })),
    'a ballot of another boot': row(({ boot }) => ({ boot: boot + 1 })),
    'a ballot of another node': row(() => ({ id: 'n0' })),
  };
}
