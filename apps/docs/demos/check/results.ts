/** The verdicts on what is drawn, by `@dsys/check`. */

import {
  type HistoryEvent,
  linearizable,
  type Operation,
  operationsOf,
  type SequentialVerdict,
  type SessionViolation,
  sequentiallyConsistent,
  sessionGuarantees,
  type Verdict,
} from '@dsys/check';
import {
  type Bar,
  callText,
  type LocatedEvent,
  listed,
  pictureOf,
  placeOfOperation,
  type TimeLine,
} from '@dsys/drawing';
import { plural } from '../kit/format.ts';
import { type Kind, kindOf } from './models.ts';
import { type Drawn, eventsOf } from './operation.ts';

/** The drawing, and the history that it belongs to. */
export interface Board {
  readonly kind: string;
  readonly drawn: readonly Drawn[];
}

export interface Verdicts {
  readonly history: readonly LocatedEvent[];
  readonly linear: Verdict;
  /** Null if the history is linearizable, which implies sequential consistency. */
  readonly sequential: SequentialVerdict | null;
  /** The violations of the session guarantees, or a sentence on why they cannot be judged. */
  readonly breaches: readonly SessionViolation[] | string;
}

export interface CheckResult extends Verdicts {
  /** With the bar that each is. */
  readonly operations: readonly { readonly operation: Operation; readonly drawn: Drawn }[];
}

/** Enough for any hand-drawn history. */
const LINEAR_STEPS = 400_000;
const SEQUENTIAL_STEPS = 100_000;
/** A step of the sequential search copies one entry per process, key and open operation. This limits their total. */
const SEQUENTIAL_ENTRIES = 1_000_000;

const NO_VERSIONS = 'Requires reads of increasing version numbers that are written sequentially.';
const UNWRITTEN_VERSION = 'A read returned a value that no operation had written, so it is neither newer nor older.';

const known = new WeakMap<readonly Drawn[], Map<string, CheckResult>>();

/** Judged once for each board. */
export function checkBoard({ kind, drawn }: Board): CheckResult {
  const results = known.get(drawn) ?? new Map<string, CheckResult>();
  known.set(drawn, results);
  const found = results.get(kind) ?? runChecks({ kind, drawn });
  results.set(kind, found);
  return found;
}

function runChecks(board: Board): CheckResult {
  const kind = kindOf(board.kind);
  const { events, ids } = eventsOf(board.drawn);
  const byId = new Map(board.drawn.map((each) => [each.id, each]));
  const linear = linearizable(events, kind.model, { steps: LINEAR_STEPS });
  return {
    history: events,
    linear,
    ...checkWeakerModels(events, kind, linear),
    operations: operationsOf(events).map((operation) => ({ operation, drawn: byId.get(ids[operation.start]!)! })),
  };
}

/** Checks sequential consistency and the session guarantees. Each model implies the next. */
export function checkWeakerModels(
  events: readonly HistoryEvent[],
  { model, hasVersions }: Kind,
  linear: Verdict,
): Pick<Verdicts, 'sequential' | 'breaches'> {
  if (linear.verdict === 'ok') return { sequential: null, breaches: hasVersions ? [] : NO_VERSIONS };

  const operations = operationsOf(events);
  const entries =
    new Set(operations.map(({ process }) => process)).size +
    new Set(operations.map(({ key }) => key)).size +
    operations.filter(({ end }) => !Number.isFinite(end)).length;
  const steps = Math.min(SEQUENTIAL_STEPS, Math.ceil(SEQUENTIAL_ENTRIES / entries));
  const sequential = sequentiallyConsistent(events, model, { steps });

  if (!hasVersions) return { sequential, breaches: NO_VERSIONS };
  if (sequential.verdict === 'ok') return { sequential, breaches: [] };
  if (!writesVersions(operations)) return { sequential, breaches: NO_VERSIONS };
  if (!readsWrittenVersions(operations)) return { sequential, breaches: UNWRITTEN_VERSION };
  return { sequential, breaches: sessionGuarantees(events, { version: versionOf }) };
}

const isRead = ({ f }: Operation): boolean => f === 'read' || f === 'get';

/** The initial null is older than every version, including 0. */
const versionOf = (operation: Operation): number =>
  Number((isRead(operation) ? operation.output : operation.input) ?? -1);

/** Whether each read returned null, or a version whose write had begun. Any other number is neither newer nor older. */
function readsWrittenVersions(operations: readonly Operation[]): boolean {
  const writes = operations.filter((each) => !isRead(each));
  const starts = new Map(writes.map(({ key, input, start }) => [JSON.stringify([key, input]), start]));
  return operations.filter(isRead).every(({ key, output = null, end }) => {
    return output === null || (starts.get(JSON.stringify([key, output])) ?? end) < end;
  });
}

/** Numbers are versions if each write of a key starts after the previous one has ended, and writes a larger number. */
function writesVersions(operations: readonly Operation[]): boolean {
  const latest = new Map<string, Operation>();
  return operations
    .filter((each) => !isRead(each))
    .every((write) => {
      const last = latest.get(write.key);
      latest.set(write.key, write);
      if (!/^(write|put)$/.test(write.f) || typeof write.input !== 'number' || write.input < 0) return false;
      return last === undefined || (last.end < write.start && Number(last.input) < write.input);
    });
}

/** Room to the right of what is last. */
const RIGHT_MARGIN = 4;
const MIN_TIME = 26;

/** The picture of a board. There is always a free lane to draw in. */
export function timeLineOf(board: Board, maxClients: number): TimeLine {
  const { history, linear, operations } = checkBoard(board);
  const last = Math.max(0, ...board.drawn.map(({ start, end, answer }) => (answer === 'info' ? start + 4 : end)));
  const clients = Math.min(maxClients, Math.max(2, ...board.drawn.map(({ client }) => client + 1)) + 1);
  const lanes = Array.from({ length: clients }, (_, i) => `client ${i + 1}`);
  const timeLine = pictureOf({
    placed: operations.map(({ operation, drawn }) => ({
      operation,
      id: String(drawn.id),
      lane: drawn.client,
      from: drawn.start,
      to: drawn.answer === 'info' ? null : drawn.end,
    })),
    lanes,
    horizon: Math.max(MIN_TIME, last + RIGHT_MARGIN),
    verdict: linear,
    history,
    model: kindOf(board.kind).model,
  });
  const failed = board.drawn
    .filter(({ answer }) => answer === 'fail')
    .map((each) => failedBar(each, lanes[each.client]!));
  const order = new Map(board.drawn.map(({ id }, i) => [String(id), i]));
  return { ...timeLine, bars: [...timeLine.bars, ...failed].sort((a, b) => order.get(a.id)! - order.get(b.id)!) };
}

function failedBar({ id, client, f, key, input, start, end }: Drawn, clientName: string): Bar {
  const label = callText({ f, key: key ?? '', input, output: undefined, end: Number.POSITIVE_INFINITY });
  const note = 'failed: did not happen';
  return {
    id: String(id),
    lane: client,
    label,
    start,
    end,
    tone: 'aside',
    point: null,
    note,
    title: `${label}, ${clientName}, from ${start} to ${end}, ${note}`,
  };
}

/** Names a process in a sentence. */
export type ProcessName = (process: string | number) => string;

export const clientName: ProcessName = (process) => `client ${process}`;

const quoted = (operation: Operation): string => `“${callText(operation)}”`;

/** One line of the table of verdicts. */
export interface Line {
  readonly id: string;
  readonly name: string;
  /** Null if the result cannot be determined. */
  readonly holds: boolean | null;
  readonly sentence: string;
}

/** All verdicts, the strongest first. */
export function lines({ history, linear, sequential, breaches }: Verdicts, nameOf: ProcessName = clientName): Line[] {
  const located = (operation: Operation): string => quoted(operation) + placeOfOperation(history, operation);
  const session = (guarantee: SessionViolation['guarantee'], name: string, fine: string): Line => {
    if (typeof breaches === 'string') return { id: guarantee, name, holds: null, sentence: breaches };
    const breach = breaches.find((each) => each.guarantee === guarantee);
    if (breach === undefined) return { id: guarantee, name, holds: true, sentence: fine };
    const { earlier, later } = breach;
    return {
      id: guarantee,
      name,
      holds: false,
      sentence: `${capital(nameOf(later.process))} read an older value: ${located(later)} came after its ${located(earlier)}.`,
    };
  };
  return [
    { id: 'linearizable', name: 'Linearizable', holds: holds(linear), sentence: linearLine(linear) },
    {
      id: 'sequential',
      name: 'Sequentially consistent',
      holds: sequential === null || holds(sequential),
      sentence: sequential === null ? 'Every linearizable history is.' : sequentialSentence(sequential),
    },
    session('read-your-writes', 'Read your writes', 'Every client read its own writes.'),
    session('monotonic-reads', 'Monotonic reads', 'Every client’s reads are monotonic.'),
  ];
}

function linearLine(verdict: Verdict): string {
  switch (verdict.verdict) {
    case 'ok':
      return 'Each operation has a linearization point: an instant at which it takes effect.';
    case 'illegal': {
      const { operations, isMinimal } = verdict.witness;
      const rest = isMinimal ? ', and each of them is needed for the contradiction' : '';
      return plural(
        operations.length,
        'One operation has an impossible result.',
        `${operations.length} operations contradict each other${rest}.`,
      );
    }
    case 'unknown':
      return 'Undecided: too many orders to try here.';
  }
}

const holds = ({ verdict }: Verdict | SequentialVerdict): boolean | null =>
  verdict === 'unknown' ? null : verdict === 'ok';

function sequentialSentence(verdict: SequentialVerdict): string {
  switch (verdict.verdict) {
    case 'ok': {
      const shown = verdict.order.slice(0, 7).map(quoted);
      const more = verdict.order.length - shown.length;
      return `This order preserves each client’s own order: ${listed(more > 0 ? [...shown, `${more} more`] : shown)}.`;
    }
    case 'illegal':
      return 'No order that preserves each client’s own order explains all responses.';
    case 'unknown':
      return 'Undecided: too many orders to try here.';
  }
}

const capital = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);
