/** How a single-decree or CASPaxos node on a replacement disk reports that it does not vote. */
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { CasRegister, PaxosNode } from '../src/driver/index.ts';
import { operatorHandler } from '../src/operator/index.ts';

const PAXOS = [PaxosNode, { name: 'c', acceptors: ['n1'] }] as const;
const CAS = [CasRegister, { cluster: 'c', members: [{ id: 'n1' }] }] as const;

async function startReplaced([Node, options]: typeof PAXOS | typeof CAS) {
  const parts = { id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() };
  const node = await Node.bootstrap({ ...parts, ...options, incarnation: 2 });
  onTestFinished(() => node.close());
  return node;
}

test.each([
  ['PaxosNode', PAXOS],
  ['CasRegister', CAS],
])('a %s emits votingDisabled, and its admin API shows that it is no voter', async (_, kind) => {
  const node = await startReplaced(kind);
  const event = await new Promise((resolve) => node.on('votingDisabled', resolve));
  expect(event).toEqual({ type: 'votingDisabled', reason: 'replaced' });

  const response = await operatorHandler(node, { insecure: true })(new Request('http://localhost/status'));
  expect(await response.json()).toMatchObject({ isVoter: false });
});

test('a CasRegister refuses a listener for the core’s name of that event, which it would never call', async () => {
  const node = await startReplaced(CAS);
  expect(() => node.on('abstains', () => undefined)).toThrow('votingDisabled');
});
