import { handlerFor } from '@dsys/core/operator';
import { withSessions } from '@dsys/core/sessions';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test, vi } from 'vitest';
import { FixedLeaderNode } from '../src/node.ts';

const NODES = ['n1', 'n2', 'n3'];

test('a follower that lost its disk rejoins and catches up', async () => {
  const network = memoryNetwork();
  const words = new Map<string, string[]>();
  const start = (how: 'bootstrap' | 'join', id: string, incarnation = 1) => {
    const said: string[] = [];
    words.set(id, said);
    const stateMachine = withSessions({
      apply: (entries) => entries.map(({ bytes }) => Uint8Array.of(said.push(new TextDecoder().decode(bytes)))),
      async *snapshot() {
        yield new TextEncoder().encode(said.join());
      },
      async restore(chunks) {
        for await (const chunk of chunks) said.push(...new TextDecoder().decode(chunk).split(','));
      },
    });
    const log = { cluster: 'words', nodes: NODES, leader: 'n1', incarnation, snapshotAfter: 4 };
    return FixedLeaderNode.start(how, { ...log, id, transport: network.join(id), storage: openMemory(), stateMachine });
  };
  const [leader, n2, n3] = await Promise.all(NODES.map((id) => start('bootstrap', id)));
  expect(await n2!.propose(Uint8Array.of(1))).toEqual({ outcome: 'not-leader', hint: 'n1' });

  const opened = await leader!.openSession();
  if (opened.outcome !== 'opened') throw new Error(opened.outcome);
  const { session } = opened;
  const add = async (word: string) => {
    const { bytes } = session.command(new TextEncoder().encode(word));
    return leader!.propose(bytes, { session });
  };
  for (const word of ['a', 'b', 'c', 'd', 'e']) expect(await add(word)).toMatchObject({ outcome: 'applied' });

  await n3!.close();
  await expect(FixedLeaderNode.start('join', { id: 'n1', leader: 'n1' } as never)).rejects.toThrow(/over/);
  const again = await start('join', 'n3', 2);
  await vi.waitFor(() => expect(words.get('n3')).toEqual(['a', 'b', 'c', 'd', 'e']), 30_000);
  expect(await leader!.read()).toMatchObject({ outcome: 'readable' });

  const status = await handlerFor(again.routes(), { insecure: true })(new Request('http://n3/status'));
  expect(await status.json()).toMatchObject({ id: 'n3' });
  await Promise.all([leader, n2, again].map((node) => node!.close()));
});
