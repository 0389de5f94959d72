/** The program that measures the same. */
import { ORDER, PAIRS, type State } from './state.ts';

const STORES: Readonly<Record<string, string>> = {
  linearizable: "quorumStore({ rule: 'linearizable' })",
  raft: 'raftStore()',
};

export function codeFor({ delayMs, afterMs, points }: State): string {
  const stores = ORDER.filter((setting) => setting in points).map((setting) => {
    const [r, w] = setting.split('-');
    return `  ${STORES[setting] ?? `quorumStore({ r: ${r}, w: ${w} })`},`;
  });
  return [
    "import { classify, runStoreScenario } from '@dsys/theorems';",
    '// One register in each store, 20 lines: examples/testing/classify/stores.ts',
    "import { quorumStore, raftStore } from './stores.ts';",
    '',
    "const nodes = ['n1', 'n2', 'n3'];",
    "const steps = [{ write: 'n1' }];",
    `for (let i = 0; i < ${PAIRS}; i++) {`,
    '  const reader = nodes[(i + 1 + (Math.floor(i / 3) % 2)) % 3];',
    `  steps.push({ write: nodes[i % 3] }, { waitMs: ${afterMs} }, { read: reader }, { waitMs: ${10 * delayMs} });`,
    '}',
    'const stores = [',
    ...stores,
    '];',
    'for (const store of stores) {',
    `  const { requests } = runStoreScenario(store, steps, { delayMs: ${delayMs}, seed: 1 });`,
    "  const old = requests.filter(({ f, value }, i) => f === 'read' && value !== requests[i - 1].value);",
    `  console.log(classify(store).pacelc, old.length, 'of ${PAIRS} reads are stale');`,
    '}',
  ].join('\n');
}
