import { expect, test } from 'vitest';
import { virtualCluster } from './cluster.ts';

const IDS = ['n1', 'n2', 'n3'];
const initial = { 'cart/': 'set' } as const;
const prefixes = { ...initial, 'views/': 'counter', 'seen/': { rule: 'last-write-wins', n: 2 } } as const;

async function storeWithAddedPrefixes() {
  const store = await virtualCluster({ prefixes: initial });
  const { run, member } = store;
  for (const prefix of ['views/', 'seen/'] as const) await run(member('n1').addPrefix(prefix, prefixes[prefix]));
  await run(member('n1').put('key', 'value'));
  return store;
}

test('options that list added prefixes serve a restart of all nodes, and then an empty disk', async () => {
  const { cluster, run, member } = await storeWithAddedPrefixes();
  for (const id of IDS) await run(cluster.crash(id));
  await run(Promise.all(IDS.map((id) => cluster.restart(id, { prefixes }))));
  for (const listed of [prefixes, { ...initial, 'views/': 'counter' } as const, initial]) {
    await run(cluster.wipe('n3'));
    await run(cluster.restart('n3', { prefixes: listed }));
    expect(await run(member('n3').get('key'))).toBe('value');
  }
});

test('a prefix that is missing, was never added, or has another rule or n is refused', async () => {
  const { cluster, run } = await storeWithAddedPrefixes();
  const wrong = [
    { 'views/': 'counter' },
    { ...prefixes, 'new/': 'counter' },
    { ...prefixes, 'views/': 'set' },
    { ...prefixes, 'seen/': 'last-write-wins' },
  ] as const;
  for (const code of ['other-ring', 'wrong-cluster']) {
    for (const listed of wrong)
      await expect(run(cluster.restart('n3', { prefixes: listed }))).rejects.toMatchObject({ code });
    await run(cluster.wipe('n3'));
  }
});
