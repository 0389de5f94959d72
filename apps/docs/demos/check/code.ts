/** The history as a test that one can paste. */

import type { State } from './demo.ts';
import { kindOf } from './models.ts';
import { eventsOf } from './operation.ts';
import { checkBoard } from './results.ts';

/** Generates a test that asserts the page's verdicts for this history. */
export function testOf(state: State): string {
  const { exported } = kindOf(state.kind);
  const { verdict } = checkBoard(state).linear;
  const lines = eventsOf(state.drawn).events.map(({ process, type, f, key, value }) => {
    const fields = [`process: ${process}`, `type: '${type}'`, `f: '${f}'`];
    if (key !== undefined) fields.push(`key: ${JSON.stringify(key)}`);
    if (value !== null && value !== undefined) fields.push(`value: ${JSON.stringify(value)}`);
    else if (type === 'ok' && /^(read|get|dequeue)$/.test(f)) fields.push('value: null');
    return `  { ${fields.join(', ')} },`;
  });
  const title = {
    ok: 'the history is linearizable',
    illegal: 'the history is not linearizable',
    unknown: 'unknown',
  }[verdict];
  return `import { type HistoryEvent, linearizable, ${exported} } from '@dsys/check';
import { expect, test } from 'vitest';

const history: HistoryEvent[] = [
${lines.join('\n')}
];

test('${title}', () => {
  expect(linearizable(history, ${exported}).verdict).toBe('${verdict}');
});
`;
}
