/** A program that performs the same requests on an in-memory cluster. */
import { COORDINATOR, KEY, NODE_OPTIONS, NODES } from './cluster.ts';
import { CLIENTS, ITEMS, type State } from './state.ts';

export function codeFor({ topic, actions }: State): string {
  const items = [...ITEMS];
  const lines = actions.map((action) => {
    if ('node' in action) return `await cluster.${action.type}('${action.node}');`;
    const client = action.client.toLowerCase();
    return action.type === 'read' ? `await read(${client});` : `await add(${client}, '${items.shift()}');`;
  });
  return [
    "import { testCluster } from '@dsys/quorum/service-testing';",
    '',
    'const cluster = await testCluster({',
    `  members: [${NODES.map((id) => `'${id}'`).join(', ')}],`,
    `  nodeOptions: { antiEntropyIntervalMs: ${NODE_OPTIONS.antiEntropyIntervalMs} },`,
    '});',
    `const db = cluster.member('${COORDINATOR}');`,
    `const key = '${KEY}';`,
    '// Each client keeps the values and the context of its last read.',
    ...CLIENTS.map((client) => `const ${client.toLowerCase()} = await db.getSiblings(key);`),
    '',
    'async function read(client) {',
    '  try {',
    '    Object.assign(client, await db.getSiblings(key));',
    '    console.log(client.values);',
    '  } catch (error) {',
    '    console.log(error.name);',
    '  }',
    '}',
    'async function add({ values, context }, item) {',
    '  const cart = [...new Set([...values.flat(), item])];',
    `  await db.put(key, cart, { context${topic === 'handoff' ? ', sloppyQuorum: true' : ''} }).catch((error) => console.log(error.name));`,
    '}',
    '',
    ...lines,
    'await cluster.close();',
  ].join('\n');
}
