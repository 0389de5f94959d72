/** Faults during membership changes. `membership-faults.extended.ts` repeats the scenarios in format version 1. */
import { createClientHandler } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { clientAdapter, openStore } from '../../src/clients/index.ts';
import { QuorumNode } from '../../src/driver/index.ts';
import { Harness } from '../harness.ts';
import { FOUR, membersOf, testMembershipFaults } from './membership-faults.ts';

testMembershipFaults(Harness);

describe('running nodes', () => {
  const open = [];
  afterEach(async () => {
    for (const node of open.splice(0)) await node.close();
  });
  const starter = (given = {}) => {
    const network = memoryNetwork();
    return async (id, how = 'bootstrap', { disk = new MemoryDisk(), ...more } = {}) => {
      const node = await QuorumNode[how]({
        cluster: 'carts',
        nodes: membersOf('n1', 'n2', 'n3'),
        id,
        transport: network.join(id),
        storage: openMemory(disk),
        requestTimeoutMs: 400,
        ...given,
        ...more,
      });
      open.push(node);
      return node;
    };
  };

  test('a joining node that lists its own ID is rejected or waits', async () => {
    const start = starter();
    await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    const standing = await start('n4', 'join', { nodes: membersOf(...FOUR) }).then(
      (node) => node.status().ring.membership,
      ({ code }) => code,
    );
    expect(['new', 'bad-option']).toContain(standing);
  });

  test('a node can join a cluster with fewer nodes than the replication factor', async () => {
    const start = starter({ n: 3 });
    const [a] = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    expect(await a.changeMembers(membersOf('n1', 'n2'))).toEqual({ outcome: 'changed' });
    const node = await start('n4', 'join', { nodes: membersOf('n1', 'n2') });
    expect(node.status().ring.membership).toBe('new');
  });

  test.each([
    ['no id', ''],
    ['an id that is too long', 'x'.repeat(300)],
    ['an id that is not valid Unicode', '\ud800'],
  ])('a lost node with %s is rejected, and the node keeps running', async (_what, id) => {
    const [start, disk] = [starter(), new MemoryDisk()];
    const node = await start('n1', 'bootstrap', { disk });
    await node.put('x', new Uint8Array(1), { w: 1 });
    const over = new AbortController();
    const asked = node
      .changeMembers(membersOf('n1', 'n2'), { lost: [id], signal: over.signal })
      .catch(({ code }) => code);
    await node.put('x', new Uint8Array(1), { w: 1 }).catch(() => {});
    over.abort();
    expect.soft(await asked).toBe('bad-option');
    expect.soft(node.status().state).toBe('running');
    await node.close();
    const again = await start('n1', 'restart', { disk });
    expect(again.status().state).toBe('running');
  });

  test('a node that has left is not ready, and its clients fail over', async () => {
    const start = starter();
    const [a, b, c] = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    const left = new Promise((resolve) => a.on('left', resolve));
    await b.changeMembers(membersOf('n2', 'n3'));
    await left;
    const handlers = new Map([a, b, c].map((node) => [node.id, createClientHandler(clientAdapter(node))]));
    const transport = {
      isAuthenticated: false,
      request: async (id, _url, encoded, signal) => ({
        type: 'reply',
        bytes: await handlers.get(id)(encoded, { signal }),
      }),
    };
    const store = openStore({ nodes: { n1: '', n2: '', n3: '' }, transport });
    expect.soft((await store.put('x', new Uint8Array(1))).outcome).toBe('stored');
    expect.soft((await store.get('x')).outcome).toBe('found');
    expect(a.health().ready).toBe(false);
  });
});
