/**
 * Reads the reader's own history as `dsys check` does, and judges all of it. The limits of the board and of the picture
 * decide only what is drawn.
 */
import {
  HistoryError,
  LinearizabilitySearch,
  type Model,
  ModelError,
  type Operation,
  operationsOf,
  type Verdict,
} from '@dsys/check';
import {
  type Checked,
  counterexampleOf,
  type FileEvent,
  HistoryReader,
  pictureOf,
  placeOfEvent,
  type ReadHistory,
  type TimeLine,
} from '@dsys/drawing';
import { parseEDNString } from 'edn-data';
import { counted } from '../kit/format.ts';
import { canCheck, KINDS, type Kind, knowsAll } from './models.ts';
import { checkDrawn, MAX_CLIENTS, MAX_OPERATIONS, type Packed, readPacked, unpacked } from './operation.ts';
import { checkWeakerModels, type Verdicts } from './results.ts';

export interface JudgedHistory {
  readonly type: 'judged';
  readonly kind: Kind;
  readonly verdicts: Verdicts;
  /** The whole history or its counterexample, or null if neither fits. */
  readonly timeLine: TimeLine | null;
  /** Sentences on what was judged, and what is drawn. */
  readonly note: string;
  /** The operations as bars, or null if the board cannot hold them unchanged. */
  readonly editable: readonly Packed[] | null;
}

export interface RefusedHistory {
  readonly type: 'refused';
  readonly reason: string;
}

export type ImportedHistory = JudgedHistory | RefusedHistory;

/** Yields the number of search steps so far, so that the page can respond meanwhile. */
type Checking<T> = Generator<number, T>;

export const MAX_BYTES = 16 * 2 ** 20;
export const TOO_LARGE: RefusedHistory = { type: 'refused', reason: 'It has more than 16 MiB. Run dsys check on it.' };
export const MAX_STEPS = 3_000_000;
const EXPLAIN_STEPS = 100_000;
const STEPS_PER_YIELD = 5_000;
const MAX_PICTURED_PROCESSES = 30;

/**
 * @param preferred - The model to use if it supports all operations.
 * @param options - With `isChosen`, no other model is tried.
 */
export function* importHistory(
  text: string,
  preferred: Kind,
  { isChosen = false }: { isChosen?: boolean } = {},
): Checking<ImportedHistory> {
  if (text.length > MAX_BYTES) return TOO_LARGE;

  try {
    const history = read(text);
    return yield* withLines(history.listed, judge(history, preferred, isChosen));
  } catch (error) {
    return { type: 'refused', reason: (error as Error).message };
  }
}

function read(text: string): ReadHistory {
  const reader = new HistoryReader({
    parseEdn: parseEDNString,
    remedyWithoutPairs: 'remove "value" from the invocations of its reads',
  });
  for (const [i, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() !== '') reader.add(line, i + 1);
  }
  return reader.end();
}

/** Runs a check. In its errors, replaces the indexes of events and operations with places that the reader can find. */
function* withLines<T>(events: readonly FileEvent[], check: Checking<T>): Checking<T> {
  try {
    return yield* check;
  } catch (error) {
    if (error instanceof ModelError) {
      throw new RangeError(`${placeOfEvent(events, error.operation.start)}: ${(error.cause as Error).message}`);
    }
    if (error instanceof HistoryError) {
      throw new RangeError(
        error.message.replace(
          /(?<=^| at )event (\d+)/g,
          (text, at: string) => placeOfEvent(events, Number(at)) ?? text,
        ),
      );
    }
    throw error;
  }
}

/** Returns the model to check with. Throws a `RangeError` that names an operation which it lacks. */
function kindFor({ listed }: ReadHistory, operations: readonly Operation[], preferred: Kind, isChosen: boolean): Kind {
  const canCheckAll = (kind: Kind): boolean => operations.every(({ f }) => canCheck(kind, f));
  const candidates = [preferred, ...KINDS];
  const fitting = candidates.find((kind) => knowsAll(kind, operations)) ?? candidates.find(canCheckAll);
  if (fitting !== undefined && !isChosen) return fitting;
  if (canCheckAll(preferred)) return preferred;

  // If no model fits, blame the operation at which the last one fails.
  const firstUnknown = (kind: Kind): number => operations.findIndex(({ f }) => !canCheck(kind, f));
  const { f, start } = operations[Math.max(...(fitting === undefined ? KINDS : [preferred]).map(firstUnknown))]!;
  const place = placeOfEvent(listed, start);
  if (fitting !== undefined) {
    throw new RangeError(
      `${place}: the model “${preferred.title}” has no operation “${f}”. Choose the model “${fitting.title}”.`,
    );
  }

  const offered = KINDS.map(({ title, forms }) => `${title} (${forms.map((form) => form.f).join(', ')})`);
  throw new RangeError(
    `${place}: no model of this page has “${f}” and all earlier operations. Use those of one model: ${offered.join(', ')}.`,
  );
}

function* judge(history: ReadHistory, preferred: Kind, isChosen: boolean): Checking<JudgedHistory> {
  const operations = operationsOf(history.listed);
  if (operations.length === 0) throw new RangeError('It has no operation of a client that may have taken effect.');

  const kind = kindFor(history, operations, preferred, isChosen);
  const linear = yield* linearizableInBothOrders(history, kind);
  const isAsWritten = history.nemesisEvents === 0 && !history.isIndependent && history.byTime === undefined;
  const hasFailed = history.listed.some(({ type }) => type === 'fail');
  const editable = isAsWritten && !hasFailed && knowsAll(kind, operations) ? onBoard(operations) : null;

  const checked = { history: history.listed, model: kind.model };
  const counterexample = linear.verdict === 'illegal' ? counterexampleOf(linear.witness, checked) : undefined;
  const pictured = [operations, counterexample].find((each) => each !== undefined && fitsPicture(each));
  const notes = [
    `Your history has ${counted(operations.length, 'operation')}, and was checked with the model “${kind.title}”.`,
    history.nemesisEvents > 0 &&
      `${counted(history.nemesisEvents, 'nemesis event was', 'nemesis events were')} ignored.`,
    hasFailed && 'Failed operations are left out.',
    history.isIndependent && 'Values were read as the [key value] pairs of jepsen.independent.',
    pictured === undefined && 'It is too large to draw.',
    pictured !== undefined && pictured !== operations && 'The picture shows only the counterexample.',
  ];
  return {
    type: 'judged',
    kind,
    verdicts: { history: history.listed, linear, ...checkWeakerModels(history.listed, kind, linear) },
    timeLine: pictured === undefined ? null : timeLineOf(pictured, linear, checked),
    note: notes.filter(Boolean).join(' '),
    editable,
  };
}

/** If the times are out of order, a history passes only if it does so in the order of its times too. */
function* linearizableInBothOrders({ listed, byTime }: ReadHistory, { model }: Kind): Checking<Verdict> {
  const verdict = yield* decide(listed, model);
  if (byTime === undefined || verdict.verdict !== 'ok') return verdict;

  const other = yield* withLines(byTime, decide(byTime, model));
  if (other.verdict === 'illegal') {
    throw new RangeError(
      'It is linearizable in the order of its lines, but not in the order of its times. Sort the events by time, or remove the times.',
    );
  }
  return other.verdict === 'ok' ? verdict : other;
}

function* decide(history: readonly FileEvent[], model: Model<unknown>): Checking<Verdict> {
  const search = new LinearizabilitySearch(history, model, { explainSteps: EXPLAIN_STEPS });
  while (search.steps < MAX_STEPS) {
    const verdict = search.run(STEPS_PER_YIELD);
    if (verdict !== null) return verdict;
    yield search.steps;
  }
  return { verdict: 'unknown', steps: search.steps, undecided: search.undecided };
}

const processesOf = (operations: readonly Operation[]): Operation['process'][] =>
  [...new Set(operations.map(({ process }) => process))].sort((a, b) =>
    String(a).localeCompare(String(b), 'en', { numeric: true }),
  );

const fitsPicture = (operations: readonly Operation[]): boolean =>
  operations.length <= MAX_OPERATIONS && processesOf(operations).length <= MAX_PICTURED_PROCESSES;

/** Maps the event indexes of these operations to small times in the same order. They leave room for the initial state. */
function timesOf(operations: readonly Operation[]): Map<number, number> {
  const indexes = operations
    .flatMap(({ start, end }) => [start, end])
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const stretch = indexes.length <= 30 ? 2 : 1;
  return new Map(indexes.map((index, i) => [index, 2 + i * stretch]));
}

/** Returns the operations as bars, or null if the board would have to change a process, a key or a value. */
function onBoard(operations: readonly Operation[]): Packed[] | null {
  const hasLane = ({ process }: Operation): boolean =>
    typeof process === 'number' && Number.isInteger(process) && process >= 1 && process <= MAX_CLIENTS;
  if (operations.length > MAX_OPERATIONS || !operations.every(hasLane)) return null;

  const times = timesOf(operations);
  try {
    const bars = operations.map(({ process, f, key, input, output, start, end }) => {
      const from = times.get(start)!;
      const answer = times.has(end) ? 'ok' : 'info';
      return readPacked([Number(process) - 1, f, key || null, input, output, answer, from, times.get(end) ?? from + 4]);
    });
    checkDrawn(bars.map((bar, id) => unpacked(id, bar)));
    return bars;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Gives each process a lane. An operation without a response stays open, so its process continues in another. */
function timeLineOf(operations: readonly Operation[], verdict: Verdict, checked: Checked): TimeLine {
  const times = timesOf(operations);
  const lanes: string[] = [];
  const placed = processesOf(operations).flatMap((process) =>
    operations
      .filter((each) => each.process === process)
      .map((operation, i, own) => {
        if (i === 0 || !times.has(own[i - 1]!.end)) lanes.push(`process ${process}`);
        const [from, to] = [times.get(operation.start)!, times.get(operation.end) ?? null];
        return { operation, id: String(operation.id), lane: lanes.length - 1, from, to };
      }),
  );
  return pictureOf({ ...checked, placed, lanes, horizon: Math.max(...times.values()) + 4, verdict });
}
