/** Installs the repository into an empty project with npm, from its Git URL. */
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Ended, program, ROOT } from '../../../scripts/check/program.ts';
import { codeExports, listFiles, published, readMembers } from '../../../scripts/check/workspace.ts';
import { importAll } from './programs.ts';

const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-git-url-'));
const repository = join(folder, 'repository');
const project = join(folder, 'project');

/** The guide's command. */
const page = readFileSync(join(ROOT, 'apps/docs/guide/installing.md'), 'utf8');
const [line] = /^npm install .*git\+file:.*$/m.exec(page)!;

/** What users write: `dsys/hash/batch` for `@dsys/hash/batch`. */
const specifiers = published(readMembers(ROOT)).flatMap(({ manifest }) =>
  codeExports(manifest).map(([subpath]) => manifest.name.slice('@'.length) + subpath.slice(1)),
);

async function must(command: string, ...args: string[]): Promise<Ended> {
  const ended = await program(command, args, { cwd: command === 'git' ? repository : project });
  if (ended.status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${ended.output}`);
  return ended;
}

beforeAll(async () => {
  for (const file of listFiles(ROOT)) cpSync(join(ROOT, file), join(repository, file));
  await must('git', 'init', '--quiet');
  await must('git', 'add', '--all');
  await must('git', '-c', 'user.name=test', '-c', 'user.email=test', 'commit', '--quiet', '--message', 'all');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  await must('bash', '-ec', line.replace('/path/to/dsys', repository));
}, 600_000);

afterAll(remove);

test('every entry point of every package can be imported', async () => {
  writeFileSync(join(project, 'import.mjs'), importAll(specifiers));
  const found = JSON.parse((await must(HERE.path, 'import.mjs')).stdout) as Record<string, Record<string, string>>;
  expect(Object.keys(found)).toEqual(specifiers);
  for (const [specifier, names] of Object.entries(found)) {
    expect(Object.keys(names), `${specifier} exports something`).not.toEqual([]);
    expect(Object.values(names), specifier).not.toContain('undefined');
  }
});

test('the CLI runs', async () => {
  const ended = await must(join(project, 'node_modules/.bin/dsys'), 'ring', 'ownership', '--nodes', 'a,b', '--json');
  expect(ended.stdout).toContain('"a"');
});

test("the packages' types are available", async () => {
  const text = `import { Ring } from 'dsys/hashring';
import { hashBatches } from 'dsys/hash/batch';
export const owner: string = Ring.of(['a', 'b']).owner('user:42');
// @ts-expect-error: a count
export const count: string = hashBatches(['a'], () => undefined);
`;
  writeFileSync(join(project, 'typed.ts'), text);
  await must('tsc', '--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2022', '--types', '', 'typed.ts');
});
