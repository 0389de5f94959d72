import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.js';
import { folder } from './fixture.js';

test('pnpm refuses to publish when it cannot attach provenance', async () => {
  const { packageManager } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { packageManager: string };
  const pnpm = join(ROOT, '.tools', packageManager.replace('@', '-'), 'node_modules', '.bin', 'pnpm');
  const root = folder({
    'pnpm-workspace.yaml': readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8'),
    'package.json': { private: true },
    'packages/a/package.json': { name: 'a-package', version: '1.0.0' },
  });
  // In GitHub or GitLab CI, the request would be sent, so the registry is an unused loopback port.
  const env = { CI: '', GITHUB_ACTIONS: '', GITLAB_CI: '' };
  const nowhere = ['--registry', 'http://127.0.0.1:9/', '--no-git-checks'];
  const { output } = await program(pnpm, ['publish', ...nowhere], { cwd: join(root, 'packages/a'), env });
  expect(output).toContain('PROVENANCE_UNSUPPORTED_PROVIDER');
});
