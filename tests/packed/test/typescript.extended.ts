/** Compiles a project that imports every entry point, with the oldest TypeScript that the guide on installing names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HERE, newFolder } from '@dsys/machine-kit';
import { beforeAll, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { codeExports, published, readMembers } from '../../../scripts/check/workspace.ts';
import { install, type Project, packAll } from './consumer.ts';

const guide = readFileSync(join(ROOT, 'apps/docs/guide/installing.md'), 'utf8');
const [, oldest] = /The types need TypeScript (\d+\.\d+) or later/.exec(guide)!;
const members = published(readMembers(ROOT));
const specifiers = members.flatMap(({ manifest }) =>
  codeExports(manifest).map(([subpath]) => manifest.name + subpath.slice(1)),
);

const PROGRAM = `
${specifiers.map((specifier, i) => `export * as entry${i} from '${specifier}';`).join('\n')}
import { Ring } from '@dsys/hashring';
import { testCluster } from '@dsys/raft/service-testing';

testCluster({ state: { n: 0 }, commands: { add: (state, n: number) => (state.n += n) } }).then(async (cluster) => {
  const member = cluster.member(Ring.of(['n1', 'n2']).owner('key'));
  // @ts-expect-error The result is a number.
  const sum: string = await member.call.add(2);
  console.log(sum);
  await cluster.close();
});`;

const folder = newFolder('dsys-typescript-');
let app: Project;

beforeAll(async () => {
  const tarballs = await packAll(members, folder);
  const wanted = { ours: [...tarballs.keys()], others: { typescript: `~${oldest}.0`, '@types/node': '26.6.13' } };
  ({ app } = await install(join(folder, 'projects'), { app: wanted }, tarballs));
});

test.each([
  ['commonjs', 'commonjs'],
  ['nodenext', 'module'],
])(
  `with TypeScript ${oldest} and "module": "%s", all declarations compile and the program runs`,
  async (module, type) => {
    const compilerOptions = { module, target: 'es2022', strict: true, skipLibCheck: false, skipDefaultLibCheck: true };
    writeFileSync(join(app.folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    writeFileSync(join(app.folder, 'package.json'), JSON.stringify({ type }));
    writeFileSync(join(app.folder, 'main.ts'), PROGRAM);

    expect(await app.run(HERE.path, 'node_modules/typescript/bin/tsc')).toMatchObject({ status: 0, output: '' });
    expect(await app.run(HERE.path, 'main.js')).toMatchObject({ status: 0, stdout: '2\n' });
  },
);
