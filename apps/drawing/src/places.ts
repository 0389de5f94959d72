/** Names the place of an event or operation in the file that its history came from. */
import type { HistoryEvent, Operation } from '@dsys/check';

/** An event that has a line if it was read from a file. */
export interface LocatedEvent extends HistoryEvent {
  readonly line?: number;
}

/** Returns `line 7`, or `line 1, event 3` if that line has several events, or null if the event has no line. */
export function placeOfEvent(history: readonly LocatedEvent[], index: number): string | null {
  const line = history[index]?.line;
  if (line === undefined) return null;

  let first = index;
  while (history[first - 1]?.line === line) first--;
  const isAlone = first === index && history[index + 1]?.line !== line;
  return isAlone ? `line ${line}` : `line ${line}, event ${index - first + 1}`;
}

/** Returns the index of the event with an operation's value: the invocation if it has an argument, or else the response. */
const valueEventOf = ({ input, start, end }: Operation): number =>
  (input ?? null) === null && Number.isFinite(end) ? end : start;

/** Returns text such as ` (line 7)` to follow an operation's name, or '' if its events have no lines. */
export function placeOfOperation(history: readonly LocatedEvent[], operation: Operation): string {
  const place = placeOfEvent(history, valueEventOf(operation));
  return place === null ? '' : ` (${place})`;
}
