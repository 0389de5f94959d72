/** Concurrent requests over HTTP between the clients and nodes of the latest release and current ones. */

import type { ClientRequest } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import { apis, type Version } from './apis.ts';
import { bytes, text } from './clusters-0.0.0-beta.ts';
import { listMachine } from './upgrade-protocols.ts';

const opened: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
});

const PATIENT = { timeoutMs: 60_000, attemptTimeoutMs: 60_000 };
const CALLERS = 20;
const concurrently = <T>(call: (index: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: CALLERS }, (_, index) => call(index)));
const alone = () => ({ cluster: 'c', id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() });

/** An `authorize` function that records whether a batch has arrived. */
function batchDetector() {
  const detector = {
    hasSeenBatch: false,
    authorize({ headers }: ClientRequest) {
      detector.hasSeenBatch ||= headers['content-type'] !== 'application/octet-stream';
      return true;
    },
  };
  return detector;
}

async function startStore(version: Version) {
  const node = await apis[version].QuorumNode.bootstrap({ ...alone(), nodes: [{ id: 'n1' }] });
  opened.push(node);
  return apis[version].clientAdapter(node);
}

const PAIRS: [client: Version, node: Version][] = [
  ['current', 'released'],
  ['released', 'current'],
];

test.each(PAIRS)('a %s store client writes each key once to a %s node', async (from, to) => {
  const detector = batchDetector();
  const listener = await apis[to].listenForClients({ node: await startStore(to), authorize: detector.authorize });
  const store = apis[from].openStore({ nodes: { n1: listener.url }, ...PATIENT });
  opened.push(listener, store);
  for (const round of ['a', 'b']) {
    const puts = await concurrently((i) => store.put(`${round}${i}`, bytes(`${i}`)));
    expect(puts).toEqual(Array(CALLERS).fill({ outcome: 'stored' }));
    // A repeated write would be a second sibling.
    const gets = await concurrently((i) => store.get(`${round}${i}`));
    expect(gets).toMatchObject(gets.map((_, i) => ({ values: [bytes(`${i}`)] })));
  }
  expect(detector.hasSeenBatch).toBe(true);
});

test.each(PAIRS)('a %s client has each command applied once by a %s Raft node', async (from, to) => {
  const items: string[] = [];
  const stateMachine = apis[to].withSessions(listMachine(items));
  const node = await apis[to].RaftNode.bootstrap({ ...alone(), members: [{ id: 'n1' }], stateMachine });
  const detector = batchDetector();
  const listener = await apis[to].listenForClients({ node, authorize: detector.authorize });
  const client = apis[from].openClient({ nodes: { n1: listener.url }, ...PATIENT });
  opened.push(node, listener, client);
  const results = await concurrently((i) => client.propose(bytes(`${i}`)));
  // The result of a command is its position in the list.
  const applied = results.map((result) => result.outcome === 'applied' && items[Number(text(result.answer)) - 1]);
  expect(applied).toEqual(results.map((_, i) => `${i}`));
  expect(items).toHaveLength(CALLERS);
  expect(detector.hasSeenBatch).toBe(true);
});
