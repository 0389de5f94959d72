/**
 * Refuses text in a node list that has two plausible meanings, because the wrong one would give another ring. Each hint
 * names an unambiguous spelling for both meanings.
 */
import { showText } from '../../shared/key.ts';
import type { Table } from './columns.ts';
import type { Fail, Row } from './lines.ts';

const TITLE_WORDS =
  /^(?:addr|address|backend|dns|endpoint|fqdn|host|id|instance|ip|ipv[46]|list|machine|member|name|node|server|target|upstream|ur[il])(?:e?s)?$/i;

/** The traits of IDs that a title tends to lack: a digit, the punctuation of an address, and no capital letter. */
const ID_TRAITS = [/\d/, /[.:]/, /^\P{Lu}*$/u];

/** Throws if the first line of a list is a usual column title, or lacks a trait that all other IDs have. */
export function checkNotTitle(where: string, first: string, others: readonly string[], fail: Fail): void {
  if (others.length === 0) return;
  const isTitleWord = first.split(/[-_]|(?<=[a-z])(?=[A-Z])/).every((word) => TITLE_WORDS.test(word));
  const standsOut = ID_TRAITS.some((trait) => !trait.test(first) && others.every((id) => trait.test(id)));
  if (!isTitleWord && !standsOut) return;
  throw fail(
    `${where}: "${showText(first)}" may be a title or a node`,
    `Put # before a title, or write a node as ${showText(first)}=1.`,
  );
}

/** HAProxy's largest weight. Smaller numbers are usual as weights, and rare as ports except for HTTP's. */
const MAX_USUAL_WEIGHT = 256;
const HTTP_PORT = 80;
const MAX_PORT = 65_535;

/** Throws if the second cell of a row without a header may be the port of the first. */
export function checkNotPort(where: string, [id = '', weight = '']: readonly string[], fail: Fail): void {
  const port = /^\d+$/.test(weight) ? Number(weight) : 0;
  const isLikelyPort = port === HTTP_PORT || (port > MAX_USUAL_WEIGHT && port <= MAX_PORT);
  if (!isLikelyPort || /^(?:[^:]*|\[.*\]):\d+$/.test(id)) return;
  throw fail(
    `${where}: ${weight} may be the weight of "${showText(id)}", or its port`,
    'Add a header line that names the columns, such as host,port or id,weight, with the separator of the rows.',
  );
}

const THOUSANDS = /^[1-9]\d{0,2}\.\d{3}$/;

/** Whether a row may come from a spreadsheet in a locale with a decimal comma, where a dot separates thousands. */
const mayBeLocalized = ({ hasDecimalComma, spacedText, hasExplicitWeight }: Row): boolean =>
  !hasExplicitWeight && (hasDecimalComma === true || spacedText?.includes('\t') === true);

/** Throws for a weight such as `1.024`, unless another weight, such as `0.5`, shows that the dot is the decimal mark. */
export function checkNotThousands({ rows, head }: Table, fail: Fail): void {
  const weights = rows
    .filter(mayBeLocalized)
    .map(({ where, cells }) => ({ where, text: cells[head.indexOf('weight')] ?? '' }));
  const ambiguous = weights.find(({ text }) => THOUSANDS.test(text));
  if (ambiguous === undefined) return;

  const hasDecimalPoint = weights.some(({ text }) => /^\d*\.\d+$/.test(text) && !THOUSANDS.test(text));
  const hasDecimalComma = weights.some(({ text }) => /^\d+,\d+$/.test(text));
  if (hasDecimalPoint && !hasDecimalComma) return;

  const { where, text } = ambiguous;
  throw fail(
    `${where}: the dot in the weight ${text} may be a decimal point, or separate thousands`,
    `Write ${text}0 for the smaller number, or ${text.replace('.', '')} for the larger.`,
  );
}

/** `web[01:08]`, `web[1-8]`, `web{1..8}`, `web*`, `10.0.0.1-8` and `10.0.0.0/29`, but no IPv6 address in brackets. */
const RANGE = /\[\w+[:-]\w+(?::\d+)?\]|\{\w+\.\.\w+(?:\.\.\d+)?\}|\*|^\d+(?:\.\d+){3}[-/]\d/;

/** Throws if an ID looks like a pattern for several hosts. */
export function checkNotRange(where: string, id: string, fail: Fail): void {
  if (!RANGE.test(id)) return;
  throw fail(
    `${where}: "${showText(id)}" may be one node, or a range of nodes`,
    `List each node of a range, or write a single node as JSON: [${JSON.stringify(id)}].`,
  );
}
