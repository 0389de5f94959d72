/** Invitations and connections between shards, with certificates on loopback. */
import { join } from 'node:path';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { connectSharded, replicateShard } from '@dsys/raft/shards';
import { expect, onTestFinished, test } from 'vitest';
import { bank } from '../sharded-bank.ts';
import { setup } from './tcp-cluster.ts';

function newIssuer() {
  const authority = new Authority();
  onTestFinished(() => authority.dispose());
  return (name: string) => authority.issue({ names: [`DNS:${name}`] });
}

describeWith([OPENSSL], 'with certificates', () => {
  test("an invitation by address needs memberNames, and a client's certificate cannot take it", async () => {
    const issue = newIssuer();
    const { start, members } = await setup({});
    const startN1 = (more = {}) =>
      start('n1', { members: { n1: members.n1 }, create: 'if-all-empty', tls: issue('n1'), ...more });
    const claim = (id: string, more = {}) =>
      start(id, { members: { n1: members.n1, [id]: members.n2 }, tls: issue(id), ...more });
    let n1 = await startN1({ memberNames: 'n*' });
    await n1.members.invite(members.n2);
    await expect(claim('web')).rejects.toMatchObject({ code: 'wrong-secret' });
    await n1.close();

    // An earlier release could leave this invitation in the log without memberNames.
    n1 = await startN1();
    await expect(n1.members.invite(members.n3)).rejects.toThrow('requires memberNames');
    const refused = new AbortController();
    const log = (...line: unknown[]) => JSON.stringify(line).includes('requires memberNames') && refused.abort();
    await expect(claim('web', { log, signal: refused.signal })).rejects.toThrow(/abort/);
    await n1.close();

    n1 = await startN1({ memberNames: 'n*' });
    await claim('n2');
    expect(await n1.members.list()).toMatchObject([{ id: 'n1' }, { id: 'n2', state: 'voter' }]);
  });

  test('a member and a client use renewed credentials for a shard that starts later', async () => {
    const [old, next] = [newIssuer(), newIssuer()];
    const { root, members } = await setup({});
    const common = { name: 'bank', shards: [{ n1: members.n1 }, { n2: members.n2 }], log() {} };
    const start = (shard: number, id: string, issue: typeof old) =>
      replicateShard(bank, { ...common, shard, id, dir: join(root, id), create: 'if-all-empty', tls: issue(id) });
    await using n1 = await start(0, 'n1', old);
    await using db = await connectSharded(bank, { ...common, tls: old('web') });
    expect(db.health()).toMatchObject({ ready: true, warnings: [{ code: 'shard-unreachable' }] });
    n1.setCredentials(next('n1'));
    db.setCredentials(next('web'));
    await using _n2 = await start(1, 'n2', next);
    expect(await db.at('ada', 'bob').deposit(5)).toBe(5);
    expect(db.health().warnings).toEqual([]);
  });
});
