import type { Round } from '../demos/replicas/rounds.ts';

/** One line of text per round of messages. */
export const linesOf = (rounds: readonly Round<unknown>[]): string[] =>
  rounds.map(({ flights }) =>
    flights.map(({ from, to, label, isLost }) => `${from}>${to} ${label}${isLost ? ' lost' : ''}`).join(', '),
  );
