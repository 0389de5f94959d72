/** The quick case of `packed.extended.ts`: one package, installed from tarballs with its dependencies. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { published, readMembers } from '../../../scripts/check/workspace.ts';
import { pack } from '../../../scripts/pack.ts';
import { install } from './consumer.ts';

test('@dsys/hashring places a key in a project that installed its tarball', async () => {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-tarball-'));
  onTestFinished(remove);
  const tarballs = new Map<string, string>();
  for (const member of published(readMembers(ROOT)))
    if (['@dsys/hash', '@dsys/codec', '@dsys/hashring'].includes(member.manifest.name))
      tarballs.set(member.manifest.name, await pack(member, folder));
  const { app } = await install(join(folder, 'projects'), { app: { ours: ['@dsys/hashring'] } }, tarballs);
  const code = `import { Ring } from '@dsys/hashring';
    console.log(Ring.of(['cache-1', 'cache-2', 'cache-3']).owner('user:42'));`;
  expect((await app.run(process.execPath, '--input-type=module', '-e', code)).output).toBe('cache-1\n');
});
