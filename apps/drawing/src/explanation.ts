/**
 * Explains a verdict in words. A witness omits the operations that its contradiction does not need, so a sentence about
 * what was or was not written must consult the whole history.
 */
import {
  type HistoryEvent,
  type Model,
  type Operation,
  operationsOf,
  same,
  type Verdict,
  type Witness,
} from '@dsys/check';
import { callText, listed, statesOf, stateText, valueText } from './labels.ts';
import { type LocatedEvent, placeOfOperation } from './places.ts';

/** A history with the model that it was checked against. If its events have lines, the sentences name them. */
export interface Checked {
  readonly history: readonly LocatedEvent[];
  readonly model: Model<unknown>;
  /** Names a process. */
  readonly nameOf?: (process: string | number) => string;
}

/** Maximum number of operations that a sentence names in one list. */
const MAX_NAMED = 10;

/** Explains a verdict. */
export function verdictSentence(verdict: Verdict, checked: Checked): string {
  switch (verdict.verdict) {
    case 'ok':
      if (checked.history.length === 0) return 'The history has no operations.';
      if (!checked.history.some(({ type }) => type === 'ok')) {
        return 'No operation is known to have succeeded, so there is no result to explain.';
      }
      return 'One order of the operations explains all results, and each takes effect between its call and its response.';
    case 'unknown':
      return 'The search reached its step limit before it had tried every order.';
    case 'illegal':
      return unwrittenValueSentence(verdict.witness, checked) ?? contradictionSentence(verdict.witness, checked);
  }
}

function contradictionSentence({ prefix, refused, key, operations }: Witness, checked: Checked): string {
  if (refused.length === 0) return `No order of these ${operations.length} operations explains all their results.`;

  const { history, model } = checked;
  const blamed = listed([...refused.slice(0, MAX_NAMED).map((each) => described(each, checked)), ...unnamed(refused)]);
  const isOne = refused.length === 1;
  const results = `${isOne ? 'result' : 'results'} of ${blamed}`;

  // With an empty prefix, the witness starts in the initial state, which the object may have left long before.
  const mayHaveChanged = (each: Operation): boolean =>
    each.key === key &&
    model.isRead?.(each) !== true &&
    refused.some(({ id, end }) => each.id !== id && each.start < end);
  if (prefix.length === 0 && operationsOf(history).some(mayHaveChanged)) {
    return `No order of the operations${key === '' ? '' : ` on ${key}`} explains the ${results}.`;
  }

  const held = statesOf(model, prefix).at(-1) ?? stateText(model, model.init);
  const object = key === '' ? 'the state' : `the state of ${key}`;
  const named = prefix.slice(-MAX_NAMED).map((each) => quoted(each) + placeOfOperation(history, each));
  const when = prefix.length === 0 ? 'Initially' : `After ${listed([...unnamed(prefix), ...named])}`;
  return (
    `${when}, ${object} is ${held}. The ${results} ${isOne ? 'contradicts' : 'contradict'} that state. ` +
    'No other order that the operations’ times allow explains all results.'
  );
}

/** Explains a witness in which an operation returned a value that nobody had written, or else returns null. */
export function unwrittenValueSentence({ key, refused }: Witness, checked: Checked): string | null {
  const { history, model } = checked;
  const readers = refused.filter((each) => returnsWrittenValue(each, model));
  if (readers.length === 0) return null;

  const operations = operationsOf(history.map(withUnknownOutcome)).filter((each) => each.key === key);
  // An append makes a value out of several arguments.
  if (operations.some(({ f }) => f === 'append')) return null;

  const failed = failedInvocations(history);
  for (const reader of readers) {
    const writes = operations.filter((each) => same(writtenBy(each), reader.output));
    const possible = writes.filter(({ start, f, output }) => !failed.has(start) && !(f === 'cas' && output === false));
    if (possible.some(({ start }) => start < reader.end)) continue;

    const value = `${valueText(reader.output)}${key === '' ? '' : ` to ${key}`}`;
    const read = described(reader, checked);
    if (possible[0] !== undefined) {
      return `${read} ended before any successful operation wrote ${value}. ${described(possible[0], checked)} began only later.`;
    }

    const attempt = writes.findLast(({ start }) => start < reader.end) ?? writes[0];
    if (attempt === undefined) return `No operation wrote ${value}, but ${read} returned it.`;
    return `No successful operation wrote ${value}, but ${read} returned it. ${described(attempt, checked)} failed.`;
  }
  return null;
}

/** Whether some operation must have written the result of this one. */
function returnsWrittenValue(operation: Operation, model: Model<unknown>): boolean {
  if (operation.f === 'dequeue') return operation.output !== null;
  return model.seen !== undefined && model.isRead?.(operation) === true && !same(operation.output, model.init);
}

/** The value that an operation of a register or a queue stores if it succeeds. */
function writtenBy({ f, input }: Operation): unknown {
  if (f === 'delete') return null;
  if (f === 'cas') return Array.isArray(input) ? (input[1] ?? null) : undefined;
  return /^(write|put|enqueue)$/.test(f) ? (input ?? null) : undefined;
}

/** Keeps a failed operation in the result of `operationsOf`. */
const withUnknownOutcome = (event: HistoryEvent): HistoryEvent =>
  event.type === 'fail' ? { ...event, type: 'info' } : event;

/** Returns the indexes of the invocations that ended with `fail`. */
function failedInvocations(history: readonly HistoryEvent[]): Set<number> {
  const pending = new Map<string | number, number>();
  const failed = new Set<number>();
  for (const [index, { process, type }] of history.entries()) {
    if (type === 'invoke') pending.set(process, index);
    if (type === 'fail') failed.add(pending.get(process)!);
  }
  return failed;
}

const quoted = (operation: Operation): string => `“${callText({ ...operation, key: '' })}”`;

function described(operation: Operation, { history, nameOf = (process) => `process ${process}` }: Checked): string {
  return `${quoted(operation)} of ${nameOf(operation.process)}${placeOfOperation(history, operation)}`;
}

/** Returns the list item that counts the remaining operations, if there are any. */
function unnamed({ length }: readonly Operation[]): string[] {
  const count = length - MAX_NAMED;
  return count > 0 ? [`${count.toLocaleString('en-US')} other operation${count === 1 ? '' : 's'}`] : [];
}
