/** Draws a verdict. */
import { type HistoryEvent, type Model, type Operation, operationsOf, type Verdict } from '@dsys/check';
import {
  type Checked,
  counterexampleOf,
  layOut,
  legendOf,
  type Placed,
  pictureOf,
  type Section,
  type TimeLine,
  timeLineShape,
  verdictSentence,
} from '@dsys/drawing';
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
  const checked = { history, model };
  const all = operationsOf(history);
  const shown = operationsToDraw(all, verdict, checked);
  const sentence = verdictSentence(verdict, checked);
  const title = { ok: 'linearizable', illegal: 'not linearizable', unknown: 'undecided' }[verdict.verdict];
  const timeLine = shown.length === 0 ? null : timeLineOf(shown, verdict, checked);
  const legend = timeLine && legendOf(timeLine);

  return {
    title: `${name}: ${title}`,
    tone: ({ ok: 'holds', illegal: 'broken', unknown: 'plain' } as const)[verdict.verdict],
    sentences: [sentence, extent(all, shown, verdict), ...(legend === null ? [] : [legend])],
    picture: timeLine && timeLineShape(timeLine, layOut(timeLine, WIDTH, 24)),
    alt: `Operations of ${name} on a time line`,
    hint: 'Point at an operation, or use Tab and the arrow keys, to read what it was.',
    text: verdict.verdict === 'illegal' ? witnessText(verdict.witness, checked) : null,
  };
}

/** Chooses the operations to draw: all of them, or only the contradiction when there are too many. */
function operationsToDraw(all: readonly Operation[], verdict: Verdict, checked: Checked): readonly Operation[] {
  if (all.length <= MAX_DRAWN) return all;
  if (verdict.verdict !== 'illegal') return [];
  const own = all.filter(({ key }) => key === verdict.witness.key);
  if (own.length <= MAX_DRAWN) return own;
  const counterexample = counterexampleOf(verdict.witness, checked);
  return counterexample.length <= MAX_DRAWN ? counterexample : [];
}

function extent(all: readonly Operation[], shown: readonly Operation[], verdict: Verdict): string {
  const keys = new Set(all.map(({ key }) => key)).size;
  const size = `${plural(all.length, 'operation')} on ${plural(keys, 'key')}, ${plural(verdict.steps, 'step')} of search.`;
  if (shown.length === all.length) return size;
  if (shown.length === 0) return `${size} More than ${count(MAX_DRAWN)} operations are not drawn.`;
  return `${size} The drawing has ${count(shown.length)} of them, with the contradiction; times are in order, not to scale.`;
}

/**
 * Places the operations. Timestamps are replaced by their ranks. A process that continues after an operation with no
 * response gets another lane.
 */
function timeLineOf(operations: readonly Operation[], verdict: Verdict, checked: Checked): TimeLine {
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

  return pictureOf({ ...checked, placed, lanes, horizon: times.length + 3, verdict });
}

function laneName(process: string | number): string {
  const name = typeof process === 'number' ? `process ${process}` : process;
  return name.length > 11 ? `${name.slice(0, 10)}…` : name;
}
