import { Authority, OPENSSL, testWith } from '@dsys/machine-kit';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import { secretOf, setup } from './tcp-cluster.ts';

const POLLING = { timeout: 300_000 };

/** Replaces n1 with n4 while n3 is down. */
async function replaceWithoutN3(optionsOf: (id: string) => object, replicate = raft.replicate) {
  const { members, spare, start } = await setup({}, replicate);
  const [n1, n2, n3] = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id, optionsOf(id))));
  await n3!.close();
  await n2!.members.add('n4', spare[0]!);
  const n4 = await start('n4', { ...optionsOf('n4'), members: { ...members, n4: spare[0]! } });
  await n2!.members.remove('n1');
  await n1!.close();
  await n4.call.add(1);
  return { n2: n2!, n4, startN3: (more: object = {}) => start('n3', { ...optionsOf('n3'), ...more }) };
}

function certificates() {
  const authority = new Authority();
  onTestFinished(() => authority.dispose());
  return (id: string) => ({ tls: authority.issue({ names: [`DNS:${id}`] }) });
}

describe('a member that missed a membership change, over TCP', () => {
  test.each([
    ['Raft', raft.replicate],
    ['Multi-Paxos', paxos.replicate as unknown as typeof raft.replicate],
  ])('on %s with a secret, it forms a majority with a member that it does not know', async (_, replicate) => {
    const { n2, n4, startN3 } = await replaceWithoutN3(() => ({ secret: secretOf('node') }), replicate);
    await n2.close();
    const n3 = await startN3();
    expect([await n3.call.add(1), await n4.call.add(1)]).toEqual([2, 3]);
  });

  testWith([OPENSSL], 'with certificates, it follows an unknown leader that a listed member confirms', async () => {
    const { n2, n4, startN3 } = await replaceWithoutN3(certificates());
    const makeN4Lead = () => n2.node.transferLeadership('n4').then(() => n4.leader);
    await expect.poll(makeN4Lead, POLLING).toBe('n4');
    expect(await (await startN3()).query.count()).toBe(1);
  });

  testWith(
    [OPENSSL],
    'with certificates and no confirmation, it names the remedy, and accepts the member with memberNames',
    async () => {
      const { n2, startN3 } = await replaceWithoutN3(certificates());
      await n2.close();
      const refused = new AbortController();
      const log = (_: string, message: string) => /"n4" claims.*set memberNames/.test(message) && refused.abort();
      await expect(startN3({ log, signal: refused.signal })).rejects.toMatchObject({ name: 'AbortError' });
      expect(await (await startN3({ memberNames: 'n*' })).call.add(1)).toBe(2);
    },
  );
});
