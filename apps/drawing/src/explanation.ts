/**
 * Explains a verdict in words. A witness omits the operations that its contradiction does not need, so a sentence about
 * a state, or about what was or was not written, must consult the whole history.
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
import { type Checked, deadEndOf, MAX_NAMED } from './dead-end.ts';
import { callText, listed, stateText, valueText } from './labels.ts';
import { placeOfOperation } from './places.ts';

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
      return (
        'The search reached its step limit before it had tried every order. To shorten it, record fewer operations that overlap' +
        (checked.model.seen === undefined ? '.' : ', or write each value only once.')
      );
    case 'illegal':
      return unwrittenValueSentence(verdict.witness, checked) ?? contradictionSentence(verdict.witness, checked);
  }
}

function contradictionSentence(witness: Witness, checked: Checked): string {
  const { prefix, refused, key, operations } = witness;
  if (refused.length === 0) return `No order of these ${operations.length} operations explains all their results.`;

  const { history, model } = checked;
  const named = refused.slice(0, MAX_NAMED).map((each) => described(each, checked));
  const blamed = listed([...named, ...others(refused.length - named.length)]);
  const [results, contradict] = refused.length === 1 ? ['result', 'contradicts'] : ['results', 'contradict'];
  const ending = (last: readonly Operation[], total: number): string =>
    listed([...others(total - last.length), ...last.map((each) => quoted(each) + placeOfOperation(history, each))]);

  const deadEnd = deadEndOf(witness, checked);
  if (deadEnd === null) {
    const where = key === '' ? '' : ` on ${key}`;
    const together = prefix.length === 0 ? '' : ` together with ${ending(prefix.slice(-MAX_NAMED), prefix.length)}`;
    return `No order of the operations${where} explains the ${results} of ${blamed}${together}.`;
  }

  const when = deadEnd.order.length === 0 ? 'Initially' : `After ${ending(deadEnd.named, deadEnd.order.length)}`;
  const object = key === '' ? 'the state' : `the state of ${key}`;
  return (
    `${when}, ${object} is ${stateText(model, deadEnd.state)}. The ${results} of ${blamed} ${contradict} that state. ` +
    'No other order that the operations’ times allow explains all results.'
  );
}

/** Explains a witness in which an operation returned a value that nobody had written, or else returns null. */
function unwrittenValueSentence({ key, refused }: Witness, checked: Checked): string | null {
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
function others(count: number): string[] {
  return count > 0 ? [`${count.toLocaleString('en-US')} other operation${count === 1 ? '' : 's'}`] : [];
}
