/** Loads two copies of every package, as Next.js does, and tests `instanceof` for every pair of exported error classes. */
import { mkdtempDisposableSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { codeExports, published, readMembers } from '../../../scripts/check/workspace.ts';

type ErrorClass = new () => Error;
type Exports = Record<string, Record<string, unknown>>;

const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-errors-'));
afterAll(remove);

/** Bundles all entry points into one file. The bundle is minified, so that a class cannot be recognized by its name. */
async function bundle(): Promise<string> {
  const specifiers = published(readMembers(ROOT)).flatMap(({ manifest }) =>
    codeExports(manifest).map(([subpath]) => manifest.name + subpath.slice(1)),
  );
  const outfile = join(folder, 'bundle.cjs');
  await build({
    stdin: {
      contents: specifiers.map((specifier) => `export * as "${specifier}" from "${specifier}";`).join('\n'),
      resolveDir: import.meta.dirname,
    },
    outfile,
    bundle: true,
    minify: true,
    platform: 'node',
    define: { 'import.meta.url': '__filename' },
    logLevel: 'silent',
  });
  return outfile;
}

/** Evaluates the bundle again, and returns its error classes by entry point and name. */
function loadErrorClasses(file: string): Map<string, ErrorClass> {
  const require = createRequire(file);
  delete require.cache[require.resolve(file)];
  const classes = new Map<string, ErrorClass>();
  for (const [specifier, exports] of Object.entries(require(file) as Exports))
    for (const [name, value] of Object.entries(exports))
      if (typeof value === 'function' && value.prototype instanceof Error)
        classes.set(`${specifier} ${name}`, value as ErrorClass);
  return classes;
}

test('an error from another copy matches its class and its superclasses, and no other class', async () => {
  const file = await bundle();
  const [ours, theirs] = [loadErrorClasses(file), loadErrorClasses(file)];
  expect([...ours.keys()]).toContain('@dsys/raft/service NotApplied');

  // These base classes have no brand of their own.
  const publicClasses = (classes: typeof ours) => [...classes].filter(([name]) => !/ Branded\w*Error$/.test(name));
  for (const [name, type] of publicClasses(theirs)) {
    expect(type, name).not.toBe(ours.get(name));
    // The constructors take different arguments, and `instanceof` depends only on the prototype.
    const error: object = Object.create(type.prototype);
    const matched = publicClasses(ours).filter(([, other]) => error instanceof other);
    const inherited = publicClasses(theirs).filter(([, other]) =>
      Object.prototype.isPrototypeOf.call(other.prototype, error),
    );
    expect.soft(namesOf(matched), name).toEqual(namesOf(inherited));
  }
});

const namesOf = (classes: readonly [string, ErrorClass][]): string[] => classes.map(([name]) => name);
