import { once } from 'node:events';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { replicate } from '@dsys/raft/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { metadata } from '../services/file-metadata/metadata.ts';
import { ended, run, start } from './example.ts';

test('file-metadata: the tree and the chunk locations survive a leader crash', async () => {
  expect(await run('services/file-metadata/main.ts')).toEqual([
    'after the leader crashed, / contains: archive',
    'chunk locations: a+b, c+a',
    'server a fails: 2 chunks need a new replica',
    'chunk locations: b, c',
    'EINVAL: /archive/old is inside /archive',
  ]);
});

test('file-metadata: a removed member ends with one line, and does so again if it is restarted', async () => {
  const members = { a: `127.0.0.1:${await freePort()}`, b: `127.0.0.1:${await freePort()}` };
  const secret = 'the secret of the cluster in this test';
  const env = {
    NODE_ID: 'b',
    MEMBERS: `a=${members.a},b=${members.b}`,
    DATA_DIR: newFolder('b-'),
    CLUSTER_SECRET: secret,
  };
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());

  function startB() {
    const child = start('services/file-metadata/node.ts');
    onTestFinished(() => void child.kill('SIGKILL'));
    return { ready: once(child.stdout, 'data'), end: ended(child) };
  }

  const b = startB();
  const a = await replicate({ ...metadata, name: 'metadata', id: 'a', dir: newFolder('a-'), members, secret });
  onTestFinished(() => a.close());
  await b.ready;
  await a.members.remove('b');

  for (const { code, errors } of [await b.end, await startB().end]) {
    expect(code).toBe(78);
    expect(errors.match(/"b" was removed from the cluster/g)).toHaveLength(1);
    expect(errors).not.toMatch(/^\s+at /m);
  }
});
