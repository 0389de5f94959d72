/** An ES import of `node:http` reads its `WebSocket` getter, which loads undici: about 20 ms and 5 MB per process. */
import { expect, test } from 'vitest';
import { succeed } from './tools.ts';

async function loadsUndici(specifiers: string[]) {
  const program = `
    for (const specifier of ${JSON.stringify(specifiers)}) await import(specifier);
    console.log(process.moduleLoadList.some((name) => name.includes('undici')));`;
  const args = ['--input-type=module', '--eval', program];
  return JSON.parse(await succeed(process.execPath, args, { cwd: import.meta.dirname }));
}

test('importing the entry points of the servers does not load undici', async () => {
  const services = ['raft', 'paxos', 'pbft', 'quorum'].map((name) => `@dsys/${name}/service`);
  expect(await loadsUndici([...services, '@dsys/raft/shards', '@dsys/kv', '@dsys/kv/etcd-server'])).toBe(false);
});

test('importing node:http does, so the test above can fail', async () => {
  expect(await loadsUndici(['node:http'])).toBe(true);
});
