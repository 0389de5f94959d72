/** Draws a transaction anomaly as a column of transactions, which fits a phone. The last edge of a cycle returns to the top. */
import type { Anomaly, Dependency, ListOperation, Transaction } from '@dsys/check';
import { shortened, valueText } from './labels.ts';
import type { Section } from './page.ts';
import { type Shape, shape } from './shape.ts';

const WIDTH = 330;
const MARGIN = 14;
const BOX_LEFT = 40;
const ARROW_X = BOX_LEFT + 22;
const LINE_HEIGHT = 19;
const EDGE_HEIGHT = 50;
const MAX_CHARACTERS = 34;
const MAX_OPERATIONS = 8;
const MAX_ELEMENTS = 4;

const KIND_NAMES = { ww: 'write-write', wr: 'write-read', rw: 'read-write', realtime: 'real-time order' } as const;
const OUTCOMES = { ok: '', fail: ', failed', info: ', unknown outcome' } as const;

/** Builds the page section for an anomaly. */
export function anomalySection(anomaly: Anomaly): Section {
  const names = anomaly.transactions.map(({ id }) => `T${id}`);
  const summary =
    anomaly.cycle.length > 0 ? `Dependency cycle: ${[...names, names[0]].join(' → ')}` : `Example: ${names.join(', ')}`;
  return {
    title: headingOf(anomaly),
    tone: 'broken',
    sentences: [summary, ...anomaly.explanation],
    picture: anomalyShape(anomaly),
    alt: summary,
    hint: 'Point at the drawing, or use Tab and the arrow keys, for details.',
    text: anomalyText(anomaly).join('\n'),
  };
}

/** Formats an anomaly as lines of text: a heading, the transactions and the explanation. */
export function anomalyText(anomaly: Anomaly): string[] {
  const body = [...anomaly.transactions.map(transactionText), ...anomaly.explanation];
  return [headingOf(anomaly), ...body.map((line) => `  ${line}`)];
}

/** Draws an anomaly's transactions, and its cycle if it has one. */
function anomalyShape({ transactions, cycle }: Anomaly): Shape {
  const parts: Shape[] = [];
  let y = MARGIN;
  for (const [i, transaction] of transactions.entries()) {
    const edge = cycle[i];
    const lines = linesOf(transaction, edge === undefined ? [] : [edge.key, cycle.at(i - 1)!.key]);
    const height = lines.length * LINE_HEIGHT + 12;
    const left = edge === undefined ? MARGIN : BOX_LEFT;
    parts.push(
      shape('g', { tabindex: -1, 'data-say': transactionText(transaction) }, [
        shape('rect', { x: left, y, width: WIDTH - left - MARGIN, height, rx: 6 }),
        ...lines.map(({ text, style }, row) =>
          shape('text', { class: style, x: left + 10, y: y + (row + 1) * LINE_HEIGHT }, [
            shortened(text, MAX_CHARACTERS),
          ]),
        ),
      ]),
    );

    y += height;
    if (edge !== undefined) parts.push(edgeShape(edge, y, i === cycle.length - 1));
    y += edge === undefined ? MARGIN : EDGE_HEIGHT;
  }
  return shape('svg', { class: 'anomaly', width: WIDTH, height: y, viewBox: `0 0 ${WIDTH} ${y}` }, parts);
}

/** The lines of a transaction's box. A long transaction shows only its operations on the keys of its two edges. */
function linesOf(transaction: Transaction, keys: readonly Dependency['key'][]): { text: string; style: string }[] {
  const { operations } = transaction;
  const isEvidence = ([, key]: ListOperation): boolean => keys.includes(key);
  const isFiltered = operations.length > MAX_OPERATIONS && keys.length > 0;
  const shown = (isFiltered ? operations.filter(isEvidence) : operations).slice(0, MAX_OPERATIONS);
  const lines = shown.map((operation) => ({
    text: operationText(operation, transaction),
    style: `operation ${isEvidence(operation) ? 'evidence' : 'unrelated'}`,
  }));

  if (shown.length < operations.length) {
    lines.push({ text: `and ${operations.length - shown.length} more`, style: 'unrelated' });
  }
  return [{ text: nameOf(transaction), style: 'name' }, ...lines];
}

function edgeShape({ kind, key, explanation }: Dependency, top: number, isLast: boolean): Shape {
  const returnY = MARGIN + 16;
  const route = isLast ? `v${EDGE_HEIGHT - MARGIN}H${MARGIN}V${returnY}H${BOX_LEFT - 8}` : `v${EDGE_HEIGHT - 8}`;
  const head = isLast ? `M${BOX_LEFT} ${returnY}l-10 -5v10z` : `M${ARROW_X} ${top + EDGE_HEIGHT}l-5 -10h10z`;
  const text = key === null ? KIND_NAMES[kind] : `${KIND_NAMES[kind]} on key ${valueText(key)}`;
  return shape('g', { class: `dependency ${kind}`, tabindex: -1, 'data-say': explanation }, [
    shape('path', { class: 'shaft', d: `M${ARROW_X} ${top}${route}` }),
    shape('path', { class: 'arrowhead', d: head }),
    shape('text', { x: ARROW_X + 12, y: top + EDGE_HEIGHT / 2 + 2 }, [shortened(text, MAX_CHARACTERS)]),
  ]);
}

const headingOf = ({ name, title, count }: Anomaly): string =>
  `${name}: ${title}${count > 1 ? ` (${count.toLocaleString('en-US')} times)` : ''}`;

const nameOf = ({ id, process, outcome }: Transaction): string =>
  `T${id} (process ${valueText(process)}${OUTCOMES[outcome]})`;

const transactionText = (transaction: Transaction): string =>
  `${nameOf(transaction)}: ${transaction.operations.map((each) => operationText(each, transaction)).join('; ')}`;

function operationText([f, key, value]: ListOperation, { outcome }: Transaction): string {
  if (f === 'append') return `append ${valueText(value)} to ${valueText(key)}`;
  if (outcome !== 'ok') return `read ${valueText(key)}`;
  const list = value ?? [];
  const shown = list.slice(-MAX_ELEMENTS).map(valueText).join(', ');
  return `read ${valueText(key)} → [${list.length > MAX_ELEMENTS ? '…, ' : ''}${shown}]`;
}
