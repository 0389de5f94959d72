/** The lines that do with the packages what the demo just did. */
import type { State } from './state.ts';
import { OPENING } from './system.ts';

/** Steps to a line. */
const WIDTH = 5;

/** A program that delivers the same messages to the same cores. */
export function codeFor({ steps }: State): string {
  const all = [...OPENING, ...steps].map((step) => `'${step}',`);
  const lines = Array.from({ length: Math.ceil(all.length / WIDTH) }, (_, i) =>
    all.slice(i * WIDTH, (i + 1) * WIDTH).join(' '),
  );
  return [
    "import { paxos } from '@dsys/paxos';",
    "import { coreSystem, coresOf } from '@dsys/theorems';",
    '',
    "const protocol = paxos({ name: 'drink', proposers: ['A', 'B'], acceptors: ['x', 'y'] });",
    'const system = coreSystem(protocol, {',
    "  nodes: { A: 'tea', B: 'coffee', x: null, y: null },",
    '  options: () => ({ retryMs: { min: 1, max: 1 } }),',
    '  timeouts: Infinity,',
    '  // Proposers also query for a decision, but none exists yet.',
    '  complete({ network }) {',
    '    for (const { id, bytes } of network.inOrder())',
    "      if (protocol.decodeMessage(bytes).type === 'learn') network.drop(id);",
    '  },',
    '});',
    '',
    'let [world] = system.initial();',
    'for (const step of [',
    ...lines.map((line) => `  ${line}`),
    '])',
    '  world = [...system.next(world)].find(({ action }) => action.startsWith(step)).state;',
    'for (const { state } of coresOf(world)) console.log(state.id, state.attempt?.ballot, state.saved);',
  ].join('\n');
}
