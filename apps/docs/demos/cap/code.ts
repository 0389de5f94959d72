/** The program that asks both stores for the same as the page did. */
import type { State } from './state.ts';

export function codeFor({ r, w, steps }: State): string {
  return [
    "import { runStoreScenario } from '@dsys/theorems';",
    '// One register in each store, 20 lines: examples/testing/classify/stores.ts',
    "import { quorumStore, raftStore } from './stores.ts';",
    '',
    `const steps = [${steps.length === 0 ? '' : '\n'}${steps.map((step) => `  ${lineOf(step)},\n`).join('')}];`,
    `for (const store of [quorumStore({ r: ${r}, w: ${w} }), raftStore()]) {`,
    '  const { requests, contradiction } = runStoreScenario(store, steps);',
    '  for (const { node, f, value, outcome } of requests) console.log(node, f, value, outcome);',
    "  console.log(contradiction === null ? 'linearizable' : 'a read was stale');",
    '}',
  ].join('\n');
}

const lineOf = (step: State['steps'][number]): string =>
  JSON.stringify(step)
    .replace(/"(\w+)":/g, ' $1: ')
    .replaceAll('"', "'")
    .replace(/}$/, ' }')
    .replace(/ {2,}/g, ' ');
