/** Generates a program that finds and verifies this run's equivocation proofs. */
import type { Statement } from '@dsys/pbft';
import type { State } from './state.ts';
import { clusterOf } from './system.ts';

const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Votes alone: a VIEW-CHANGE would fill the page. */
function lineOf(statement: Statement): string {
  const { type, replica, signature } = statement;
  const { view, sequence, digest } = statement as Extract<Statement, { type: 'commit' }>;
  return `  { type: '${type}', view: ${view}, sequence: ${sequence}, replica: ${replica},\n    digest: '${digest}',\n    signature: bytes('${hex(signature)}') },`;
}

/** A program with the signatures of this run. */
export function codeFor({ accusations }: State): string {
  const statements = accusations.flatMap(({ statements }) => statements).filter(({ type }) => type !== 'viewChange');
  return [
    "import { checkCluster, verifyEquivocation, findEquivocations } from '@dsys/pbft';",
    "import { verifyClaim } from '@dsys/pbft/keys';",
    '',
    'const cluster = checkCluster({',
    `  name: '${clusterOf.name}',`,
    '  replicas: [',
    ...clusterOf.replicas.map(({ id, publicKey }) => `    { id: '${id}', publicKey: '${publicKey}' },`),
    '  ],',
    `  batchRequests: ${clusterOf.batchRequests},`,
    '});',
    'const bytes = (hex) => Uint8Array.from(hex.match(/../g), (byte) => parseInt(byte, 16));',
    '',
    statements.length === 0
      ? '// No replica has equivocated yet. `node.statements()` returns a replica’s signed statements.'
      : '// Signed in this run:',
    `const statements = [${statements.length === 0 ? '' : '\n'}${statements.map(lineOf).join('\n')}${statements.length === 0 ? '' : '\n'}];`,
    'for (const proof of findEquivocations(cluster, statements, verifyClaim))',
    '  console.log(proof.replica, verifyEquivocation(cluster, proof, verifyClaim));',
  ].join('\n');
}
