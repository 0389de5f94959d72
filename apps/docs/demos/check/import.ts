/** Histories from elsewhere: lines of JSON, as `dsys check` and Jepsen write them. */
import { type HistoryEvent, linearizable, type Operation, operationsOf, parseHistory } from '@dsys/check';
import { counted, number } from '../kit/format.js';
import { KINDS, type Kind, knowsAll } from './models.js';
import {
  checkDrawn,
  type Drawn,
  MAX_CLIENTS,
  MAX_OPERATIONS,
  type Packed,
  packed,
  readPacked,
  readValue,
  unpacked,
} from './operation.js';

/** The history that was read from a text. */
export interface ImportedHistory {
  readonly kind: string;
  readonly operations: readonly Packed[];
  /** A sentence on what is missing; '' when all of it is drawn. */
  readonly note: string;
}

export const MAX_BYTES = 16 * 2 ** 20;
const STEPS = 3_000_000;

/**
 * Reads a history. A history too long to be drawn is judged, and of a contradiction those operations are drawn that make it
 * up. Throws `RangeError` and `HistoryError` with sentences for the reader.
 */
export function importHistory(text: string, preferred: Kind): ImportedHistory {
  if (text.length > MAX_BYTES) throw new RangeError('More than 16 MB: let the command `dsys check` read it.');
  const events = parseHistory(text);
  const operations = operationsOf(events);
  if (operations.length === 0) throw new RangeError('There is no operation in it.');
  const kind = [preferred, ...KINDS].find((each) => knowsAll(each, operations));
  if (kind === undefined) {
    const names = [...new Set(operations.map(({ f }) => f))].slice(0, 6).join(', ');
    throw new RangeError(`No model supports all of these operations: ${names}.`);
  }
  if (operations.length <= MAX_OPERATIONS) return { kind: kind.id, operations: place(operations), note: '' };
  return excerpt(events, operations, kind);
}

function excerpt(events: readonly HistoryEvent[], operations: readonly Operation[], kind: Kind): ImportedHistory {
  const verdict = linearizable(events, kind.model, { steps: STEPS });
  const size = counted(operations.length, 'operation');
  if (verdict.verdict !== 'illegal') {
    const summary = verdict.verdict === 'ok' ? 'linearizable' : `undecided after ${number(STEPS)} steps`;
    throw new RangeError(`${size}: ${summary}. The drawing limit is ${MAX_OPERATIONS}, so nothing is drawn.`);
  }
  const { witness } = verdict;
  if (witness.operations.length > MAX_OPERATIONS)
    throw new RangeError(
      `${size}: not linearizable. The contradiction takes ${witness.operations.length}, too many to draw.`,
    );
  const note = `${size}: not linearizable. The picture shows the ${witness.operations.length} that contradict each other.`;
  return { kind: kind.id, operations: place(witness.operations), note };
}

/** Times become small numbers in the same order, processes lanes. */
function place(operations: readonly Operation[]): Packed[] {
  const times = [...new Set(operations.flatMap(({ start, end }) => [start, end]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const stretch = times.length <= 30 ? 2 : 1;
  const at = new Map(times.map((time, i) => [time, 1 + i * stretch]));
  const lanes = new Map<string | number, number>();
  let next = 0;
  const placed = operations.map((each): Packed => {
    const { process, f, key, input, output, start, end } = each;
    const lane = lanes.get(process) ?? next++;
    lanes.set(process, lane);
    if (lane >= MAX_CLIENTS) throw new RangeError(`The limit is ${MAX_CLIENTS} clients.`);
    const isOpen = !Number.isFinite(end);
    // A client that continues without a response moves to another lane.
    if (isOpen) lanes.delete(process);
    const from = at.get(start)!;
    const drawn: Omit<Drawn, 'id'> = {
      client: lane,
      f,
      key: key === '' ? null : key,
      input: readValue(input),
      output: isOpen ? null : readValue(output),
      answer: isOpen ? 'info' : 'ok',
      start: from,
      end: isOpen ? from + 4 : at.get(end)!,
    };
    return readPacked(packed(drawn));
  });
  checkDrawn(placed.map((each, id) => unpacked(id, each)));
  return placed;
}
