/** A program that computes the same cascade. */
import { ADDRESSES, KEY_COUNT, NAMES, type State } from './state.ts';

export function codeFor({ pointsPerNode, capacity, failures }: State): string {
  const crashed = failures.filter(({ cause }) => cause === 'crash').map(({ slot }) => `'${NAMES[slot]}'`);
  return [
    "import { Ring } from '@dsys/hashring';",
    '',
    'const nodes = [',
    ...NAMES.map((name, slot) => `  { name: '${name}', id: '${ADDRESSES[slot]}' },`),
    '];',
    `const keys = Array.from({ length: ${KEY_COUNT} }, (_, i) => \`key:\${i}\`);`,
    `const crashed = [${crashed.join(', ')}];`,
    'let up = nodes.filter(({ name }) => !crashed.includes(name));',
    '',
    'while (up.length > 0) {',
    `  const ring = Ring.of(up, { pointsPerNode: ${pointsPerNode} });`,
    '  const loads = new Map();',
    '  for (const node of ring.ownerMany(keys)) loads.set(node, (loads.get(node) ?? 0) + 1);',
    '  const [node, load] = [...loads].sort((a, b) => b[1] - a[1])[0];',
    `  if (load <= ${capacity}) break;`,
    "  console.log(node.name, 'fails at', load);",
    '  up = up.filter(({ id }) => id !== node.id);',
    '}',
    "console.log(up.length, 'nodes are up');",
  ].join('\n');
}
