/** Follows the quick start of `@dsys/pbft`: its install line, its `init` command and its program. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import type { Project, Wanted } from './consumer.ts';

const README = readFileSync(join(ROOT, 'packages/pbft/README.md'), 'utf8');

export const PBFT_QUICK_START: Wanted = { ours: /(?:add\.mjs|npm install) (@dsys.+)$/m.exec(README)![1]!.split(' ') };

export function pbftQuickStart(project: () => Project): void {
  test('the quick start of @dsys/pbft is a durable counter in one command and at most 12 lines', async () => {
    const { folder, run } = project();
    const program = /^```js.*\n([\s\S]*?)\n^```/m.exec(README)![1]!;
    expect(program.split('\n').length).toBeLessThanOrEqual(12);
    writeFileSync(join(folder, 'counter.mjs'), program);
    const init = await run(
      HERE.path,
      'node_modules/@dsys/cli/dist/cli.js',
      .../^npx --no -- dsys (.+)$/m.exec(README)![1]!.split(' '),
    );
    expect(init.status, init.output).toBe(0);
    // The default ports may be in use on this machine.
    const cluster = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'));
    for (const replica of cluster.replicas) replica.address = `127.0.0.1:${await freePort()}`;
    writeFileSync(join(folder, 'cluster.json'), JSON.stringify(cluster));
    for (const count of [1, 2]) {
      const { status, stdout, output } = await run(HERE.path, 'counter.mjs');
      expect([status, stdout], output).toEqual([0, `${count}\n`]);
    }
  });
}
