/** Draws a verdict. */
import { type HistoryEvent, type Model, type Operation, operationsOf, type Verdict } from '@dsys/check';
import { layOut, type Placed, pictureOf, type Section, timeLineShape, verdictSentence } from '@dsys/drawing';
import { count, plural } from '../../shared/table.ts';
import { witnessText } from './witness.ts';

/** Maximum number of operations in a drawing. More would be unreadable. */
const MAX_DRAWN = 300;
const WIDTH = 1_200;

/** Builds the page section for one history. */
export function sectionOf(
  name: string,
  history: readonly HistoryEvent[],
  verdict: Verdict,
  model: Model<unknown>,
): Section {
  const all = operationsOf(history);
  const shown = operationsToDraw(all, verdict);
  const sentence = verdictSentence(verdict, { history, model });
  const title = { ok: 'linearizable', illegal: 'not linearizable', unknown: 'undecided' }[verdict.verdict];
  const picture = shown.length === 0 ? null : draw(shown, verdict, model);

  return {
    title: `${name}: ${title}`,
    tone: ({ ok: 'holds', illegal: 'broken', unknown: 'plain' } as const)[verdict.verdict],
    sentences: [sentence, extent(all, shown, verdict)],
    picture,
    alt: `Operations of ${name} on a time line`,
    hint: 'Point at an operation, or use Tab and the arrow keys, to read what it was.',
    text: verdict.verdict === 'illegal' ? witnessText(verdict.witness, { history, model }) : null,
  };
}

/** Chooses the operations to draw: all of them, or only the contradiction when there are too many. */
function operationsToDraw(all: readonly Operation[], verdict: Verdict): readonly Operation[] {
  if (all.length <= MAX_DRAWN) return all;
  if (verdict.verdict !== 'illegal') return [];
  const { key, operations } = verdict.witness;
  const own = all.filter((each) => each.key === key);
  if (own.length <= MAX_DRAWN) return own;
  return operations.length <= MAX_DRAWN ? operations : [];
}

function extent(all: readonly Operation[], shown: readonly Operation[], verdict: Verdict): string {
  const keys = new Set(all.map(({ key }) => key)).size;
  const size = `${plural(all.length, 'operation')} on ${plural(keys, 'key')}, ${plural(verdict.steps, 'step')} of search.`;
  if (shown.length === all.length) return size;
  if (shown.length === 0) return `${size} More than ${count(MAX_DRAWN)} operations are not drawn.`;
  return `${size} The drawing has ${count(shown.length)} of them, with the contradiction; times are in order, not to scale.`;
}

/**
 * Draws the operations. Timestamps are replaced by their ranks. A process that continues after an operation with no
 * response gets another lane.
 */
function draw(operations: readonly Operation[], verdict: Verdict, model: Model<unknown>) {
  const times = [...new Set(operations.flatMap(({ start, end }) => [start, end]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const at = new Map(times.map((time, i) => [time, i + 1]));
  const lanes: string[] = [];
  const laneOf = new Map<string | number, number>();
  const placed = operations.map((operation): Placed => {
    const { process, id, start, end } = operation;
    let lane = laneOf.get(process);
    if (lane === undefined) {
      lane = lanes.push(laneName(process)) - 1;
      laneOf.set(process, lane);
    }
    if (!Number.isFinite(end)) laneOf.delete(process);
    return { operation, id: String(id), lane, from: at.get(start)!, to: at.get(end) ?? null };
  });

  const timeLine = pictureOf({ placed, lanes, horizon: times.length + 3, verdict, model });
  return timeLineShape(timeLine, layOut(timeLine, WIDTH, 24));
}

function laneName(process: string | number): string {
  const name = typeof process === 'number' ? `process ${process}` : process;
  return name.length > 11 ? `${name.slice(0, 10)}…` : name;
}
