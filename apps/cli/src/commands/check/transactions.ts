/** `dsys check --model list-append`. */
import { checkTransactions, type HistoryEvent, type TransactionOptions } from '@dsys/check';
import { anomalySection, anomalyText, type Section } from '@dsys/drawing';
import type { Context } from '../../shared/context.ts';
import { showText } from '../../shared/key.ts';
import { count, plural } from '../../shared/table.ts';
import type { Report } from './report.ts';

/** Checks a history against an isolation level. */
export function reportIsolation(
  context: Context,
  name: string,
  history: readonly HistoryEvent[],
  options: TransactionOptions,
): Report {
  const result = checkTransactions(history, options);
  const { verdict, counts, anomalies, warnings } = result;
  const level = result.level.replace('-', ' ');
  const title = { ok: level, illegal: `not ${level}`, unknown: 'undecided' }[verdict];
  const size = `${plural(counts.ok, 'transaction')} committed, ${count(counts.fail)} failed, ${count(counts.info)} unknown`;
  const notes: string[] = [];

  if (verdict === 'unknown' && counts.ok > 0) {
    notes.push('Too many appends were never read. Read every key at the end, or raise --steps.');
  }

  if (counts.ok === 0) notes.push('Warning: no transaction committed, so this history proves nothing.');
  if (warnings.length > 0) {
    notes.push(
      'Warning: writes were lost, or the last reads were stale. Only --level strict-serializable forbids this.',
    );
  }

  const found = [...anomalies, ...warnings];
  const summary: Section = {
    title: `${name}: ${title}`,
    tone: ({ ok: 'holds', illegal: 'broken', unknown: 'plain' } as const)[verdict],
    sentences: [`${size}.`, ...notes],
    picture: null,
    alt: '',
    hint: '',
    text: null,
  };

  const indented = (lines: readonly string[]): string => lines.map((line) => `  ${showText(line, 1_000)}\n`).join('');
  return {
    verdict,
    headline: `${showText(name, 200)}: ${context.bold(verdict === 'illegal' ? title.toUpperCase() : title)}, ${size}\n`,
    explain: () => ({
      text: [notes, ...found.map(anomalyText)].map(indented).join('\n'),
      json: result,
      sections: () => [summary, ...found.map(anomalySection)],
    }),
  };
}
